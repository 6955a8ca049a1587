import { el } from './element.js';

const timeoutMs = 30_000;
const recheckMs = 500;

const unknown = {
  level: 'warn',
  message:
    'The controller has not reported back, so the outcome is unknown. It may still carry out the request: check the group before you repeat it.',
};

/** Resolves with the controller's answer, or undefined without one. A proxy's error page is none. */
export async function ask(what, body) {
  try {
    const response = await fetch(`ask/${what}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
      signal: AbortSignal.timeout(timeoutMs),
    });
    const answer = await response.json();
    return typeof answer.ok === 'boolean' ? answer : undefined;
  } catch {
    return undefined;
  }
}

/** Makes the page fetch the state at once. */
export const announceEnd = () => dispatchEvent(new Event('requestended'));

/** Asks again for a stored request. A refusal of this question says nothing about the request itself. */
async function recheck({ id }) {
  await new Promise((resolve) => setTimeout(resolve, recheckMs));
  const answer = await ask('outcome', { id });
  return answer?.ok ? answer : undefined;
}

/** A success needs no further action, so it makes room when the operator moves on. */
export function dismissSuccesses() {
  for (const line of document.querySelectorAll('#outcomes .good')) line.remove();
}

/** Shows the progress of the request `title`, and then how it ended. It keeps its own line until that is dismissed. */
export async function track(title, pending) {
  const text = el('p');
  const line = el('div', { class: 'waiting' }, text);
  const say = (message) => {
    // A screen reader would repeat a text that is set again.
    if (text.textContent !== `${title}: ${message}`) text.textContent = `${title}: ${message}`;
  };
  say('waiting for the controller …');
  dismissSuccesses();
  document.getElementById('outcomes').append(line);
  let answer = await pending;
  while (answer?.level === 'waiting') {
    say(`${answer.message} …`);
    answer = await recheck(answer);
  }
  const { level = 'bad', message } = answer ?? unknown;
  line.className = level;
  say(message);
  line.append(el('button', { type: 'button', click: () => line.remove() }, 'Dismiss'));
  announceEnd();
}
