// Points the manual's examples at the site that serves them.

export function fillOrigin() {
  for (const element of document.querySelectorAll(".site-origin")) element.textContent = location.origin;
}
