/** Decides whether new work, such as a restore, drill or backup, may start while other work is running. */

import type { Status } from '../../crd/status.ts';
import { say } from '../facts/advice.ts';
import { type Target, understudy } from '../facts/operator-command.ts';
import type { Situation } from '../facts/situation.ts';
import { type Clocks, pastInstantOf } from '../facts/time/wall-clock.ts';
import { worded } from '../facts/wording.ts';
import { type Finding, Reason } from '../reasons.ts';

/** Only status is read, never a probe, so that the reconciler, pollers and CLI commands all reach the same result. */
export type Recorded = Pick<Situation, 'status' | 'now' | 'wall'> & Target;

interface Work {
  readonly name: string;
  readonly reason: Reason;
  /** The CLI command that shows its progress. Default: `status --watch`. */
  readonly shownBy?: readonly string[];
  readonly isRunning: (status: Status, clocks: Clocks) => boolean;
}

/**
 * A password change that stalls this long (ms) stops blocking other work: its command or a node may be gone for good.
 */
const maxStallMs = 60_000;

function isPasswordChanging({ newPassword, passwordRotation: rotation }: Status, clocks: Clocks): boolean {
  if (newPassword?.step === 'Adding' || newPassword?.step === 'Removing') return true;
  // A change may stall while it waits for the new secret (`Added`), or for every node to use it (no `formerUntil` yet).
  const addedAt = newPassword?.step === 'Added' ? newPassword.stepTime : undefined;
  const since = addedAt ?? (rotation?.formerUntil === undefined ? rotation?.startTime : undefined);
  return since !== undefined && clocks.now - pastInstantOf(clocks, since) <= maxStallMs;
}

const hasTask = ({ tasks = [] }: Status, wanted: string): boolean =>
  tasks.some(({ kind, endTime }) => kind === wanted && endTime === undefined);

/** The kinds of running work. Messages name the first match, so each precedes the change of primary that it causes. */
export const works = {
  restore: {
    name: 'A restore',
    reason: Reason.RestoreInProgress,
    isRunning: (status) => status.restores?.open !== undefined,
  },
  drill: {
    name: 'A drill',
    reason: Reason.DrillInProgress,
    isRunning: (status) => status.drills?.open !== undefined,
  },
  rollout: {
    name: 'A rollout',
    reason: Reason.RolloutInProgress,
    isRunning: (status) => status.rollouts?.open !== undefined,
  },
  change: {
    name: 'A change of primary',
    reason: Reason.SwitchoverInProgress,
    isRunning: (status) => status.transition !== undefined,
  },
  password: {
    name: 'A password change',
    reason: Reason.PasswordChangeInProgress,
    shownBy: ['rotate-password', '--show'],
    isRunning: isPasswordChanging,
  },
  grace: {
    name: "The previous password's grace period",
    reason: Reason.PasswordChangeInProgress,
    shownBy: ['rotate-password', '--show'],
    isRunning: (status) => status.passwordRotation !== undefined,
  },
  backup: {
    name: 'A backup',
    reason: Reason.TaskInProgress,
    shownBy: ['backups'],
    isRunning: (status) => status.backups?.open !== undefined || hasTask(status, 'backup'),
  },
  dismiss: {
    name: 'The deletion of a preserved snapshot',
    reason: Reason.TaskInProgress,
    shownBy: ['backups'],
    isRunning: (status) => hasTask(status, 'dismiss'),
  },
  check: {
    name: 'A task',
    reason: Reason.TaskInProgress,
    // Any task, also of a kind that only a later release knows.
    isRunning: ({ tasks = [] }) => tasks.some(({ endTime }) => endTime === undefined),
  },
} satisfies Record<string, Work>;

export const columns = Object.keys(works) as (keyof typeof works)[];

/** What happens to new work. `ends`: it starts, and the running work stops when it sees that. */
export type Cell = 'starts' | 'ends' | 'waits' | 'refused';

type Cells = [Cell, Cell, Cell, Cell, Cell, Cell, Cell, Cell, Cell];

function row(...cells: Cells): Record<keyof typeof works, Cell> {
  const [restore, drill, rollout, change, password, grace, backup, dismiss, check] = cells;
  return { restore, drill, rollout, change, password, grace, backup, dismiss, check };
}

const [go, ends, wait, no] = ['starts', 'ends', 'waits', 'refused'] as const;

/** Rows are new work, columns running work. A failover has no row: nothing may delay it (docs/design/requests.md). */
// biome-ignore format: a table
export const exclusions = {
  //                      restore drill rollout change password grace backup dismiss check
  restore:            row(no,     no,   no,     no,    no,      go,   no,    no,     go),
  drill:              row(no,     no,   no,     no,    no,      go,   no,    go,     go),
  rollout:            row(no,     no,   no,     no,    no,      go,   no,    go,     go),
  password:           row(no,     no,   no,     no,    wait,    no,   no,    go,     go),
  revokePassword:     row(wait,   wait, wait,   go,    go,      go,   go,    go,     go),
  backup:             row(no,     no,   no,     go,    go,      go,   wait,  go,     go),
  dismiss:            row(no,     go,   go,     go,    go,      go,   go,    go,     go),
  doctor:             row(go,     go,   go,     go,    go,      go,   go,    go,     go),
  notifyTest:         row(go,     go,   go,     go,    go,      go,   go,    go,     go),
  decisions:          row(go,     go,   go,     go,    go,      go,   go,    go,     go),
  sync:               row(go,     go,   go,     go,    go,      go,   go,    go,     go),
  switchover:         row(wait,   ends, ends,   go,    go,      go,   go,    go,     go),
  setup:              row(no,     no,   no,     no,    go,      go,   go,    go,     go),
  scheduledDrill:     row(wait,   wait, wait,   wait,  wait,    go,   wait,  go,     go),
  scheduledBackup:    row(wait,   wait, wait,   wait,  wait,    go,   wait,  go,     go),
  automaticFailback:  row(wait,   wait, wait,   go,    go,      go,   wait,  go,     go),
  moveForProgram:     row(wait,   wait, wait,   wait,  go,      go,   go,    go,     go),
  restartOutdated:    row(go,     wait, wait,   wait,  go,      go,   go,    go,     go),
  compareSnapshots:   row(wait,   go,   go,     wait,  go,      go,   go,    go,     go),
};

export type Wanted = keyof typeof exclusions;

export const isIdle = (group: Recorded): boolean =>
  columns.every((kind) => !works[kind].isRunning(group.status, group));

/** Returns a finding about running work that refuses or delays `wanted`. With `only`, mere delays are ignored. */
export function blocker(group: Recorded, wanted: Wanted, only?: 'refused'): Finding | undefined {
  const cells = exclusions[wanted];
  const kind = columns.find(
    (one) =>
      (cells[one] === no || cells[one] === (only ?? wait)) && works[one].isRunning(group.status, group),
  );
  if (kind === undefined) return undefined;
  const { name, reason, shownBy = ['status', '--watch'] }: Work = works[kind];
  const next = cells[kind] === no ? 'Try again when' : 'This has to wait until';
  const command = understudy(group, ...shownBy);
  return worded({
    reason,
    fact: `${name} is running.`,
    why: `${next} it has finished.`,
    step: say`To check, run: ${command}`,
  });
}

export const mayStart = (group: Recorded, wanted: Wanted): boolean => blocker(group, wanted) === undefined;
