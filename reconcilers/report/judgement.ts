import { joined } from '../facts/advice.ts';
import type { Judgement, Pass } from '../findings/finding-list.ts';
import type { Finding, Reason } from '../reasons.ts';

/**
 * Judges one condition. `group.nodes` has the answers of each Redis (`data`) and host, named as in facts/observation.ts. A
 * message must not contain a number that keeps changing, or status would be written at every look.
 */
export type Judge = (pass: Pass) => Judgement;

export const yes = (reason: Reason, message: string): Judgement => ({ status: 'True', reason, message });
export const no = (finding: Finding): Judgement => ({ status: 'False', ...finding });

/** False, with all the messages under one reason. */
export const noBecauseOf = (reason: Reason, all: readonly Finding[]): Judgement => ({
  ...no({ reason, ...joined(all, '\n') }),
  all,
});
