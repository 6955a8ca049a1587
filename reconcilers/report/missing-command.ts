import type { FailoverGroupSpec } from '../../crd/failover-group.ts';
import { say } from '../facts/advice.ts';
import type { NodeFacts } from '../facts/group-facts.ts';
import { redisCommand } from '../facts/redis-command.ts';
import type { Finding } from '../reasons.ts';
import { Reason } from '../reasons.ts';

/** A command that the controller may not run on the node. It would be missed only during a failover. */
export function missingCommand(node: NodeFacts, spec: FailoverGroupSpec): Finding | undefined {
  const { name, data } = node;
  const { deniedCommands = [], renamedCommands = [] } = data ?? {};
  const reason = Reason.CommandDenied;
  if (renamedCommands.length > 0) {
    const message = `${name}'s redis.conf renames ${renamedCommands.join(', ')}: a failover would fail there. Remove those rename-command lines and restart Redis.`;
    return { reason, message };
  }
  if (deniedCommands.length === 0) return undefined;
  const user = spec.redis.auth?.username ?? 'default';
  const rules = deniedCommands.map((command) => `+${command}`);
  const command = redisCommand(spec, node, ['ACL', 'SETUSER', user, ...rules]);
  const advice = say`The Redis user ${user} may not run ${deniedCommands.join(', ')} on ${name}: a failover would fail there. To allow it, run on ${name}: ${command}\nTo keep that after a restart, then run ACL SAVE in the same way, or CONFIG REWRITE if Redis has no aclfile.`;
  return { reason, ...advice };
}
