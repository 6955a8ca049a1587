import type { Break } from './breaks.ts';

/** A bug of production code that was fixed, put back. The scenario of that name must find it. */
export interface Undone extends Omit<Break, 'name' | 'foundAs'> {
  readonly scenario: string;
}

export const undone: readonly Undone[] = [
  {
    scenario: 'a standby returns with the only data, after its primary has restarted empty',
    file: '/reconcilers/plan/admission.ts',
    from: 'return whatKeeps(group, node, source.name);',
    to: 'return undefined;',
  },
  {
    scenario:
      'a controller that has long not reached the primary leaves it alone when its replica loses the link for 2 s',
    file: '/reconcilers/primary/analysis.ts',
    from: "    links === 'any' ? Number.POSITIVE_INFINITY : held.links,\n",
    to: '',
  },
  {
    scenario: 'a controller that has long not reached the primary waits for its quick restart',
    file: '/reconcilers/primary/analysis.ts',
    from: "    host === 'any' ? Number.POSITIVE_INFINITY : held.host,\n    links === 'any' ? Number.POSITIVE_INFINITY : held.links,\n",
    to: '',
  },
  {
    scenario: 'a switchover to a standby that rejects writes waits for its full resync',
    file: '/reconcilers/facts/replication/integrity.ts',
    from: 'return { ...before, ...baseline, runId, errorReplies, fault };',
    to: 'return { runId, errorReplies: errorReplies + 1_000_000 };',
  },
  {
    scenario: 'a standby that a failed resync emptied does not take over',
    file: '/reconcilers/primary/candidate.ts',
    from: '  wasNotEmptied,\n',
    to: '',
  },
  {
    scenario: 'the replica with the confirmed writes takes over, though its last snapshot failed',
    file: '/reconcilers/primary/choose-successor.ts',
    from: '!holdsMore(status, most, node)',
    to: 'node',
  },
  {
    scenario: 'confirmed writes survive an append-only file that lost its tail a minute ago',
    file: '/reconcilers/primary/append-only-proof.ts',
    from: 'isOnlyProtocol(notInFile, linkedSeconds(before, replica, now))',
    to: 'notInFile <= (pingBytes * (now - Date.parse(before.time))) / 1000',
  },
  {
    scenario: 'a new controller does not wait for a primary that loads for ten minutes',
    file: '/reconcilers/fencing/unreplicated-writes.ts',
    from: '  if (restarted !== undefined) return lostAt <= restarted + silentMs;\n',
    to: '',
  },
  {
    scenario: 'a primary that is told to stop cannot save its data, and goes on after 8 s',
    file: '/reconcilers/facts/process-evidence.ts',
    from: "  if (unit.state === 'stopping') return 'stopping';\n",
    to: '',
  },
  {
    scenario: 'a primary that somebody started by hand hangs for 10 s, and its unit has long been stopped',
    file: '/reconcilers/facts/process-evidence.ts',
    from: '  return known.wasOutside || (run !== undefined && run === known.runBesideEndedUnit);',
    to: '  return false;',
  },
  {
    scenario: 'the standby and the controller are back on one machine after more than an hour',
    file: '/reconcilers/plan/settings/redis-config.ts',
    from: "  'repl-backlog-ttl': '0',\n",
    to: '',
  },
  {
    scenario: 'a primary with an append-only file is restarted cleanly',
    file: '/reconcilers/primary/stale-primary.ts',
    from: '  if (appendOnlyFileIsWhole(group, node, view)) return false;\n',
    to: '',
  },
  {
    scenario: 'a primary without a host is restarted cleanly',
    file: '/reconcilers/primary/analysis.ts',
    from: "    // No host tells a crash from a restart.\n    after: 'stoppedGraceSeconds',\n",
    to: '',
  },
  {
    scenario: 'one command blocks the primary for 8 s',
    file: '/reconcilers/facts/witness-memory.ts',
    from: 'const works = (seconds - before.seconds) * 1000 >= leastShare * elapsedMs;',
    to: 'const works = false;',
  },
  {
    scenario: 'the primary loads its data for half an hour',
    file: '/reconcilers/primary/analysis.ts',
    from: "    verdict: 'dead',\n    after: 'halfOfBlockedAfterSeconds',\n    afterRequest",
    to: "    verdict: 'wait',\n    after: 'halfOfBlockedAfterSeconds',\n    afterRequest",
  },
  {
    scenario: 'a script on the primary never ends',
    file: '/reconcilers/primary/analysis.ts',
    from: "    host: ['crashed', 'stoppedCleanly', 'stopping', 'processThere', 'processWorks'],\n    links: 'any',\n    verdict: 'dead',",
    to: "    host: ['crashed', 'stoppedCleanly', 'stopping', 'processThere', 'processWorks'],\n    links: 'any',\n    verdict: 'wait',",
  },
  {
    scenario: 'the primary dies, and the last snapshot of its standby failed',
    file: '/reconcilers/primary/candidate.ts',
    from: '  planned && data.diskFailing\n',
    to: '  data.diskFailing\n',
  },
  {
    scenario: 'Redis crashes while the standby is in maintenance',
    file: '/reconcilers/primary/remedy.ts',
    from: "  return { kind: 'startRedis', node: node.name };",
    to: '  return undefined;',
  },
  {
    scenario: 'the config files cannot be written at a switchover, and a power cut brings the old roles back',
    file: '/reconcilers/primary/record-verdict.ts',
    from: '    ...lossFound(group, current),\n',
    to: '',
  },
  {
    scenario: 'a switchover to a node whose maxmemory is below what the data takes',
    file: '/reconcilers/primary/candidate.ts',
    from: '  planned ? tooSmallFor(node, from, group) : undefined;',
    to: '  planned && from === node ? tooSmallFor(node, from, group) : undefined;',
  },
  {
    scenario: 'a switchover from a node that takes writes as a replica, too',
    file: '/reconcilers/primary/guards.ts',
    from: "?.config['replica-read-only'] !== 'no') return undefined;",
    to: "?.config['replica-read-only'] !== 'never') return undefined;",
  },
  {
    scenario:
      'another controller claims a newer epoch for a moment in a group without hosts, and a setting is to be put right',
    file: '/reconcilers/facts/group-facts.ts',
    from: 'memory.newerEpoch ?? 0',
    to: '0',
  },
  {
    scenario: 'a controller that has long not reached the primary waits when its replica is promoted by hand',
    file: '/reconcilers/primary/evidence.ts',
    from: 'return heardItThen ? Math.max(heard.at, now - longestUnseenMs) : heard.at;',
    to: 'return 0;',
  },
  {
    scenario:
      'a primary is restarted cleanly twice while the store takes no records and its replica is cut off',
    file: '/reconcilers/primary/stale-primary.ts',
    from: '  if (wentOnThroughSeenLife(memory.seenBefore, primary, view)) return false;\n  if (hasComeFurther(primary, view)) return false;\n',
    to: '',
  },
  {
    scenario: 'Ansible puts an old redis.conf back on both nodes',
    file: '/reconcilers/facts/derive.ts',
    from: 'startsAs === undefined ? undefined : !isItsRole(startsAs, data)',
    to: 'startsAs === undefined ? undefined : false',
  },
  {
    scenario:
      'a program that is taken out of the spec, and comes back into it after a switchover, runs on one node alone',
    file: '/controller/loop/connected-groups.ts',
    from: 'JSON.stringify([nodes, redis, ssh, names, failover.leaseSeconds, failover.killAfterSeconds])',
    to: 'JSON.stringify([nodes, redis, ssh, failover.leaseSeconds, failover.killAfterSeconds])',
  },
  {
    scenario: 'a switchover to a program that loads for 15 s and then crashes is rolled back once',
    file: '/reconcilers/transition/unit-trial.ts',
    from: '  if (ended === undefined) return undefined;',
    to: "  if (ended?.name !== 'never') return undefined;",
  },
  {
    scenario: 'a switchover waits for a program that needs 90 s to stop',
    file: '/reconcilers/plan/programs/unit-stop.ts',
    from: '  return since + stopSeconds * 1000 + killMs;',
    to: '  return since + killMs;',
  },
  {
    scenario: 'the primary crashes while the document has a mistake and the controller has been restarted',
    file: '/controller/loop/controller.ts',
    from: '    held.problem = stored.problem;\n',
    to: '    held.problem = stored.problem;\n    if (held.problem !== undefined) return;\n',
  },
  {
    scenario: 'a primary crashes in the middle of a planned move, and the next host holds the address ready',
    file: '/reconcilers/plan/failover.ts',
    from: 'from.replica !== undefined || isRemoved ? ',
    to: 'from !== undefined ? ',
  },
  {
    scenario: 'a standby is not promoted after its primary wrote alone and unobserved for minutes',
    file: '/reconcilers/primary/enough-data.ts',
    from: 'if (unreplicatedMs(node, from, group) <= tolerated) return undefined;',
    to: 'if (tolerated >= 0) return undefined;',
  },
  {
    scenario: 'a new controller does not promote a standby that status shows to be far behind',
    file: '/reconcilers/facts/last-seen.ts',
    from: 'sight.offset > copy.offset ? sight : undefined',
    to: 'sight.offset < 0 ? sight : undefined',
  },
];
