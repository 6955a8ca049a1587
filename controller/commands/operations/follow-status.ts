import type { Status } from '../../../crd/status.ts';
import { isTrue } from '../../../reconcilers/facts/condition-of.ts';
import type { GroupAccess } from '../../ports/group-access.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';

/** Why a wait ended without a result: it timed out, or the operator pressed Ctrl-C. */
export type Unfinished = 'timeout' | 'interrupted';

/** States of a unit whose program does not run. */
export const endedStates: readonly (string | undefined)[] = ['stopped', 'failed', 'unknownUnit'];

/** The programs that status shows as running, starting or stopping on a node. */
export const programsOn = ({ nodes = [] }: Status, node: string): readonly string[] =>
  (nodes.find(({ name }) => name === node)?.units ?? [])
    .filter(({ state }) => !endedStates.includes(state))
    .map(({ name }) => name);

/** True if the primary works with its programs, and is not changing. */
export const isServing = (status: Status): boolean =>
  status.transition === undefined && isTrue(status, 'PrimaryAvailable') && isTrue(status, 'UnitsPlaced');

type StatusSource = Pick<
  GroupAccess,
  'record' | 'watch' | 'isControllerRunning' | 'controllerAdvice' | 'isUnresponsive'
>;

/** Status is checked this often (ms) even without a change, since `check` may depend on time. */
const recheckMs = 1_000;
/** How long (ms) a wait tolerates an unreachable store. */
const maxOutageMs = 30_000;
/** How often (ms) a wait checks whether the controller is frozen. */
const freezeCheckMs = 5_000;
/** How long (ms) a standby controller gets to take over from a frozen one. */
const electionMs = 20_000;

/**
 * Calls `check` with the current status and after every change, until it returns a result. `seconds` may be 0
 * or Infinity. Ctrl-C ends the wait, not the process. Throws UnderstudyError if the controller is frozen.
 */
export async function followStatus<T>(
  access: StatusSource,
  seconds: number,
  check: (status: Status) => T | undefined,
): Promise<T | Unfinished> {
  const { promise, resolve } = Promise.withResolvers<'interrupted'>();
  const stopping = new AbortController();
  const interrupt = (): void => resolve('interrupted');
  process.once('SIGINT', interrupt);
  try {
    return await Promise.race([promise, firstResult(access, seconds, check, stopping.signal)]);
  } finally {
    stopping.abort();
    process.off('SIGINT', interrupt);
  }
}

/** Waits up to `seconds` for status to meet the condition, and returns whether it did. Does not handle Ctrl-C. */
export async function untilTrue(
  access: StatusSource,
  seconds: number,
  isMet: (status: Status) => boolean,
): Promise<boolean> {
  return (await firstResult(access, seconds, (status) => isMet(status) || undefined)) === true;
}

/** Like `followStatus`, but does not handle Ctrl-C. */
export async function firstResult<T>(
  access: StatusSource,
  seconds: number,
  check: (status: Status) => T | undefined,
  signal?: AbortSignal,
): Promise<T | 'timeout'> {
  const deadline = performance.now() + seconds * 1000;
  let readAt = performance.now();
  const failIfFrozen = freezeCheck(access);
  let changed = Promise.withResolvers<void>();
  const wake = (): void => changed.resolve();
  const stop = access.watch(wake);
  signal?.addEventListener('abort', wake);
  const tolerate = (error: unknown): undefined => {
    if (!(error instanceof UnderstudyError) || performance.now() - readAt > maxOutageMs) throw error;
  };
  try {
    for (;;) {
      changed = Promise.withResolvers<void>();
      const record = await access.record().catch(tolerate);
      if (signal?.aborted === true) return 'timeout';
      if (record !== undefined) readAt = performance.now();
      const result = record === undefined ? undefined : check(record.status);
      if (result !== undefined) return result;
      const remainingMs = deadline - performance.now();
      if (remainingMs <= 0) return 'timeout';
      const timer = setTimeout(wake, Math.min(remainingMs, recheckMs));
      await changed.promise;
      clearTimeout(timer);
      if (performance.now() < deadline) await failIfFrozen();
    }
  } finally {
    stop();
  }
}

/** Returns a check that throws if the controller is frozen, and no standby controller has taken over in time. */
function freezeCheck(access: StatusSource): () => Promise<void> {
  let checkedAt = performance.now();
  let responsiveAt = checkedAt;
  return async () => {
    if (performance.now() - checkedAt < freezeCheckMs) return;
    // An unreachable store has its own time limit.
    const isRunning = await access.isControllerRunning().catch(() => true);
    const { absent, start, isStuck } = access.controllerAdvice;
    checkedAt = performance.now();
    // Only a store without leader election has `isUnresponsive`. There is no takeover to wait for then.
    if (isRunning || !isStuck) responsiveAt = checkedAt;
    else if (access.isUnresponsive !== undefined || checkedAt - responsiveAt > electionMs)
      throw new UnderstudyError(
        'ControllerStuck',
        `${absent}, so this command stops waiting. It may still act on the request when it continues. ${start.message}`,
      );
  };
}

/** The arguments with which the findings propose a command, such as the nodes for `confirm-off`. */
export const proposedArguments = ({ findings = [] }: Status, command: string): string[] =>
  findings
    .flatMap(({ remedies = [] }) => remedies)
    .flatMap(({ args: [, name, argument] }) => (name === command ? (argument ?? []) : []));
