// The header's menus and theme picker.

import { find } from "./dom.js";
import { save } from "./storage.js";

export function enableMenus() {
  const header = find(".site-header", HTMLElement);
  for (const menu of header.querySelectorAll("nav")) {
    if (!menu.hasAttribute("popover")) continue;
    // A link to an anchor doesn't unload the page, and Back restores an open menu.
    menu.addEventListener("click", ({ target }) => {
      if (target instanceof Element && target.closest("a")) menu.hidePopover();
    });
    header.addEventListener("focusout", ({ relatedTarget }) => {
      if (relatedTarget instanceof Node && !header.contains(relatedTarget)) menu.togglePopover(false);
    });
    // A lesson's shortcuts listen on the window, and must not run behind an open menu.
    document.addEventListener("keydown", (event) => {
      if (menu.matches(":popover-open")) event.stopPropagation();
    });
  }
}

/** early.js applies the saved theme before the first paint. */
export function enableThemePicker() {
  const picker = find("#theme", HTMLSelectElement);
  const { dataset } = document.documentElement;
  picker.value = dataset.theme ?? "";
  picker.addEventListener("change", () => {
    dataset.theme = picker.value;
    save("theme", picker.value || null);
  });
}
