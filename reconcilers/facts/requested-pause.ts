import { pauseAnnotation } from '../../crd/annotations.ts';
import type { FailoverGroup } from '../../crd/failover-group.ts';

/**
 * Returns the group with `spec.paused` true if `understudy pause` is in force, whatever a sync has made of that field.
 * Any value of the annotation counts, because a mistake in it must not start a failover in somebody's work.
 */
export function withRequestedPause(group: FailoverGroup): FailoverGroup {
  const isRequested = (group.metadata.annotations?.[pauseAnnotation] ?? '') !== '';
  return isRequested && !group.spec.paused ? { ...group, spec: { ...group.spec, paused: true } } : group;
}
