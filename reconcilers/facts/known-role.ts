import type { NodeMemory } from './memory.ts';

/** A role as memory keeps it. `of` is the name of a replica's primary, or its address if it is not in the group. */
export const roleName = (of?: string): string => (of === undefined ? 'primary' : `replica of ${of}`);

/** The role that a look found or an action gave. If it is a new one, the config file counts as outdated until it is written. */
export function withRole(
  { knownRole, isRoleWritten, saved }: NodeMemory,
  role: string,
): Pick<NodeMemory, 'knownRole' | 'isRoleWritten' | 'saved'> {
  return (knownRole ?? role) === role
    ? { knownRole: role, isRoleWritten, saved }
    : { knownRole: role, isRoleWritten: false, saved: false };
}
