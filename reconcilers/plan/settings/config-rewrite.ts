/**
 * Decides whether CONFIG REWRITE is safe. Since Redis 7 it copies every ACL user, role and module into redis.conf,
 * and Redis does not start if an included file or its command line declares one again.
 */

import { firstFew } from '../../facts/outside-text.ts';

export const declarationKinds = [
  'user',
  'role',
  'loadmodule',
  'aclfile',
  'include',
  'unread',
  'enabled',
  'disabled',
] as const;

/** The `place` of a command-line option. Every other `place` is a file. */
export const commandLine = '-';

/** A directive that Redis reads at start-up. Kind `unread` stands for a place that the host could not check. */
export interface Declaration {
  /** `enabled` or `disabled` gives the ACL state of a resync guard's `user`. */
  readonly kind: (typeof declarationKinds)[number];
  readonly name: string;
  readonly place: string;
}

/** What a running server would write to its config file. */
export interface LoadedConfig {
  readonly file: string | undefined;
  /** False for Redis 6.2, which accepts a repeated user and does not write modules. */
  readonly rejectsDuplicates: boolean;
  /** Users that the operator defined, unless an ACL file holds them. */
  readonly users: readonly string[];
  /** The ACL roles of Valkey 9.2 and later, likewise. */
  readonly roles?: readonly string[];
  /** The loaded modules, except built-in ones. */
  readonly modules: readonly string[];
  /** This process has already rewritten its file. */
  readonly wasRewritten: boolean;
  /** True if the operator has declared rewrites safe (`spec.redis.configRewrite: Always`). */
  readonly isVouchedFor: boolean;
}

export interface StartupConfig {
  readonly loaded: LoadedConfig;
  /**
   * What the host found in the config files. undefined: there is no host, or it is unreachable.
   */
  readonly declared: readonly Declaration[] | undefined;
}

export const placeName = ({ place }: Declaration): string =>
  place === commandLine ? "Redis's command line" : place;

export const mustBeUnique = ({ kind }: Declaration): boolean =>
  kind === 'user' || kind === 'role' || kind === 'loadmodule';

/** The command line cannot be read through Redis, and a Compose file does not show what an image adds to it. */
export const modulesInFileOnly =
  "An image's entry point, such as that of redis:8, adds modules to the command line. Bypass it, and give each module a loadmodule line in the config file.";

/** Returns why CONFIG REWRITE is unsafe and how to fix that, or undefined if it is safe. */
export function rewriteHazard(config: StartupConfig): string | undefined {
  const { file, rejectsDuplicates, isVouchedFor } = config.loaded;
  if (file === undefined || !rejectsDuplicates) return undefined;
  const outside = config.declared?.find((one) => mustBeUnique(one) && one.place !== file);
  if (outside === undefined) return isVouchedFor ? undefined : unverifiedHazard(config);
  return `'${outside.kind} ${outside.name}' is declared in ${placeName(outside)}. CONFIG REWRITE repeats it in ${file}, and Redis does not start with both. Keep every ${outside.kind === 'role' ? 'role' : 'user and loadmodule'} line in ${file} only, not in an included file or on the command line.`;
}

/** Returns a warning if Redis has users or modules that may be declared in a place that could not be read. */
function unverifiedHazard({ loaded, declared }: StartupConfig): string | undefined {
  const unread = declared?.find(({ kind }) => kind === 'unread');
  if (declared !== undefined && unread === undefined) return undefined;
  // Another rewrite adds no line that the first one did not add.
  if (declared === undefined && loaded.wasRewritten) return undefined;
  const inFile = (kind: Declaration['kind']): string[] =>
    (declared ?? []).filter((one) => one.kind === kind).map(({ name }) => name);
  const notInFile = (kind: 'user' | 'role', names: readonly string[] = []): string[] =>
    loaded.wasRewritten
      ? []
      : [...new Set(names).difference(new Set(inFile(kind)))].map((name) => `${kind} ${name}`);
  const modules = loaded.modules.length > inFile('loadmodule').length ? loaded.modules : [];
  const suspects = [
    ...notInFile('user', loaded.users),
    ...notInFile('role', loaded.roles),
    ...modules.map((name) => `module ${name}`),
  ];
  if (suspects.length === 0) return undefined;
  const [why, remedy] =
    unread === undefined
      ? [
          'cannot read its config files without access to the host',
          'Give the node ssh access and a current script (understudy node install --node NODE)',
        ]
      : [`cannot read ${placeName(unread)}`, `Declare them in ${loaded.file} only`];
  // A wrong `Always` keeps Redis from starting, and nobody can rule out modules at a glance.
  const otherwise =
    modules.length === 0
      ? ', or check that neither declares one and set spec.redis.configRewrite: Always.'
      : `, or see docs/reference/config-rewrite.md#modules. ${modulesInFileOnly}`;
  return `Redis has ${firstFew(suspects)}, and the controller ${why}. If an included file or the command line declares a user or module, Redis does not start after CONFIG REWRITE. ${remedy}${otherwise}`;
}
