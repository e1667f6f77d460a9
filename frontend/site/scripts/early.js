// What cannot wait for the program, on every page and before anything is drawn: the colors that the
// reader has chosen, room for what the program adds, and a press on the first page.

// As frontend/src/browser/storage.rs keeps it.
try {
  const theme = JSON.parse(localStorage.getItem("fencepost.theme"));
  if (theme) document.documentElement.dataset.theme = theme;
} catch {
  // Nothing can be kept in this browser: the system decides.
}

// The program's buttons to copy a statement have their room from the beginning, where they can work.
if (navigator.clipboard) document.documentElement.dataset.clipboard = "";

// The program looks at what has been pressed when it starts (frontend/src/pages/home/story.rs).
addEventListener("click", ({ target }) => {
  const button = target.closest?.("#shell .opening button");
  const act = button?.closest("[data-state=now]");
  if (act) {
    act.dataset.state = "busy";
    act.querySelector(".act-number").textContent = "…";
  } else if (button?.ariaPressed === "false") {
    for (const one of button.parentElement.children) one.ariaPressed = String(one === button);
    for (const one of document.querySelectorAll("#shell .fence-switch .soft")) one.hidden = !one.hidden;
  }
});
