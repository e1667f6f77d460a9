// Keeps the app updating while the browser translates the page.
//
// The translators in Chrome and Edge replace text nodes with <font> elements. Leptos still holds the
// original nodes, so its updates would go to nodes that are no longer on the page. This script puts
// an element's original children back just before Leptos uses one of them. The translator then sees
// new text, and translates it again.

/** The elements that currently show a translation. @type {WeakSet<Node>} */
const translated = new WeakSet();

/**
 * An element's children before these changes to it.
 * @param {Node} parent
 * @param {MutationRecord[]} records
 * @returns {Node[]}
 */
function childrenBefore(parent, records) {
  /** @type {Node[]} */
  let children = [...parent.childNodes];
  for (const { addedNodes, removedNodes, previousSibling } of records.toReversed()) {
    const added = new Set(addedNodes);
    children = children.filter((child) => !added.has(child));
    children.splice(previousSibling ? children.indexOf(previousSibling) + 1 : 0, 0, ...removedNodes);
  }
  return children;
}

/**
 * Removes a translation.
 * @param {Node} parent
 * @param {Node[]} originals
 */
function restoreChildren(parent, originals) {
  // Leptos may have removed an element since the translation.
  const kept = new Set(originals.filter((node) => node instanceof Text || parent.contains(node)));
  for (const child of Array.from(parent.childNodes)) {
    if (!kept.has(child)) child.remove();
  }
  // Only misplaced nodes are moved, because moving an element takes the focus from it.
  let next = parent.firstChild;
  for (const node of kept) {
    if (node === next) next = next.nextSibling;
    else parent.insertBefore(node, next);
  }
}

/**
 * Restores an element's children when Leptos next uses one of its text nodes or adds a child.
 * @param {Node} parent
 * @param {Node[]} originals
 */
function restoreOnUse(parent, originals) {
  const texts = originals.filter((node) => node instanceof Text);
  /** The DOM members that Leptos uses. @type {[Node, string][]} */
  const members = texts.flatMap((text) =>
    ["nodeValue", "remove", "parentNode", "parentElement"].map((name) => /** @type {[Node, string]} */ ([text, name])),
  );
  members.push([parent, "insertBefore"], [parent, "textContent"]);
  const restore = () => {
    for (const [node, name] of members) Reflect.deleteProperty(node, name);
    translated.delete(parent);
    restoreChildren(parent, originals);
  };
  translated.add(parent);
  // Each property shadows the prototype's until its first use.
  for (const [node, name] of members) {
    Object.defineProperty(node, name, {
      configurable: true,
      get() {
        // Reading an element's text changes nothing, so it keeps the translation.
        if (name !== "textContent") restore();
        return Reflect.get(Object.getPrototypeOf(node), name, node);
      },
      set(value) {
        restore();
        Reflect.set(node, name, value);
      },
    });
  }
}

/** @type {(node: Node) => boolean} */
const isTranslation = (node) => node.nodeName.toLowerCase() === "font";

/** Watches the page for translations. Call it before the app renders. */
export function followTranslations() {
  new MutationObserver((records) => {
    for (const { target, addedNodes } of records) {
      // Chrome also adds a <font> when the user types over colored text in the editor.
      if (target instanceof HTMLElement && target.isContentEditable) continue;
      if (translated.has(target) || isTranslation(target) || ![...addedNodes].some(isTranslation)) continue;
      const changes = records.filter((record) => record.target === target);
      restoreOnUse(target, childrenBefore(target, changes));
    }
  }).observe(document.body, { subtree: true, childList: true });
}
