// The text that stands in a page before its program runs, and how it makes way.
//
// Invariant: eyes, keys and screen readers have the text or the program, never both. What the program
// has mounted is hidden as long as #shell stands before it (frontend/site/templates/layout.html).

const shell = document.getElementById("shell");
const app = document.getElementById("app");
const { page } = shell?.dataset ?? {};

/** These are busy while they play or search, and have something to show meanwhile. */
const RUNS = ".attempt, .repair-verdict, .repair-run";

/** Whether the program has drawn everything that it has to load first. */
function isDrawn() {
  // A long simulation shows its progress, and can be canceled.
  if (document.querySelector("#shell ~ * [data-long-run]")) return true;
  const busy = document.querySelectorAll("#shell ~ [aria-busy=true], #shell ~ * [aria-busy=true]");
  return [...busy].every((one) => one.matches(RUNS) || one.closest("[hidden]"));
}

/** Whether the program has less to read than the text: the file that it is drawn from did not come. */
function isWorse() {
  const complaint = document.querySelector("#shell ~ main.lone, #shell ~ [role=alert], #shell ~ main .notice.inline[role=alert]");
  return complaint !== null && page === "lesson";
}

/** The section of the lesson's text that the URL names, as search results do. */
const linkedSection = () => [...shell.querySelectorAll(".reading [id]")].find(({ id }) => `#${id}` === location.hash);

/** A lesson is played from its beginning; whoever reads further down is left there. */
const isReading = () => page === "lesson" && (scrollY > 0 || linkedSection() !== undefined);

/** The app's element that replaces one of the text's. */
function counterpart(element) {
  const name = (one) => `${one.getAttribute("aria-label")} ${one.textContent.trim()}`;
  return [...document.querySelectorAll(element.localName)].find((one) => name(one) === name(element));
}

function makeWay() {
  const focused = shell.contains(document.activeElement) ? document.activeElement : null;
  const pressed = shell.querySelector(".running [data-pressed]");
  shell.remove();
  // After a reload, Chrome would restore the app's scroll anchor in the text, which counts as reading.
  if (page === "lesson") history.scrollRestoration = "manual";
  if (focused) (counterpart(focused) ?? document.getElementById("main")).focus({ preventScroll: true });
  if (pressed) counterpart(pressed)?.click();
}

/** Presses the app's Start button. A lesson that resumes at a step has none. */
function startLesson() {
  const button = document.querySelector("[data-start]");
  if (button instanceof HTMLElement) button.click();
}

/** Brings a running lesson's text back for printing, and for a link to one of its sections. */
function keepTextAvailable() {
  addEventListener("beforeprint", () => {
    if (shell.isConnected) return;
    app.prepend(shell);
    addEventListener("afterprint", () => shell.remove(), { once: true });
  });
  addEventListener("hashchange", () => {
    if (shell.isConnected || !linkedSection()) return;
    app.prepend(shell);
    waitForReader();
    linkedSection().scrollIntoView();
  });
}

/** Lets the reader go on until the button is pressed. */
function waitForReader() {
  const stay = new AbortController();
  // The lesson's shortcuts listen on the window.
  document.addEventListener("keydown", (event) => event.stopPropagation(), { signal: stay.signal });
  shell.dataset.state = "ready";
  history.scrollRestoration = "auto";
  const play = () => {
    stay.abort();
    // Without the anchor, a reload resumes the lesson.
    history.replaceState(null, "", location.pathname + location.search);
    makeWay();
  };
  shell.querySelector("[data-when=ready] button").addEventListener("click", play, { signal: stay.signal });
}

/** The next change of the page: known before it is painted. */
const change = () =>
  new Promise((resolve) => {
    const observer = new MutationObserver(() => {
      observer.disconnect();
      resolve();
    });
    observer.observe(document.body, { subtree: true, childList: true, attributeFilter: ["aria-busy", "hidden"] });
  });

/**
 * Starts the program, and lets it take the text's place when it has drawn the same.
 * Resolves to whether it has started.
 */
export async function replaceBy(start) {
  // The notice for an unsupported browser is visible, and the text stays.
  if (document.getElementById("old-browser").offsetHeight > 0) return false;
  try {
    await start();
  } catch (error) {
    // On a static page, the experiment that imported the app reports the failure.
    if (!shell) throw error;
    shell.dataset.state = typeof WebAssembly === "object" ? "failed" : "unable";
    console.warn(error);
    return false;
  }
  // A static page has no shell.
  if (!shell?.isConnected) return true;
  while (!isDrawn()) await change();
  if (page === "lesson") keepTextAvailable();
  // Set by early.js.
  const pressed = shell.querySelector("[data-start][data-pressed]");
  if (isWorse()) {
    shell.dataset.state = "failed";
  } else if (pressed) {
    // The text can come back, for printing or a link.
    pressed.removeAttribute("data-pressed");
    pressed.firstElementChild?.replaceChildren("Start");
    makeWay();
    startLesson();
  } else if (isReading()) {
    waitForReader();
  } else {
    makeWay();
  }
  return true;
}
