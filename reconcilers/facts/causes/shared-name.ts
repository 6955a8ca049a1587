import { type Finding, Reason } from '../../reasons.ts';
import type { NodeFacts } from '../group-facts.ts';
import { worded } from '../wording.ts';

/** Reports a node whose host name leads to other servers too. */
export function sharedName({ name, spec, data }: NodeFacts): Finding | undefined {
  if (data?.twins === undefined) return undefined;
  const others = data.twins.map(({ ip, isPrimary }) => (isPrimary ? `${ip} (a primary)` : ip)).join(', ');
  return worded({
    reason: Reason.NameShared,
    subject: name,
    fact: `The host name of ${name}, ${spec?.redis.host}, leads to more than one Redis.`,
    why: `The controller manages only the one at ${data.ip}, but clients may also reach ${others}.`,
    step: 'Give each server a name of its own.',
  });
}
