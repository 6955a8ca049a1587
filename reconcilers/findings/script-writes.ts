/**
 * Reports Redis versions whose Lua scripts ignore `min-replicas-to-write` (https://github.com/redis/redis/pull/10160).
 */

import type { GroupFacts } from '../facts/group-facts.ts';
import { worded } from '../facts/wording.ts';
import { type Finding, Reason } from '../reasons.ts';
import { wasListed } from './redis-limits.ts';

/** True for a version with the bug, which was fixed in 6.2.7 and 7.0 RC2. 7.0 RC1 calls itself 6.9.240. */
export const hasUnfencedScripts = (version = ''): boolean => /^Redis 6\.(2\.[0-6]|9\.240)$/.test(version);

export const unfencedScripts = (node: string): Finding =>
  worded({
    reason: Reason.ScriptsBypassFence,
    subject: node,
    fact: `No write fence holds on ${node}.`,
    why: 'Before Redis 6.2.7, and in 7.0 RC1, min-replicas-to-write does not stop a write inside a script. After a failover, the old primary may acknowledge such writes, which the new one lacks.',
    step: 'Upgrade Redis on the standbys, switch over, and upgrade the former primary.',
  });

/** Reports the nodes whose scripts bypass the write fence. An unreachable node keeps its finding. */
export const scriptFindings = ({ nodes, status }: GroupFacts): Finding[] =>
  nodes
    .filter(({ name, data }) =>
      data === undefined
        ? wasListed(status, Reason.ScriptsBypassFence, name)
        : hasUnfencedScripts(data.version),
    )
    .map(({ name }) => unfencedScripts(name));
