import { serverNames } from '../../e2e/servers/servers.ts';
import { oneOf, UsageError } from '../../support/world/checker-arguments.ts';

const fileStates = ['current', 'old', 'truncated', 'missing', 'mid-rewrite', 'first-rewrite'] as const;

/** README.md explains each value. Each key is also a command line option. */
export const dimensions = {
  server: serverNames,
  persistence: ['none', 'rdb', 'aof'],
  restart: ['primary', 'standby', 'primary-first', 'standby-first'],
  stop: ['clean', 'killed'],
  'primary-files': fileStates,
  'standby-files': fileStates,
  config: ['current', 'original'],
  controller: ['running', 'away', 'paused', 'promoted', 'taken-over'],
  hosts: ['none', 'programs', 'redis-unit'],
  data: ['grew', 'changed', 'shrank', 'emptied'],
  client: ['writing', 'idle'],
} as const;

export type Dimension = keyof typeof dimensions;
export type Case = { readonly [Name in Dimension]: (typeof dimensions)[Name][number] };
export type FileState = (typeof fileStates)[number];
export const dimensionNames = Object.keys(dimensions) as readonly Dimension[];

/** The role of a node before the restarts. */
export type Role = 'primary' | 'standby';
export const roles: readonly Role[] = ['primary', 'standby'];

const startOrders: Readonly<Record<Case['restart'], readonly Role[]>> = {
  primary: ['primary'],
  standby: ['standby'],
  'primary-first': ['primary', 'standby'],
  'standby-first': ['standby', 'primary'],
};

/** The nodes that stop, in the order in which they start again. */
export const restarted = (one: Case): readonly Role[] => startOrders[one.restart];
export const filesOf = (one: Case, role: Role): FileState => one[`${role}-files`];
/** Whether an operator makes the standby the primary while the controller is away. */
export const isPromotedByHand = ({ controller }: Case): boolean =>
  controller === 'promoted' || controller === 'taken-over';
const has = (one: Case, state: FileState): boolean => roles.some((role) => filesOf(one, role) === state);

const exclusions: readonly (readonly [reason: string, applies: (one: Case) => boolean])[] = [
  [
    'a server without persistence has no files',
    (one) => one.persistence === 'none' && roles.some((role) => filesOf(one, role) !== 'current'),
  ],
  [
    'a server that stays up does not read its files',
    (one) => roles.some((role) => !restarted(one).includes(role) && filesOf(one, role) !== 'current'),
  ],
  [
    'an operator promotes the standby when only the primary is down',
    (one) => isPromotedByHand(one) && one.restart !== 'primary',
  ],
  ['Redis does not start from a truncated RDB', (one) => one.persistence === 'rdb' && has(one, 'truncated')],
  ['only an AOF has a first rewrite', (one) => one.persistence === 'rdb' && has(one, 'first-rewrite')],
  [
    'Redis refuses a clean shutdown during the first rewrite',
    (one) => one.stop === 'clean' && has(one, 'first-rewrite'),
  ],
  [
    'with both original config files and no Redis unit, only a controller that may change roles can stop a resync from damaged files',
    (one) =>
      (one.controller === 'away' || (one.controller === 'paused' && one.restart === 'standby-first')) &&
      one.hosts !== 'redis-unit' &&
      one.config === 'original' &&
      restarted(one).length === 2 &&
      one['standby-files'] !== 'current',
  ],
  [
    'Redis 6.2 shows neither the history of the RDB that a primary loads nor a change in place, so only the other node could tell',
    (one) =>
      one.server === 'redis-6.2' &&
      one.persistence === 'rdb' &&
      one.data === 'changed' &&
      restarted(one).length === 2 &&
      has(one, 'missing'),
  ],
];

/** Why the combination is left out, if it is. */
export const exclusionOf = (one: Case): string | undefined =>
  exclusions.find(([, applies]) => applies(one))?.[0];

export type Selection = { readonly [Name in Dimension]?: readonly Case[Name][] };

/** Every combination of the selected values that no rule excludes. Throws a UsageError if there is none. */
export function possibleCases(selection: Selection = {}): Case[] {
  const all = dimensionNames.reduce<object[]>(
    (partial, name) =>
      partial.flatMap((one) =>
        (selection[name] ?? dimensions[name]).map((value) => ({ ...one, [name]: value })),
      ),
    [{}],
  ) as Case[];
  const possible = all.filter((one) => exclusionOf(one) === undefined);
  if (possible.length === 0) throw new UsageError(`no such case: ${all[0] && exclusionOf(all[0])}`);
  return possible;
}

/** Values such as `current` and `none` occur in several dimensions, so a name says which one it means. */
const prefixes: Partial<Record<Dimension, string>> = {
  restart: 'restart-',
  'primary-files': 'primary-',
  'standby-files': 'standby-',
  config: 'config-',
  hosts: 'hosts-',
};
const wordOf = (name: Dimension, value: string): string => `${prefixes[name] ?? ''}${value}`;

export const nameOf = (one: Case): string => dimensionNames.map((name) => wordOf(name, one[name])).join(',');

/** The inverse of nameOf. Throws a UsageError for a malformed name or an excluded case. */
export function caseNamed(text: string): Case {
  const words = text.split(',');
  if (words.length === dimensionNames.indexOf('client')) words.push('idle');
  if (words.length !== dimensionNames.length)
    throw new UsageError(`--case: "${text}" does not have ${dimensionNames.length} parts; see --list`);
  const entries = dimensionNames.map((name, at) => {
    const known = dimensions[name].map((value) => wordOf(name, value));
    return [name, dimensions[name][known.indexOf(oneOf('--case', words[at] ?? '', known))]];
  });
  const one = Object.fromEntries(entries) as Case;
  const reason = exclusionOf(one);
  if (reason !== undefined) throw new UsageError(`no such case: ${reason}`);
  return one;
}
