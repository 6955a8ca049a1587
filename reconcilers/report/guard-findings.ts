import { say } from '../facts/advice.ts';
import type { GroupFacts } from '../facts/group-facts.ts';
import { redisCommand } from '../facts/redis-command.ts';
import { cannotAdmit } from '../facts/replication/resync-guard.ts';
import type { Finding } from '../reasons.ts';
import { Reason } from '../reasons.ts';

/** The nodes that keep the resync guard from being used in this group. */
export const whyUnguarded = ({ nodes, spec }: GroupFacts): Finding[] =>
  nodes
    .filter((node) => node.data?.guard !== undefined && cannotAdmit(node))
    .map((node) => {
      const user = spec.redis.auth?.username ?? 'default';
      const grant = redisCommand(spec, node, [
        'ACL',
        'SETUSER',
        user,
        '+acl|list',
        '+acl|setuser',
        '+acl|save',
      ]);
      return {
        reason: Reason.ResyncGuardUnavailable,
        subject: node.name,
        ...say`The resync guard is off, because the controller's Redis user cannot manage ACL users. A primary that restarts without its data can wipe its replicas before the controller reacts.\nTo grant the permissions, run on ${node.name}: ${grant}`,
      };
    });
