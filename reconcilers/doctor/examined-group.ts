import type { Outcome } from '../action.ts';
import type { GroupFacts, NodeFacts } from '../facts/group-facts.ts';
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
  /** The installed script is the controller's own. undefined: none is installed. */
  readonly isScriptCurrent?: boolean;
  readonly package?: { readonly installed: string; readonly candidate: string };
  /** Nodes whose Redis it cannot connect to. */
  readonly cutOffFrom: readonly string[];
}

/**
 * A `user default` line leaves Redis `open` or overrides its `password`, or has `pinned` the current one. A setting from an
 * included file is `copied` below it, or is `overriding` it with another value. A password is `readable` by every user.
 */
export const leftoverKinds = ['open', 'password', 'pinned', 'copied', 'overriding', 'readable'] as const;

export interface ConfigLine {
  readonly file: string;
  readonly line: number;
}

/** An effect of CONFIG REWRITE on a directive. It holds no value, since that may be a secret. */
export interface Leftover {
  readonly kind: (typeof leftoverKinds)[number];
  readonly name: string;
  readonly at: ConfigLine;
  readonly overrides: ConfigLine | undefined;
}

export interface ConfigState {
  /** undefined: the config file could not be read. */
  readonly leftovers?: readonly Leftover[] | undefined;
  /** Redis shows its requirepass to a client without a password. */
  readonly ignoresRequirepass?: boolean;
  /** The controller then has to use CONFIG REWRITE. */
  readonly lacksStartHook?: boolean;
}

export interface FenceExam {
  /** The fence's reply when asked whether the node is off. */
  readonly answer: Outcome;
  /** The node was running before the question, and after an "off". */
  readonly ranThroughout: boolean;
}

export interface ExaminedNode extends ConfigState {
  readonly facts: NodeFacts;
  /** undefined: the host could not be asked. */
  readonly machine: MachineExam | undefined;
  /** Why a host gave no `machine`. */
  readonly examFailure?: { readonly reason: string; readonly message: string };
  /** Settings of its Redis; empty if they could not be read. */
  readonly settings: Readonly<Record<string, string>>;
  /** Absent: Redis is unreachable. */
  readonly config?: StartupConfig;
  readonly fence?: FenceExam | undefined;
  /** The last lines of programs that should run there and do not. */
  readonly logs: Readonly<Record<string, readonly string[]>>;
}

/** Everything that `doctor` has collected about a group. */
export interface ExaminedGroup {
  readonly group: GroupFacts;
  readonly nodes: readonly ExaminedNode[];
  /** Programs whose password a node refused in the last minutes, each with its address. */
  readonly refusedLogins: readonly { readonly node: string; readonly who: string }[];
  /** Files with secrets that others may read. */
  readonly openSecrets: readonly string[];
  /** No running controller has other permissions or another network than this examination. */
  readonly isOwnView?: boolean;
}
