import { el } from './element.js';

export const addressOf = (group) => `#${encodeURI(group)}`;

/** The headline of the overview. The rows come sorted, the worst first. */
export function summary(rows) {
  const count = (...levels) => rows.filter(({ level }) => levels.includes(level)).length;
  const [troubled, unknown] = [count('bad', 'warn'), count('unknown')];
  const of = `of ${rows.length} ${rows.length === 1 ? 'group' : 'groups'}`;
  const headline = (level, text) => ({ level, words: [{ text }] });
  if (troubled > 0)
    return headline(rows[0].level, `${troubled} ${of} ${troubled === 1 ? 'needs' : 'need'} attention.`);
  if (unknown > 0) return headline('warn', `Waiting for the first probe of ${unknown} ${of}.`);
  return headline('good', 'Every group is healthy.');
}

function readiness(canFailOver) {
  if (canFailOver === undefined) return el('span', {}, 'Failover: unknown');
  return canFailOver ? el('span', {}, 'Ready for a failover') : el('b', {}, 'Not ready for a failover');
}

export const overviewRow = ({ key, level, verdict, primary = 'unknown', canFailOver }) =>
  el(
    'li',
    { class: level },
    el('a', { href: addressOf(key) }, key),
    el('p', {}, verdict),
    el('span', {}, `Primary: ${primary}`),
    readiness(canFailOver),
  );
