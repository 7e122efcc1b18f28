/* Updates elements in place. A click is lost if its button is replaced between the press and the release. */

/**
 * Makes an element's children equal to the given nodes, and keeps each one that has the same tag. Listeners are not copied.
 *
 * @param {Element} parent
 * @param {Node[]} wanted
 */
export function patchChildren(parent, wanted) {
  for (const surplus of [...parent.childNodes].slice(wanted.length)) surplus.remove();
  for (const [place, node] of wanted.entries()) {
    const present = parent.childNodes[place];
    if (!present) parent.append(node);
    else if (present.nodeName !== node.nodeName) present.replaceWith(node);
    else if (present instanceof Element && node instanceof Element) patchElement(present, node);
    else if (present.nodeValue !== node.nodeValue) present.nodeValue = node.nodeValue;
  }
}

/** @param {Element} element @param {Element} wanted */
function patchElement(element, wanted) {
  for (const name of element.getAttributeNames()) if (!wanted.hasAttribute(name)) element.removeAttribute(name);
  for (const { name, value } of wanted.attributes) if (element.getAttribute(name) !== value) element.setAttribute(name, value);
  patchChildren(element, [...wanted.childNodes]);
}
