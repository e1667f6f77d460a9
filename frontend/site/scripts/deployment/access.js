// The access code dialog. early.js loads this module on demand.

import { isAccepted, messageOf, saveAccessCode } from "./api.js";

const INCORRECT = "That access code is incorrect. Codes are case-sensitive.";
const OUTDATED = "The code in this invitation link is incorrect or out of date. Ask for a new link, or enter the code.";

const DIALOG = `
  <dialog class="dialog access-dialog" aria-labelledby="access-title">
    <div class="dialog-head"><h2 id="access-title">Enter the access code</h2></div>
    <form class="dialog-body">
      <p>This deployment's owner can give you the code. It lets you create live labs and rooms, and this
        browser remembers it. Without it, lessons are simulated.</p>
      <label for="access-code">Access code</label>
      <input id="access-code" type="password" autocomplete="current-password" aria-describedby="access-error" required />
      <p id="access-error" role="alert"></p>
      <div>
        <button class="button primary">Save and reload</button>
        <button class="button" type="button">Cancel</button>
      </div>
    </form>
  </dialog>`;

/** @param {string} [problem] An error to show from the start. */
export function askForCode(problem = "") {
  if (document.querySelector(".access-dialog")) return;
  document.body.insertAdjacentHTML("afterbegin", DIALOG);
  const dialog = /** @type {HTMLDialogElement} */ (document.body.firstElementChild);
  const input = /** @type {HTMLInputElement} */ (dialog.querySelector("input"));
  const alert = /** @type {HTMLElement} */ (dialog.querySelector("[role=alert]"));
  alert.textContent = problem;
  dialog.addEventListener("submit", async (event) => {
    event.preventDefault();
    alert.textContent = "";
    const code = input.value.trim();
    try {
      if (!(await isAccepted(code))) throw new Error(INCORRECT);
      saveAccessCode(code);
      if (dialog.open) location.reload();
    } catch (error) {
      alert.textContent = messageOf(error);
      input.focus();
      input.select();
    }
  });
  // Keeps the lesson's keyboard shortcuts from acting behind the dialog.
  dialog.addEventListener("keydown", (event) => event.stopPropagation());
  dialog.addEventListener("close", () => dialog.remove());
  dialog.querySelector("[type=button]")?.addEventListener("click", () => dialog.close());
  dialog.showModal();
}

/**
 * Validates an invitation's code, which early.js has already saved. A bad link must not replace a
 * working code.
 * @param {string} code
 * @param {string | null} previous
 */
export async function verifyInvitation(code, previous) {
  try {
    if (await isAccepted(code)) return saveAccessCode(code);
    saveAccessCode(previous);
    if (previous && (await isAccepted(previous))) location.reload();
    else askForCode(OUTDATED);
  } catch (error) {
    askForCode(messageOf(error));
  }
}
