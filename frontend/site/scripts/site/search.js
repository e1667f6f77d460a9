// The search dialog.

import { create, find } from "./dom.js";
import { search } from "./search_index.js";

const PAGE_SIZE = 8;
const DEBOUNCE_MS = 150;
/** Keep these ranges in sync with `latin_key` in keys.rs. */
const NON_LATIN = /^[\u0370-\u1dff\u2d00-\uffff]/;

const dialog = find("#search", HTMLDialogElement);
const input = find("input", HTMLInputElement, dialog);
const status = find("[role=status]", HTMLElement, dialog);
const list = find("ol", HTMLOListElement, dialog);
const more = find("#search-more", HTMLButtonElement);
const retry = find("#search-retry", HTMLButtonElement);

/** Numbers the searches, so that a slow response never replaces a newer one. */
let latest = 0;
let debounce = 0;

export function enableSearch() {
  find("#search-open", HTMLButtonElement).addEventListener("click", open);
  document.addEventListener("keydown", (event) => {
    if (!isSearchShortcut(event)) return;
    event.preventDefault();
    open();
  });
  dialog.addEventListener("keydown", handleKey);
  input.addEventListener("input", () => {
    clearTimeout(debounce);
    debounce = window.setTimeout(update, DEBOUNCE_MS);
  });
  retry.addEventListener("click", open);
  more.addEventListener("click", async () => {
    const shown = list.children.length;
    await update(shown + PAGE_SIZE);
    (list.querySelectorAll("a")[shown] ?? input).focus();
  });
}

function open() {
  if (!dialog.open) dialog.showModal();
  input.focus();
  input.select();
  void update();
}

async function update(limit = PAGE_SIZE) {
  clearTimeout(debounce);
  const id = ++latest;
  const query = input.value.trim();
  retry.hidden = true;
  if (!query) return render("Type a term, such as idempotency or deploy.");
  status.textContent = "Searching…";
  const found = await search(query, limit).catch(() => null);
  if (id !== latest) return;
  if (!found) {
    retry.hidden = false;
    render("The search index failed to load. Check your connection and retry.");
  } else if (found.total === 0) {
    render(`No results for "${query}". Try fewer or different words.`);
  } else {
    render(found.total === 1 ? "1 result" : `${found.total} results`, found.matches, found.total);
  }
}

/**
 * @param {string} message
 * @param {import("./search_index.js").Match[]} matches
 */
function render(message, matches = [], total = 0) {
  status.textContent = message;
  list.replaceChildren(...matches.map(row));
  more.hidden = matches.length >= total;
}

/** @param {import("./search_index.js").Match} match */
function row({ url, title, context, excerptHtml }) {
  const link = create(
    "a",
    { href: url },
    create("b", { textContent: title }),
    create("span", { className: "small", textContent: context }),
    // Pagefind escapes the excerpt and adds only <mark> tags.
    create("span", { innerHTML: excerptHtml }),
  );
  link.addEventListener("click", ({ ctrlKey, metaKey, shiftKey }) => {
    if (!(ctrlKey || metaKey || shiftKey)) dialog.close();
  });
  return create("li", {}, link);
}

/**
 * Matches Ctrl K and Cmd K: by character on a Latin layout, and by physical key on any other.
 * @param {KeyboardEvent} event
 */
function isSearchShortcut({ key, code, ctrlKey, metaKey, shiftKey, altKey }) {
  if (!(ctrlKey || metaKey) || shiftKey || altKey) return false;
  return NON_LATIN.test(key) ? code === "KeyK" : key.toLowerCase() === "k";
}

/** @param {KeyboardEvent} event */
async function handleKey(event) {
  if (event.isComposing) return;
  if (event.key === "ArrowDown" || event.key === "ArrowUp") {
    event.preventDefault();
    const stops = [input, ...list.querySelectorAll("a"), more];
    const current = stops.findIndex((stop) => stop === document.activeElement);
    stops[current + (event.key === "ArrowDown" ? 1 : -1)]?.focus();
  } else if (event.key === "Enter" && event.target === input) {
    await update();
    list.querySelector("a")?.focus();
  } else if (event.key === "Escape") {
    // By default, the first Escape only clears a search field.
    event.preventDefault();
    dialog.close();
  }
}
