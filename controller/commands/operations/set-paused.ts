import { pauseAnnotation } from '../../../crd/annotations.ts';
import type { GroupAccess } from '../../ports/group-access.ts';

/**
 * Pauses or resumes the group. `spec.paused` shows the pause to whoever reads the spec, and the annotation keeps it
 * in force when a sync resets that field. Throws UnderstudyError.
 */
export async function setPaused(access: GroupAccess, paused: boolean): Promise<void> {
  // The spec comes first: if it cannot be edited, nothing has changed.
  await access.editSpec({ paused });
  await access.request(pauseAnnotation, (since) => (paused ? since || new Date().toISOString() : ''));
}
