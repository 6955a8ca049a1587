import type { ModelScope } from '../model-state.ts';
import type { Mutant } from './mutant.ts';
import { undone } from './undone.ts';

/** Only these events, this many on a path. */
const after = (
  events: number,
  only: readonly string[],
  more: Partial<ModelScope> = {},
): Partial<ModelScope> => ({ events, only, amidst: 'nothing', roots: ['at rest'], ...more });

const struck = { amidst: 'controller' } as const;
const alone = { fences: false } as const;
const trio = { nodes: ['a', 'b', 'c'], units: ['bot-a.service'] } as const;

/** The resync guard would preserve the data that a missed rescue loses. */
const withoutSnapshot = {
  file: 'reconcilers/plan/admission.ts',
  find: 'return whatKeeps(group, node, source.name);',
  replace: 'return undefined;',
};

export const mutants: readonly Mutant[] = [
  {
    name: 'promotes before it demotes',
    breaks: 'S2',
    world: after(1, ['request']),
    edits: [
      {
        file: 'reconcilers/plan/hand-over.ts',
        find: "demote: { run: 'follow', node: 'from' }",
        replace: "demote: { run: 'promote', node: 'to' }",
      },
      {
        file: 'reconcilers/plan/hand-over.ts',
        find: "  promote: { run: 'promote', node: 'to' }",
        replace: "  promote: { run: 'follow', node: 'from' }",
      },
    ],
  },
  {
    name: 'promotes a replica that rejected writes',
    breaks: 'S4',
    world: after(2, ['a command is missing', 'crash a (disk full)']),
    edits: [{ file: 'reconcilers/primary/candidate.ts', find: '  appliedEveryWrite,\n', replace: '' }],
  },
  {
    name: 'promotes a replica that a failed resync emptied',
    breaks: 'S4',
    world: after(2, ['a full resync fails', 'crash a (disk full)']),
    edits: [{ file: 'reconcilers/primary/candidate.ts', find: '  wasNotEmptied,\n', replace: '' }],
  },
  {
    name: 'hands over to a replica that rejects the last write',
    breaks: 'S4',
    world: after(2, ['a command is missing', 'request b']),
    edits: [{ file: 'reconcilers/plan/hand-over.ts', find: 'hasRejected || ', replace: '' }],
  },
  {
    name: 'hands over without waiting for the replica',
    breaks: 'S3',
    world: after(2, ['lag', 'request']),
    edits: [
      {
        file: 'reconcilers/plan/hand-over.ts',
        find: 'position.replicationId === target.replicationId && position.offset >= target.offset;',
        replace: 'position !== undefined;',
      },
    ],
  },
  {
    name: 'reads an unknown demotion as done',
    breaks: 'S2',
    world: after(2, ['request'], struck),
    edits: [
      {
        file: 'reconcilers/plan/hand-over.ts',
        find: "if (reply.kind === 'done') return go(state, 'promote');",
        replace: "if (reply.kind !== 'refused') return go(state, 'promote');",
      },
    ],
  },
  {
    name: 'drops the rollback',
    breaks: 'S6',
    world: after(2, ['lag', 'request']),
    edits: [
      {
        file: 'reconcilers/plan/hand-over.ts',
        find: "HandOverStep => go({ ...state, end }, 'rollBack');",
        replace: 'HandOverStep => finish(state, end);',
      },
    ],
  },
  {
    name: 'does not pause the writers',
    breaks: 'S3',
    world: after(1, ['request'], { amidst: 'anything' }),
    edits: [
      {
        file: 'controller/execute/hand-over.ts',
        find: 'return located(await node.redis.pauseWrites(command.milliseconds));',
        replace: 'return located(await node.redis.position());',
      },
    ],
  },
  {
    name: 'drops the lag guard',
    breaks: 'S4',
    world: after(1, ['crash'], { writes: 4 }),
    edits: [
      {
        file: 'reconcilers/primary/enough-data.ts',
        find: 'if (!isAheadBy(relation, maxLagBytes)) return undefined;',
        replace: 'if (relation !== undefined) return undefined;',
      },
    ],
  },
  {
    name: 'promotes a node in mid-sync',
    breaks: 'S4',
    world: after(2, ['promote b', 'hang a', 'power off a'], { writes: 1 }),
    edits: [
      {
        file: 'reconcilers/primary/candidate.ts',
        find: "data.role === 'replica' && data.link === 'syncing' && !rescues",
        replace: 'false',
      },
      {
        file: 'controller/execute/roles.ts',
        find: "if (view.role === 'replica' && view.link === 'syncing' && !terms.evenWhileSyncing)",
        replace: 'if (false)',
      },
    ],
  },
  {
    name: 'ignores the replica as a witness',
    breaks: 'S5',
    world: after(1, ['cut']),
    edits: [
      {
        file: 'reconcilers/primary/evidence.ts',
        find: "return lost.includes('heard') ? 'up' : 'down';",
        replace: "return 'down';",
      },
      {
        file: 'reconcilers/primary/evidence.ts',
        find: "if (lost.length === 0 || lost.includes('heard')) return undefined;",
        replace: 'if (lost.length === 0) return undefined;',
      },
    ],
  },
  {
    name: 'forgets to move the epoch on',
    breaks: 'S9',
    world: after(3, ['request'], struck),
    edits: [
      {
        file: 'reconcilers/transition/open-transition.ts',
        find: 'epoch: highestEpoch(group) + 1,\n    fromEpoch',
        replace: 'epoch: highestEpoch(group),\n    fromEpoch',
      },
      {
        file: 'reconcilers/transition/take-over.ts',
        find: 'const epoch = highestEpoch(group) + 1;',
        replace: 'const epoch = highestEpoch(group);',
      },
    ],
  },
  {
    name: 'reads an unknown outcome as done',
    breaks: 'S9',
    world: after(2, ['request'], struck),
    edits: [
      {
        file: 'controller/loop/reconcile-pass.ts',
        find: "rest = outcome.kind === 'done' ? later : withoutDependents(later, [action]);",
        replace: "rest = outcome.kind !== 'refused' ? later : withoutDependents(later, [action]);",
      },
      {
        file: 'controller/loop/reconcile-pass.ts',
        find: "if (outcome.kind !== 'done') failed.push(action);",
        replace: "if (outcome.kind === 'refused') failed.push(action);",
      },
    ],
  },
  {
    name: 'opens a gate before the old program is proved stopped',
    breaks: 'S1',
    world: after(2, ['unit 0 on a does not stop', 'request b'], { warm: true }),
    edits: [
      {
        file: 'reconcilers/plan/action-order.ts',
        find: "return later.kind === 'startUnits' || later.kind === 'handOver';",
        replace: 'return false;',
      },
      {
        file: 'controller/execute/units.ts',
        find: 'if (failure !== undefined) return failure;',
        replace: '',
      },
    ],
  },
  {
    name: 'takes a gate that was left open for a shut one',
    breaks: 'S1',
    world: after(2, ['request b', 'promote'], { warm: true }),
    edits: [
      {
        file: 'reconcilers/facts/derive.ts',
        find: 'if (notSetUp === true || isBehindGate(unit)) return false;',
        replace: 'if (notSetUp === true || unit.gate !== undefined) return false;',
      },
      {
        file: 'controller/execute/units.ts',
        find: "if (proof === 'Stopped' && !isJustStopped(other.name, start, done))",
        replace: "if (proof === 'Unknown')",
      },
    ],
  },
  {
    name: 'opens a gate under an epoch that is over',
    breaks: 'S9',
    world: after(3, ['request'], { ...struck, warm: true }),
    edits: [
      {
        file: 'reconcilers/transition/open-transition.ts',
        find: 'epoch: highestEpoch(group) + 1,\n    fromEpoch',
        replace: 'epoch: highestEpoch(group),\n    fromEpoch',
      },
      {
        file: 'reconcilers/transition/take-over.ts',
        find: 'const epoch = highestEpoch(group) + 1;',
        replace: 'const epoch = highestEpoch(group);',
      },
    ],
  },
  {
    name: 'starts units before the stop is proved',
    breaks: 'S1',
    world: after(2, ['crash a', 'unit'], { writes: 1 }),
    edits: [
      {
        file: 'reconcilers/plan/action-order.ts',
        find: "return later.kind === 'startUnits' || later.kind === 'handOver';",
        replace: "return later.kind === 'handOver';",
      },
      {
        file: 'controller/execute/units.ts',
        find: 'if (failure !== undefined) return failure;',
        replace: '',
      },
    ],
  },
  {
    name: 'takes a silent host for one that is off',
    breaks: 'S1',
    world: after(1, ['pull'], alone),
    edits: [
      {
        file: 'reconcilers/fencing/proofs.ts',
        find: 'if (node.activeUnits === undefined) return proofOfFence(node, now);',
        replace: "if (node.activeUnits === undefined) return 'PoweredOff';",
      },
    ],
  },
  {
    name: 'records after it acted',
    breaks: 'S9',
    world: after(1, ['request']),
    edits: [
      {
        file: 'reconcilers/reconcile.ts',
        find: '[recording(situation.status, status), ...plan.actions]',
        replace: '[...plan.actions, recording(situation.status, status)]',
      },
    ],
  },
  {
    name: 'skips the copy of diverged data',
    breaks: 'S3',
    world: after(1, ['crash']),
    edits: [
      {
        file: 'reconcilers/plan/followers.ts',
        find: 'const keep = hasOwnData ? whatKeeps(group, node, primary.name) : undefined;',
        replace: 'const keep = undefined as ReturnType<typeof whatKeeps>;',
      },
    ],
  },
  {
    name: 'skips the cooldown',
    breaks: 'cooldown',
    world: after(2, ['crash'], { ...alone, writes: 1, nodes: ['a', 'b', 'c'], units: ['bot-a.service'] }),
    edits: [
      {
        file: 'reconcilers/primary/guards.ts',
        find: '= [hasCooledDown, replicasAnswer];',
        replace: '= [];',
      },
    ],
  },
  {
    name: 'believes in the end of a lease too early',
    breaks: 'S3',
    world: after(1, ['pull'], alone),
    edits: [
      {
        file: 'reconcilers/fencing/lease.ts',
        find: 'Math.max(at, asked, goesOnUntil(node, lastHeard(node, now))) + endingMs(watchdogOf(node))',
        replace: 'at',
      },
    ],
  },
  {
    name: 'forgets that a watch carries on beside a replica',
    breaks: 'S1',
    world: after(1, ['pull a'], alone),
    edits: [
      {
        file: 'reconcilers/fencing/lease.ts',
        find: 'if (at === undefined || aloneSince === undefined) return undefined;',
        replace: 'if (at === undefined) return undefined;',
      },
      {
        file: 'reconcilers/fencing/lease.ts',
        find: '? aloneSince : lastHeard(node, now);',
        replace: '? 0 : 0;',
      },
    ],
  },
  {
    name: 'forgets that a replica has extended the lease',
    breaks: 'S1',
    world: after(2, ['cut @host-a', 'pull a'], alone),
    edits: [
      {
        file: 'reconcilers/fencing/lease.ts',
        find: '? aloneSince : lastHeard(node, now);',
        replace: '? aloneSince : 0;',
      },
    ],
  },
  {
    name: 'trusts a fence on record after the node was back',
    breaks: 'S3',
    world: after(2, ['ask for', 'pull a'], { roots: ['failed over'], writes: 1 }),
    edits: [
      {
        file: 'reconcilers/facts/power-off.ts',
        find: "if (host.state === 'answers' || redis.state === 'answers') return undefined;",
        replace: '',
      },
    ],
  },
  {
    name: 'promotes without a fence',
    breaks: 'S3',
    world: after(1, ['pull']),
    edits: [
      {
        file: 'reconcilers/plan/fence-old-primary.ts',
        find: "const need = mayBeBack ? 'stopRedis' : (analysis?.fence ?? 'none');",
        replace: "const need = 'none' as NonNullable<typeof analysis>['fence'];",
      },
    ],
  },
  {
    name: 'takes every silent primary for one that refuses writes',
    breaks: 'S3',
    world: after(2, ['cut a', 'pull a'], { ...alone, writes: 1 }),
    edits: [
      {
        file: 'reconcilers/plan/fence-old-primary.ts',
        find: 'if (from.lastSeen?.refusesAlone !== true || redisDownSince === undefined) return byWatch;',
        replace: 'if (redisDownSince === undefined) return byWatch;',
      },
    ],
  },
  {
    name: 'never turns the resync guard on',
    breaks: 'S3',
    world: after(1, ['crash']),
    edits: [
      { file: 'reconcilers/plan/admission.ts', find: 'if (nodes.some(cannotAdmit))', replace: 'if (true)' },
    ],
  },
  {
    name: 'admits a replica that it has not compared with the restarted primary',
    breaks: 'S3',
    world: after(3, ['stop b', 'crash a (disk none)', 'start a']),
    edits: [
      {
        file: 'reconcilers/plan/admission.ts',
        find: 'return keepsAdmission(node, primary);',
        replace: 'return true;',
      },
    ],
  },
  {
    name: 'lets a stale primary wipe the better copy',
    breaks: 'S3',
    world: after(1, ['crash']),
    edits: [
      withoutSnapshot,
      {
        file: 'reconcilers/primary/stale-primary.ts',
        find: 'return own && holdsLostData(group, data, node);',
        replace: 'return false;',
      },
    ],
  },
  {
    name: 'carries a dead primary’s switchover on as one',
    breaks: 'S7',
    world: after(2, ['request', 'crash'], { amidst: 'anything' }),
    edits: [
      {
        file: 'reconcilers/primary/decide-primary.ts',
        find: 'continues && isPlanned(open) && analysis.reason !== Reason.PrimaryDemoted;',
        replace: 'false;',
      },
    ],
  },
  {
    name: 'copies aside what nobody lost',
    breaks: 'S8',
    world: after(1, ['crash'], { writes: 1 }),
    edits: [
      {
        file: 'reconcilers/plan/followers.ts',
        find: 'const keep = hasOwnData ? whatKeeps(',
        replace: 'const keep = primary.primary !== undefined ? whatKeeps(',
      },
    ],
  },
  {
    name: 'starts units under a lease that has run out',
    breaks: 'S8',
    world: after(1, ['kill'], { roots: ['failed over'], writes: 1 }),
    edits: [
      {
        file: 'controller/loop/reconcile-pass.ts',
        find: 'if (terms !== undefined) await nodes',
        replace: 'if (false) await nodes',
      },
    ],
  },
  {
    name: 'leaves a new primary paused',
    breaks: 'S7',
    world: after(2, ['request b'], { ...alone, amidst: 'anything', writes: 1, roots: ['fresh'] }),
    edits: [
      {
        file: 'controller/execute/hand-over.ts',
        find: '() => to.redis.resumeWrites(),',
        replace: '',
      },
    ],
  },
  {
    name: 'judges only the node on record for staleness',
    breaks: 'S3',
    world: after(2, ['request b', 'crash b (disk none)'], { writes: 1 }),
    edits: [
      withoutSnapshot,
      {
        file: 'reconcilers/primary/stale-primary.ts',
        find: '!(isCurrent || isPromoted)',
        replace: '!isCurrent',
      },
    ],
  },
  {
    name: 'forgets how long nobody heard the old primary',
    breaks: 'S4',
    world: after(2, ['pause', 'pull a'], { waits: true, leaseSeconds: 0, writes: 3 }),
    edits: [{ file: 'reconcilers/primary/candidate.ts', find: '  heardEnough,\n', replace: '' }],
  },
  {
    name: 'forgets that a replica out of sight may keep a primary going',
    breaks: 'S4',
    world: after(2, ['part a+c', 'request b'], { ...trio, waits: true, manual: true, writes: 3 }),
    edits: [
      {
        file: 'reconcilers/fencing/replica-contact.ts',
        find: 'if (isMissing(other)) return now;',
        replace: '',
      },
    ],
  },
  {
    name: 'tells every loss as none',
    breaks: 'S3',
    world: after(1, ['crash a (disk full)']),
    edits: [
      {
        file: 'reconcilers/transition/loss-estimate.ts',
        find: '  if (lost.exact) return lost;\n  const pace',
        replace:
          '  if (lost.exact) return { bytes: 0, exact: true };\n  if (lost.bytes >= 0) return { bytes: 0, exact: false };\n  const pace',
      },
    ],
  },
  {
    name: 'counts a loss by the offsets of another history',
    breaks: 'S3',
    world: after(2, ['crash a (disk full)', 'crash b (disk full)']),
    edits: [
      {
        file: 'reconcilers/transition/lost-writes.ts',
        find: 'return (isRestarted ? progress?.promotedWith : undefined) ?? current;',
        replace: 'return current;',
      },
    ],
  },
  {
    name: 'switches off the machine of a Redis that merely crashed',
    breaks: 'S8',
    world: after(1, ['crash a (disk full)']),
    edits: [
      {
        file: 'reconcilers/plan/fence-old-primary.ts',
        find: "const steps = need === 'none' ? [] :",
        replace:
          "const steps = need === 'none' ? (analysis?.reason === 'PrimaryProcessDead' && from.off === undefined ? [{ kind: 'fence' as const, node: from.name, method: 'outOfBand' as const }] : []) :",
      },
    ],
  },
  {
    name: 'stops units that do not run',
    breaks: 'S8',
    world: after(1, ['crash a (disk full)']),
    edits: [
      {
        file: 'reconcilers/plan/failover.ts',
        find: 'promotion(from, to),',
        replace:
          "promotion(from, to), { kind: 'stopUnits' as const, node: to.name, units: group.spec.units.map(({ name }) => name) },",
      },
    ],
  },
  {
    name: 'forgets that a repointed node may not have it in its config file',
    breaks: 'S7',
    world: after(2, ['pull a'], { ...trio, ...alone, amidst: 'anything', writes: 1 }),
    edits: [
      {
        file: 'reconcilers/plan/settings/config-files.ts',
        find: "  (action.kind === 'repoint' && !action.wasPrimary);",
        replace: '  false;',
      },
    ],
  },
  {
    name: 'goes on in a paused group',
    breaks: 'pause',
    world: after(2, ['pause', 'crash a (disk full)']),
    edits: [
      {
        file: 'reconcilers/plan/plan-for.ts',
        find: "  if (spec.paused) return { actions: [...releaseGuard(group, 'paused'), ...whilePaused(group, current)] };\n",
        replace: '',
      },
    ],
  },
  {
    name: 'does not wait for a person where failover is Manual',
    breaks: 'mode',
    world: after(1, ['crash a (disk full)'], { manual: true }),
    edits: [
      {
        file: 'reconcilers/primary/guards.ts',
        find: "if (group.spec.failover.mode === 'Automatic' || isAsked(failover)) return undefined;",
        replace: 'if (group.spec.units.length > 0) return undefined;',
      },
    ],
  },
  ...undone,
];
