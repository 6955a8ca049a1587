import { el, words } from './element.js';

const dialog = () => document.getElementById('ask');
let drawn = '';
const verbs = { switchover: 'Switch', failover: 'Fail' };

async function ask(what, body) {
  const response = await fetch(`/ask/${what}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  }).catch(() => undefined);
  if (response === undefined) return { ok: false, message: 'The controller is unreachable.' };
  return response.json();
}

const close = () => dialog().close();
const cancel = () => el('button', { type: 'button', click: close }, 'Cancel');

/** A form in the dialog; it closes when the request was taken, and says why when it was not. */
function open(title, content, { button, isReady = () => true, send }) {
  const refusal = el('p', { class: 'refusal', role: 'alert' });
  const go = el('button', { class: 'main', type: 'submit', disabled: !isReady() }, button);
  const submit = async (event) => {
    event.preventDefault();
    go.disabled = true;
    const { ok, message = 'The request was refused.' } = await send();
    if (ok) close();
    else refusal.textContent = message;
    go.disabled = !isReady();
  };
  const input = () => {
    go.disabled = !isReady();
  };
  const form = el('form', { submit, input }, ...content, refusal, el('div', { class: 'row' }, cancel(), go));
  dialog().replaceChildren(el('h2', { id: 'asked' }, title), form);
  dialog().setAttribute('aria-labelledby', 'asked');
  dialog().showModal();
}

function logIn() {
  const token = el('input', {
    type: 'password',
    id: 'token',
    autocomplete: 'current-password',
    required: true,
  });
  open('Log in', [el('label', { for: 'token' }, 'Token (--http-token-from)'), token], {
    button: 'Log in',
    send: async () => {
      const answer = await ask('login', { token: token.value });
      // The next view says that this page may ask.
      if (answer.ok) location.reload();
      return answer;
    },
  });
}

async function switchOver(group, to) {
  const plan = await ask('plan', { group, to });
  if (!plan.ok) {
    const why = plan.words === undefined ? [plan.message] : words(plan.words);
    dialog().replaceChildren(
      el('h2', {}, `${to} cannot take over ${group} now`),
      el('p', {}, ...why),
      el('div', { class: 'row' }, cancel()),
    );
    dialog().showModal();
    return;
  }
  const name = el('input', { id: 'name', autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false' });
  const { kind, costs } = plan;
  const label = el('label', { for: 'name' }, `To confirm, type the name of the node: ${to}`);
  open(`${verbs[kind]} ${group} over to ${to}`, [...costs.map((cost) => el('p', {}, cost)), label, name], {
    button: `${verbs[kind]} over to ${to}`,
    isReady: () => name.value.trim() === to,
    send: () => ask('switchover', { group, to, kind, confirm: name.value.trim() }),
  });
}

function pause(group, isPaused) {
  const text = isPaused
    ? 'Redis and the programs keep running. Until you resume the group, the controller repairs nothing, and does not fail over if the primary dies.'
    : 'The controller manages the group again. It carries out any failover, switchover or repair that is due.';
  open(`${isPaused ? 'Pause' : 'Resume'} ${group}`, [el('p', {}, text)], {
    button: isPaused ? 'Pause' : 'Resume',
    send: () => ask('pause', { group, paused: isPaused }),
  });
}

/** The buttons, for those who may press them. */
export function control(place, { view, mode }) {
  const state = JSON.stringify([mode, view?.group, view?.others, view?.isPaused, view?.moveKind]);
  if (state === drawn) return;
  drawn = state;
  place.hidden = mode === 'readOnly' || view === undefined;
  if (mode === 'out') {
    place.replaceChildren(el('button', { type: 'button', click: logIn }, 'Log in to switch over or pause'));
    return;
  }
  const { group, others = [], isPaused, moveKind } = view ?? {};
  place.replaceChildren(
    ...others.map((to) =>
      el(
        'button',
        { type: 'button', click: () => void switchOver(group, to) },
        `${verbs[moveKind]} over to ${to} …`,
      ),
    ),
    el('button', { type: 'button', click: () => pause(group, !isPaused) }, isPaused ? 'Resume …' : 'Pause …'),
    el(
      'button',
      { type: 'button', click: () => void ask('logout', {}).then(() => location.reload()) },
      'Log out',
    ),
  );
}
