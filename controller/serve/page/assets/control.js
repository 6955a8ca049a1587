import { el, words } from './element.js';
import { announceEnd, ask, track } from './request.js';

const dialog = () => document.getElementById('ask');
let drawn = '';
const verbs = { switchover: 'Switch', failover: 'Fail' };

const noAnswer = { ok: false, message: 'The controller did not answer.' };

const close = () => dialog().close();
const cancel = () => el('button', { type: 'button', click: close }, 'Cancel');

function present(title, ...content) {
  dialog().replaceChildren(el('h2', { id: 'asked' }, title), ...content);
  dialog().setAttribute('aria-labelledby', 'asked');
  // Opening it anew moves the focus to the new content.
  close();
  dialog().showModal();
}

function form(content, { button, isReady = () => true, send }) {
  const go = el('button', { class: 'main', type: 'submit', disabled: !isReady() }, button);
  const submit = (event) => {
    event.preventDefault();
    send();
  };
  const input = () => {
    go.disabled = !isReady();
  };
  return el('form', { submit, input }, ...content, el('div', { class: 'row' }, cancel(), go));
}

/** Asks before a request. The dialog closes when it is sent, since it can no longer be cancelled then. */
function confirmRequest(title, content, { request, ...options }) {
  const send = () => {
    close();
    void track(title, request());
  };
  present(title, form(content, { ...options, send }));
}

function logIn() {
  const token = el('input', {
    type: 'password',
    id: 'token',
    autocomplete: 'current-password',
    required: true,
  });
  const note = el('p', { class: 'refusal', role: 'alert' });
  const send = async () => {
    note.textContent = 'Waiting for the controller …';
    const { ok, message } = (await ask('login', { token: token.value })) ?? noAnswer;
    if (!ok) note.textContent = message;
    else if (note.isConnected) close();
    announceEnd();
  };
  const label = el('label', { for: 'token' }, 'Token (--http-token-from)');
  present('Log in', form([label, token, note], { button: 'Log in', send }));
}

async function logOut() {
  if ((await ask('logout', {})) === undefined) await track('Log out', noAnswer);
  announceEnd();
}

async function switchOver(group, to) {
  const waiting = el('p', {}, 'Waiting for the controller …');
  present(`Checking whether ${to} can take over ${group}`, waiting, el('div', { class: 'row' }, cancel()));
  const plan = (await ask('plan', { group, to })) ?? noAnswer;
  // The operator has cancelled, or gone on to something else.
  if (!dialog().open || !waiting.isConnected) return;
  if (!plan.ok) {
    const why = plan.words === undefined ? [plan.message] : words(plan.words);
    present(
      `${to} cannot take over ${group} now`,
      el('p', {}, ...why),
      el('div', { class: 'row' }, cancel()),
    );
    return;
  }
  const name = el('input', { id: 'name', autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false' });
  const { kind, costs } = plan;
  const label = el('label', { for: 'name' }, `To confirm, type the name of the node: ${to}`);
  confirmRequest(
    `${verbs[kind]} ${group} over to ${to}`,
    [...costs.map((cost) => el('p', {}, cost)), label, name],
    {
      button: `${verbs[kind]} over to ${to}`,
      isReady: () => name.value.trim() === to,
      request: () => ask('switchover', { group, to, kind, confirm: name.value.trim() }),
    },
  );
}

function pause(group, isPaused) {
  const text = isPaused
    ? 'Redis and the programs keep running. Until you resume the group, the controller repairs nothing, and does not fail over if the primary dies.'
    : 'The controller manages the group again. It carries out any failover, switchover or repair that is due.';
  confirmRequest(`${isPaused ? 'Pause' : 'Resume'} ${group}`, [el('p', {}, text)], {
    button: isPaused ? 'Pause' : 'Resume',
    request: () => ask('pause', { group, paused: isPaused }),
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
    el('button', { type: 'button', click: () => void logOut() }, 'Log out'),
  );
}
