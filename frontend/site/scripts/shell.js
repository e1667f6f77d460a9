// The text that stands in a page before its program runs, and how it makes way.
//
// Invariant: eyes, keys and screen readers have the text or the program, never both. What the program
// has mounted is hidden as long as #shell stands before it (frontend/site/templates/layout.html).

const shell = document.getElementById("shell");
const { page } = shell?.dataset ?? {};

/** Whether the program has drawn everything that it has to load first. */
function isDrawn() {
  const busy = document.querySelectorAll("#shell ~ [aria-busy=true], #shell ~ * [aria-busy=true]");
  return [...busy].every((one) => one.closest("[hidden]"));
}

/** Whether the program has less to read than the text: the file that it is drawn from did not come. */
function isWorse() {
  const complaint = document.querySelector("#shell ~ main.lone, #shell ~ main .notice.inline[role=alert]");
  return complaint !== null && (page === "lesson" || page === "reading");
}

/** A lesson is played from its beginning; whoever reads further down is left there. */
const isReading = () => page === "lesson" && scrollY > 0;

function makeWay() {
  const focused = shell.contains(document.activeElement) ? document.activeElement : null;
  shell.remove();
  if (focused) {
    const alike = [...document.querySelectorAll(focused.localName)];
    const same = alike.find((one) => one.textContent === focused.textContent);
    (same ?? document.getElementById("main")).focus({ preventScroll: true });
  }
  // On paper it is the text again.
  if (page === "lesson" || page === "reading") {
    addEventListener("beforeprint", () => document.body.prepend(shell));
    addEventListener("afterprint", () => shell.remove());
  }
}

/** Lets the reader go on until the button is pressed. */
function waitForReader() {
  const stay = new AbortController();
  // The program's keys are not the reader's yet.
  addEventListener("keydown", (event) => event.stopPropagation(), { capture: true, signal: stay.signal });
  shell.dataset.state = "ready";
  shell.querySelector("[data-when=ready] button").addEventListener("click", () => {
    stay.abort();
    makeWay();
  });
}

/** The next change of the page: known before it is painted. */
const change = () =>
  new Promise((resolve) => {
    const observer = new MutationObserver(() => {
      observer.disconnect();
      resolve();
    });
    observer.observe(document.body, { subtree: true, childList: true });
  });

/** Starts the program, and lets it take the text's place when it has drawn the same. */
export async function replaceBy(start) {
  try {
    await start();
  } catch (error) {
    shell?.setAttribute("data-state", typeof WebAssembly === "object" ? "failed" : "unable");
    throw error;
  }
  // The first page's program may have brought the whole one: then there is no text any more.
  if (!shell?.isConnected) return;
  while (!isDrawn()) await change();
  if (isWorse()) shell.dataset.state = "failed";
  else if (isReading()) waitForReader();
  else makeWay();
}
