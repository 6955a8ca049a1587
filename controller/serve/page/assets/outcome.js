import { el } from './element.js';

const unknown =
  'The controller did not answer, so the outcome is unknown. It may still carry out the request: check the group before you repeat it.';

/** Shows that the request `title` waits, and then how it ended. Each request keeps its own line until it is dismissed. */
export async function track(title, pending) {
  const place = document.getElementById('outcomes');
  const text = el('p', {}, `${title}: waiting for the controller …`);
  const line = el('div', { class: 'waiting' }, text);
  for (const succeeded of place.querySelectorAll('.good')) succeeded.remove();
  place.append(line);
  const { level = 'bad', message } = (await pending) ?? { level: 'warn', message: unknown };
  line.className = level;
  text.textContent = `${title}: ${message}`;
  line.append(el('button', { type: 'button', click: () => line.remove() }, 'Dismiss'));
}
