import { unfencedRounds, withoutFence } from './cases/unfenced-downtime.ts';
import { catalogue, type Mark } from './catalogue.ts';
import type { Scenario, Way } from './scenario.ts';

export interface Selection {
  readonly only?: readonly string[];
  readonly all?: true;
  readonly brief?: true;
  readonly short?: true;
  readonly gate?: true;
  readonly repeat?: number;
}

export interface Selected extends Scenario<Way> {
  /** It only prepares other cases, so a lab that was kept does not repeat it. */
  readonly isPlayedOnce?: boolean;
}

const rowsOn = (way: Way) => catalogue.filter(([{ on = ['checkout'] }]) => on.includes(way));

const namesOf = ({ name, shippedName = name, aliases = [] }: Scenario<Way>) => [
  name,
  shippedName,
  ...aliases,
];

export const isKnown = (name: string, ways: readonly Way[]): boolean =>
  ways.flatMap(rowsOn).some(([scenario]) => scenario.family === name || namesOf(scenario).includes(name));

function isSelected(marks: readonly Mark[], way: Way, { all, brief, short, gate }: Selection): boolean {
  if (gate) return marks.includes(`gate ${way}`);
  if (marks.includes('other-start')) return false;
  if (way !== 'checkout') return !short || marks.includes(`short ${way}`);
  return !(marks.includes('long') && !all) && !(marks.includes('variant') && brief);
}

/** The cases to play on that installation, in order. A case that was asked for by name is reported under that name. */
export function select(way: Way, selection: Selection): Selected[] {
  const { only, repeat } = selection;
  if (repeat !== undefined)
    return [...select(way, { only: [] }), { ...withoutFence, isPlayedOnce: true }, ...unfencedRounds(repeat)];
  const rows = rowsOn(way);
  if (way === 'checkout' && only !== undefined)
    return only.flatMap((name) =>
      rows.filter(([one]) => namesOf(one).includes(name)).map(([one]) => ({ ...one, name })),
    );
  const askedAs = (one: Scenario<Way>) => only?.find((name) => namesOf(one).includes(name));
  const isAsked = (one: Scenario<Way>) =>
    askedAs(one) !== undefined || only?.some((name) => name === one.family);
  const chosen = rows
    .filter(([one, ...marks]) => (only ? isAsked(one) : isSelected(marks, way, selection)))
    .map(([one]) => one);
  if (way === 'checkout') return chosen;
  const needsInstallation = chosen.length === 0 || !chosen.every(({ canComeFirst }) => canComeFirst);
  const startsOtherwise = rows.some(
    ([one, ...marks]) => marks.includes('other-start') && chosen.includes(one),
  );
  const isPreparation = ([one, ...marks]: (typeof rows)[number]): boolean =>
    marks.includes(startsOtherwise ? 'other-start' : 'start') ||
    chosen.some(({ follows }) => follows === one);
  return rows
    .filter((row) => chosen.includes(row[0]) || (needsInstallation && isPreparation(row)))
    .map((row) => {
      const [one] = row;
      return { ...one, name: askedAs(one) ?? one.shippedName ?? one.name, isPlayedOnce: isPreparation(row) };
    });
}
