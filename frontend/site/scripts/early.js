// What cannot wait for the program, on every page and before anything is drawn: the colors that the
// reader has chosen, room for what the program adds, and a press on the first page.

// Some mail apps percent-encode a link's `#`, which makes its fragment part of the path.
if (location.pathname.includes("%23")) location.replace(location.href.replace(/%23.*/, decodeURIComponent));

// The URL of a room or a lab serves the page that creates one, whose text must not show while the wasm loads.
if (/^\/(room|labs)\/./.test(location.pathname)) document.documentElement.dataset.subpage = "";

// Saved by site/header.js.
try {
  const theme = JSON.parse(localStorage.getItem("fencepost.theme"));
  if (theme) document.documentElement.dataset.theme = theme;
} catch {
  // Nothing can be kept in this browser: the system decides.
}

// A browser's minimum font size enlarges text, but no length that a stylesheet could query.
{
  const probe = document.documentElement.appendChild(document.createElement("div"));
  probe.textContent = "x";
  Object.assign(probe.style, { position: "absolute", font: "0.8125rem/1 serif", minHeight: "0.8125rem" });
  const height = probe.offsetHeight;
  probe.textContent = "";
  if (height > probe.offsetHeight) document.documentElement.dataset.largeText = "";
  probe.remove();
}

// Safari 16 and other older browsers have no native popovers, which the menus are.
if (!("popover" in HTMLElement.prototype)) import("/popover.js");

// The program's buttons to copy a statement have their room from the beginning, where they can work.
if (navigator.clipboard) document.documentElement.dataset.clipboard = "";

// Remembers the latest press on the home page's running system. shell.js repeats it once the wasm has loaded.
addEventListener("click", ({ target }) => {
  const button = target.closest?.("#shell .running button");
  if (!button) return;
  document.querySelector("#shell [data-pressed]")?.removeAttribute("data-pressed");
  button.setAttribute("data-pressed", "");
});

/** Remembers a press on a lesson's Start button. shell.js repeats it once the wasm has loaded. */
function queueStart() {
  const button = document.querySelector("#shell:not([data-state]) [data-start]");
  if (!button?.firstElementChild) return;
  button.setAttribute("data-pressed", "");
  button.firstElementChild.textContent = "Starting…";
}
addEventListener("click", ({ target }) => {
  if (target instanceof Element && target.closest("[data-start]")) queueStart();
});
addEventListener("keydown", ({ key, target, altKey, ctrlKey, metaKey, shiftKey }) => {
  const isInControl = target instanceof Element && target.closest("input, select, dialog");
  if (key === "ArrowRight" && !(altKey || ctrlKey || metaKey || shiftKey || isInControl)) queueStart();
});

// Moves an invitation's access code from the URL to storage before the page creates a lab.
function acceptInvitation() {
  if (!location.hash.startsWith("#access=")) return;
  let [code, previous] = [location.hash.slice("#access=".length), null];
  history.replaceState(history.state, "", location.pathname + location.search);
  try {
    previous = JSON.parse(localStorage.getItem("fencepost.access"));
    code = decodeURIComponent(code);
    localStorage.setItem("fencepost.access", JSON.stringify(code));
  } catch {
    // verifyInvitation reports the problem.
  }
  import("/deployment/access.js").then((access) => access.verifyInvitation(code, previous));
}
acceptInvitation();
addEventListener("hashchange", () => location.hash.startsWith("#access=") && location.reload());
addEventListener("click", ({ target }) => {
  if (target.closest?.("[data-access-code]")) import("/deployment/access.js").then((access) => access.askForCode());
});
