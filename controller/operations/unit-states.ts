/** States of a unit whose program does not run. */
export const endedStates: readonly (string | undefined)[] = ['stopped', 'failed', 'unknownUnit'];
