/** An element with its attributes and children. Texts stay texts: nothing here is read as HTML. */
export function el(tag, attributes = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes))
    if (typeof value === 'function') element.addEventListener(name, value);
    else if (value !== undefined && value !== false) element.setAttribute(name, value === true ? '' : value);
  element.append(...children);
  return element;
}

/** A message with its commands apart: a click selects one as a whole. */
export const words = (parts) => parts.map(({ text, isCommand }) => (isCommand ? el('code', {}, text) : text));
