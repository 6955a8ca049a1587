/** The data that `understudy doctor` collects from each host, Redis and power fence. Its checks read these types. */

import type { Outcome } from '../action.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
import type { ContainerFault } from '../facts/programs/container-faults.ts';
import type { StartupConfig } from '../plan/settings/config-rewrite.ts';

/** The output of the node script's `examine` command (deploy/understudy-node). */
export interface MachineExam {
  /** How far its clock is ahead of the controller's (s). */
  readonly clockAheadSeconds?: number;
  readonly overcommitMemory?: string;
  readonly hugePages?: string;
  readonly memoryBytes?: number;
  /** How much of the disk under Redis's data is free, from 0 to 1. */
  readonly freeDisk?: number;
  /** The state of the unit that delays Redis's stop until another node has taken over. */
  readonly handover?: 'active' | 'inactive' | 'missing';
  /** True if the installed node script is the one that this controller ships. undefined: none is installed. */
  readonly isScriptCurrent?: boolean;
  /** The installed version of the Redis package, and the version that an upgrade would install. */
  readonly package?: { readonly installed: string; readonly candidate: string };
  /** The nodes whose Redis this machine cannot connect to. */
  readonly cutOffFrom: readonly string[];
}

/**
 * The side effects ("leftovers") that CONFIG REWRITE can have on redis.conf:
 * - open: a `user default on nopass` line overrides `requirepass`, so Redis needs no password.
 * - password: a `user default` line overrides `requirepass` with another password.
 * - pinned: a `user default` line does no harm yet, but would override a new `requirepass`.
 * - copied, overriding: a setting of an included file is repeated below the include, with the same or another value.
 * - readable: every user of the host can read a password in the file.
 */
export const leftoverKinds = ['open', 'password', 'pinned', 'copied', 'overriding', 'readable'] as const;

export interface ConfigLine {
  readonly file: string;
  readonly line: number;
}

/** One such side effect, on the directive `name` in line `at`. The value is left out, since it may be a secret. */
export interface Leftover {
  readonly kind: (typeof leftoverKinds)[number];
  readonly name: string;
  readonly at: ConfigLine;
  readonly overrides: ConfigLine | undefined;
}

export interface ConfigState {
  /** undefined: the config file could not be read. */
  readonly leftovers?: readonly Leftover[] | undefined;
  /** True if `requirepass` is set, but Redis accepts commands without a password. */
  readonly ignoresRequirepass?: boolean;
  /**
   * True if no start hook sets Redis's role when it starts, so the controller has to save the role with CONFIG REWRITE.
   */
  readonly lacksStartHook?: boolean;
}

export interface FenceExam {
  /** The fence's reply when asked whether the node is off. */
  readonly answer: Outcome;
  /** True if the node was seen running both before the query and after a reply of "off", which is then wrong. */
  readonly ranThroughout: boolean;
}

export interface ExaminedNode extends ConfigState {
  readonly facts: NodeFacts;
  /** undefined if the host could not be examined. `examFailure` may say why. */
  readonly machine: MachineExam | undefined;
  readonly examFailure?: { readonly reason: string; readonly message: string };
  /** Settings of its Redis; empty if they could not be read. */
  readonly settings: Readonly<Record<string, string>>;
  /** The configuration that Redis starts from. Absent: Redis is unreachable. */
  readonly config?: StartupConfig;
  readonly fence?: FenceExam | undefined;
  readonly containerUnits?: readonly ContainerFault[] | undefined;
  /** By unit: the last log lines of each program that should run on this node and does not. */
  readonly logs: Readonly<Record<string, readonly string[]>>;
  /** By unit: the end of the output of each check that has failed on this node. */
  readonly checkLogs?: Readonly<Record<string, string>>;
}

export interface ExaminedGroup {
  readonly group: GroupFacts;
  readonly nodes: readonly ExaminedNode[];
  /**
   * The clients whose password a node has rejected in the last minutes (ACL LOG). `who` includes the client's address.
   */
  readonly refusedLogins: readonly { readonly node: string; readonly who: string }[];
  /** The paths of secret files that every user of the controller's machine can read. */
  readonly openSecrets: readonly string[];
  /**
   * True if doctor's results hold for the controller too: none is running with other permissions or on another network.
   */
  readonly isOwnView?: boolean;
}
