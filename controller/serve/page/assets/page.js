import { lagChart } from './chart.js';
import { control } from './control.js';
import { el, words } from './element.js';
import { addressOf, overviewRow, summary } from './overview.js';
import { dismissSuccesses } from './request.js';

const at = (id) => document.getElementById(id);
const shown = new Map();

/** Draws a part again only if it has changed, so that a text that somebody is selecting stays. */
function draw(id, data, make) {
  const text = JSON.stringify(data ?? null);
  if (shown.get(id) === text) return;
  shown.set(id, text);
  const made = data === undefined || data.length === 0 ? [] : make(data);
  const place = at(id);
  const body = place.querySelector('[data-body]') ?? place;
  place.hidden = made.length === 0;
  body.replaceChildren(...made);
}

function nodeCard({ name, isPrimary, facts, programs }) {
  const known = facts
    .filter((fact) => fact.name !== 'role')
    .flatMap((fact, index) => [
      index === 0 ? '' : ' · ',
      el('span', { class: fact.tone }, `${fact.name} ${fact.text}`),
    ]);
  const role = facts.find((fact) => fact.name === 'role');
  const kind = isPrimary ? (role === undefined ? 'node dead' : 'node primary') : 'node';
  const title = isPrimary ? 'primary' : (role?.text ?? 'down');
  return el(
    'article',
    { class: kind },
    el('h2', {}, name, el('span', { class: `role ${role?.tone ?? ''}` }, title)),
    el('p', { class: 'facts' }, ...known),
    el(
      'ul',
      {},
      ...programs.map(({ name: program, state, isRight, heartbeat = '' }) =>
        el(
          'li',
          { class: `program ${state} ${isRight ? '' : 'wrong'}` },
          el('span', {}, program.replace(/\.service$/, '')),
          el('span', { class: 'heartbeat' }, heartbeat),
          el('span', { class: 'state' }, state),
        ),
      ),
    ),
  );
}

function nodes(all) {
  const primary = all.find((node) => node.isPrimary);
  const others = all.filter((node) => node !== primary);
  const standbys = others.map((node) => {
    const { text, isUp } = node.link;
    const arrow = el('p', { class: isUp ? 'arrow' : 'arrow down' }, text);
    return [...(primary === undefined ? [] : [arrow]), nodeCard(node)];
  });
  at('nodes').classList.toggle('equals', primary === undefined);
  if (primary === undefined) return standbys.flat();
  const first = nodeCard(primary);
  first.style.setProperty('--standbys', others.length);
  return [first, ...standbys.flat()];
}

const lines = (all) => el('div', { class: 'lines' }, ...all.map((line) => el('p', {}, ...words(line))));

/** A row per step on one axis: its bar runs from the step before to this one. */
function change({ steps, lines: [title, ...said] }) {
  const rows = steps.map(({ name, share, text }, index) => {
    const bar = el('i');
    bar.style.setProperty('--from', steps[index - 1]?.share ?? 0);
    bar.style.setProperty('--to', share);
    return el('li', {}, el('span', {}, name), el('span', { class: 'track' }, bar), el('b', {}, text));
  });
  const timeline = el('ol', { class: 'steps', 'aria-label': 'Time since the beginning' }, ...rows);
  return [el('div', { class: 'change' }, el('p', {}, ...words(title)), timeline, lines(said))];
}

const event = ({ time, kind, severity, words: parts }) =>
  el(
    'li',
    { class: severity },
    el('time', {}, time),
    el('strong', {}, severity === 'info' ? kind : severity),
    el('p', {}, ...words(parts)),
  );

/** Said aloud when the state has changed, not when a number in it has. */
function speak(headlines) {
  const text = headlines.map(({ words: parts }) => parts.map((part) => part.text).join('')).join(' ');
  const state = text.replaceAll(/\d+/g, '');
  if (shown.get('spoken') === state) return;
  shown.set('spoken', state);
  at('spoken').textContent = text;
}

function showHeadlines(headlines) {
  document.title = `${headlines[0].level === 'good' ? '' : '⚠ '}${at('group').textContent}`;
  speak(headlines);
  draw('headline', headlines, (all) =>
    all.map(({ level, words: parts }) => el('p', { class: `headline ${level}` }, ...words(parts))),
  );
}

function show({ group, view, absence, rows, hasOtherGroups, mode }) {
  at('all').hidden = !hasOtherGroups;
  draw('overview', rows, (all) => all.map(overviewRow));
  const headlines = view?.headlines ?? [rows ? summary(rows) : { level: 'warn', words: [{ text: absence }] }];
  at('group').textContent = group ?? 'Understudy';
  showHeadlines(headlines);
  draw('details', view?.details, (all) => [lines(all)]);
  draw('failover', view?.failover, ({ isReady, text }) => [
    el('p', { class: isReady ? 'good' : 'warn' }, text),
  ]);
  draw('nodes', view?.nodes, nodes);
  draw('problems', view?.problems, (all) =>
    all.map(({ title, reason, subject, cause, words: parts }) =>
      el(
        'li',
        { class: title.toLowerCase() + (cause === undefined ? '' : ' consequence') },
        el('strong', { title: `${reason} (${subject})` }, title),
        el('p', {}, ...words(parts)),
      ),
    ),
  );
  draw('change', view?.change, change);
  draw('events', view?.events, (all) => all.map(event));
  // The time is part of the data, so that a gap grows while nothing else changes.
  draw('lag', view && [view.nodes.filter((node) => !node.isPrimary), Math.ceil(view.at / 5000) * 5], (data) =>
    lagChart(...data),
  );
  draw('sections', view?.sections, (all) =>
    all.flatMap(({ title, lines: said }) => [el('h2', {}, title), lines(said)]),
  );
  control(at('control'), { view, mode });
}

/** As everywhere else on the page: UTC. */
const clock = (time) => `${new Date(time).toISOString().slice(11, 19)}Z`;

/** The controller answers every second. After this long (s) without an answer, it counts as lost. */
const lostSeconds = 5;
/** When the last answer came (ms), by this machine's clock. */
let heardAt;
/** When the last answer came, and when the last attempt to connect began (ms), by the monotonic clock. */
let [heardTick, connectTick] = [0, 0];
let source;
let currentQuery;

const secondsSince = (tick) => Math.round((performance.now() - tick) / 1000);

function connect(query) {
  source?.close();
  [currentQuery, connectTick] = [query, performance.now()];
  source = new EventSource(`events?${new URLSearchParams(query)}`);
  source.onmessage = ({ data }) => {
    [heardAt, heardTick] = [Date.now(), performance.now()];
    const state = JSON.parse(data);
    // The first answer settles what `/` stands for, so that nothing else can take its place later.
    if (query.group === undefined && state.group !== undefined) {
      history.replaceState(null, '', addressOf(state.group));
      connect({ group: state.group });
    } else if (query.overview === undefined && state.rows !== undefined) connect({ overview: '' });
    show(state);
    checkConnection();
  };
}

function checkConnection() {
  // A browser gives up for good after an error page from a proxy, and waits for ever on a dead connection.
  const isHung = secondsSince(Math.max(heardTick, connectTick)) > 2 * lostSeconds;
  if (source.readyState === EventSource.CLOSED || isHung) connect(currentQuery);
  const seconds = secondsSince(heardTick);
  const isLost = seconds > lostSeconds;
  document.body.classList.toggle('stale', isLost);
  at('age').classList.toggle('lost', isLost);
  if (heardAt !== undefined) at('age').textContent = `${isLost ? 'Last update:' : 'live,'} ${clock(heardAt)}`;
  if (!isLost) return;
  const text = `No connection to the controller for ${seconds} s. If it has stopped, there is no failover. Anything below may be out of date.`;
  showHeadlines([{ level: 'bad', words: [{ text }] }]);
  document.title = `⚠ No connection: ${at('group').textContent}`;
}

function groupInAddress() {
  const written = location.hash.slice(1);
  try {
    return decodeURIComponent(written);
  } catch {
    return written;
  }
}

/** Only open or failed requests stay of the previous group, and never its buttons or its dialog. */
function navigate() {
  const group = groupInAddress();
  at('ask').close();
  dismissSuccesses();
  show({ group: group || undefined, absence: 'Connecting to the controller …' });
  connect(group === '' ? {} : { group });
}

setInterval(checkConnection, 1000);
addEventListener('hashchange', navigate);
// Do not wait for the next update: the old state would contradict the outcome.
addEventListener('requestended', () => connect(currentQuery));
navigate();
