import { waitsForPerson } from '../../../reconcilers/transition/failed-attempt.ts';
import { startProcess } from '../node/server.ts';
import type { SimGroup } from './sim-group.ts';

/** A switchover that failed for good is asked for again once its cause is gone; false: there is none. */
export function askAgain(group: SimGroup): boolean {
  const { failedAttempt, epoch } = group.status;
  if (failedAttempt === undefined || !waitsForPerson(failedAttempt)) return false;
  group.annotations = { 'understudy.dev/failback': String(epoch) };
  return true;
}

/** Where the controller stops and asks, the operator answers: keep the data of the node that has most. */
export function answerQuestions(group: SimGroup): void {
  const asked = group.status.conditions?.some((condition) => condition.message.includes('accept-data-of'));
  if (asked !== true) return;
  const nodes = [...group.world.redis.values()];
  const current = nodes.find(
    (redis) => redis.name === group.status.currentPrimary && redis.role === 'primary',
  );
  const richest = nodes.reduce((best, redis) =>
    group.world.keysIn(redis.data) > group.world.keysIn(best.data) ? redis : best,
  );
  const keep =
    group.condition('PrimaryAvailable')?.status === 'True' && current !== undefined ? current : richest;
  group.annotations = { 'understudy.dev/accept-data-of': `${keep.name}@${group.status.epoch ?? 0}` };
}

/**
 * Before any primary is on record, no resync guard protects a replica from a primary that comes back with less. Which of
 * several crashed servers to start first, or whether to start one that has a replica, is then a person's choice.
 */
export function startBeforeAdoption({ status, world }: SimGroup): void {
  if (status.currentPrimary !== undefined) return;
  const all = [...world.redis.values()];
  const crashed = all.filter(({ process }) => process === 'crashed');
  for (const redis of crashed)
    if (crashed.length > 1 || all.some(({ of }) => of === redis.name)) startProcess(redis, world.now);
}
