import { simAddressUnit } from '../../support/node/held-address.ts';
import type { SimulatorExcuse } from '../excuses/table.ts';
import type { Scenario } from './scenario.ts';
import { two } from './scenarios.ts';
import type { Setting } from './setting.ts';

/** A scenario in which the production controller meets a known limit. Node a is the primary, unless b is requested. */
export interface ExcusedScenario extends Scenario {
  readonly excuse: SimulatorExcuse;
}

const plain: Partial<Setting> = { ...two, hooked: [], isWarm: false, watchdog: 'usual' };

/** Promotions of a replica that lacks more than maxLagBytes. */
const lags: readonly ExcusedScenario[] = [
  {
    excuse: 'unobserved-lag',
    name: 'the replica falls behind while the controller cannot see the primary',
    setting: { ...plain, maxLagBytes: 10_000 },
    minutes: 1,
    events: [
      { at: 10, fault: 'cutRedis', node: 'a', lasts: 30 },
      { at: 11, fault: 'lag', node: 'b', lasts: 30 },
      { at: 25, fault: 'crash', node: 'a' },
    ],
  },
  {
    excuse: 'slow-link',
    name: 'the replica hears its unseen primary for 90 s, but receives nothing',
    setting: { ...plain, maxLagBytes: 10_000 },
    minutes: 2,
    events: [
      { at: 10, fault: 'cutRedis', node: 'a', lasts: 100 },
      { at: 11, fault: 'lag', node: 'b', lasts: 100 },
      { at: 100, fault: 'crash', node: 'a' },
    ],
  },
  {
    excuse: 'hung-replica-lag',
    name: 'the replica hangs while no controller runs, and resumes just after the primary has crashed',
    setting: { ...plain, maxLagBytes: 10_000 },
    minutes: 2,
    events: [
      { at: 10, fault: 'kill', lasts: 91 },
      { at: 11, fault: 'hang', node: 'b', lasts: 89.5 },
      { at: 100, fault: 'crash', node: 'a' },
    ],
  },
  {
    excuse: 'promotion-without-status',
    name: 'an old status is put back, which does not show the lag of the replica',
    setting: { ...plain, maxLagBytes: 10_000 },
    minutes: 2,
    events: [
      { at: 5, fault: 'backUpDatabase' },
      { at: 10, fault: 'lag', node: 'b', lasts: 100 },
      { at: 59, fault: 'kill', lasts: 2 },
      { at: 60, fault: 'crash', node: 'a' },
      { at: 60.5, fault: 'restoreRecord' },
    ],
  },
  {
    excuse: 'rescue-skips-replica',
    name: 'the primary restarts empty while the replica with the most data is down',
    setting: { ...plain, names: ['a', 'b', 'c'], maxLagBytes: 10_000 },
    minutes: 2,
    events: [
      { at: 5, fault: 'request', node: 'b' },
      { at: 10, fault: 'lag', node: 'a', lasts: 40 },
      { at: 30, fault: 'stop', node: 'c', lasts: 60 },
      { at: 31, fault: 'power', node: 'b', lasts: 0.1 },
    ],
  },
  {
    excuse: 'aof-replica-not-compared',
    name: 'the primary restarts empty, and the replica with the most data restarts from its AOF',
    setting: { ...plain, names: ['a', 'b', 'c'], maxLagBytes: 10_000, appendOnly: ['c'] },
    minutes: 1,
    events: [
      { at: 5, fault: 'request', node: 'b' },
      { at: 10, fault: 'lag', node: 'a', lasts: 40 },
      { at: 30, fault: 'kill', lasts: 10 },
      { at: 31, fault: 'power', node: 'b', lasts: 1 },
      { at: 31, fault: 'restart', node: 'c' },
    ],
  },
  {
    excuse: 'accepted-candidate',
    name: 'the operator accepts a replica that is far behind',
    setting: { ...plain, maxLagBytes: 10_000 },
    minutes: 2,
    events: [
      { at: 10, fault: 'lag', node: 'b', lasts: 100 },
      { at: 30, fault: 'hang', node: 'a', lasts: 80 },
    ],
  },
];

/** Writes that are overwritten, or whose loss is reported wrongly. */
const losses: readonly ExcusedScenario[] = [
  {
    excuse: 'unguarded-resync',
    name: 'the primary restarts empty while no controller runs',
    setting: { ...plain, isUnguarded: true },
    minutes: 1,
    events: [
      { at: 10, fault: 'kill', lasts: 20 },
      { at: 11, fault: 'power', node: 'a', lasts: 1 },
    ],
  },
  {
    excuse: 'unsaved-promotion',
    name: 'the new primary restarts from its old config file, and the old one returns while no controller runs',
    setting: { ...plain, leaseSeconds: 5 },
    minutes: 2,
    events: [
      { at: 5, fault: 'refuseConfig', node: 'b', lasts: 100 },
      { at: 10, fault: 'unplug', node: 'a', lasts: 30 },
      { at: 30, fault: 'kill', lasts: 30 },
      { at: 32, fault: 'stop', node: 'b', lasts: 3 },
    ],
  },
  {
    excuse: 'low-loss-estimate',
    name: 'the replica receives nothing for longer than the report allows for',
    setting: { ...plain, maxLagBytes: 10_000 },
    minutes: 2,
    events: [
      { at: 10, fault: 'cutRedis', node: 'a', lasts: 100 },
      { at: 11, fault: 'lag', node: 'b', lasts: 100 },
      { at: 100, fault: 'crash', node: 'a' },
    ],
  },
  {
    excuse: 'unobserved-loss',
    name: 'the primary loses only writes that it accepted while no controller ran',
    setting: { ...plain, isUnguarded: true },
    minutes: 3,
    events: [
      { at: 10, fault: 'kill', lasts: 60 },
      { at: 20, fault: 'stop', node: 'a', lasts: 1 },
      { at: 40, fault: 'power', node: 'a', lasts: 1 },
    ],
  },
  {
    excuse: 'untraceable-loss',
    name: 'both nodes have lost their data before the controller reaches the primary again',
    setting: { ...plain, isUnguarded: true },
    minutes: 3,
    events: [
      { at: 10, fault: 'kill', lasts: 20 },
      { at: 11, fault: 'power', node: 'a', lasts: 1 },
      { at: 25, fault: 'cutRedis', node: 'a', lasts: 120 },
    ],
  },
  {
    excuse: 'first-sync-unreported',
    name: 'a replica loses writes that it received before status named a primary',
    setting: { ...plain, isUnguarded: true },
    minutes: 4,
    events: [
      { at: 10, fault: 'storeFull', lasts: 20 },
      { at: 11, fault: 'loseRecord' },
      { at: 20, fault: 'cutPeers', node: 'b', lasts: 40 },
      { at: 50, fault: 'kill', lasts: 30 },
      { at: 51, fault: 'power', node: 'a', lasts: 1 },
      { at: 75, fault: 'cutRedis', node: 'a', lasts: 120 },
    ],
  },
  {
    excuse: 'late-loss-report',
    name: 'the controller reaches the primary only two minutes after that has lost writes',
    setting: { ...plain, isUnguarded: true },
    minutes: 4,
    events: [
      { at: 5, fault: 'stop', node: 'a', lasts: 0.5 },
      { at: 40, fault: 'kill', lasts: 20 },
      { at: 41, fault: 'power', node: 'a', lasts: 1 },
      { at: 55, fault: 'cutRedis', node: 'a', lasts: 120 },
    ],
  },
  {
    excuse: 'status-lost-unreported',
    name: 'status is lost before any controller has seen the loss',
    setting: { ...plain, isUnguarded: true },
    minutes: 3,
    events: [
      { at: 5, fault: 'stop', node: 'a', lasts: 0.5 },
      { at: 40, fault: 'kill', lasts: 20 },
      { at: 41, fault: 'power', node: 'a', lasts: 1 },
      { at: 55, fault: 'loseRecord' },
    ],
  },
  {
    excuse: 'uncounted-rejoin',
    name: 'the old primary accepts more writes after they were counted, and is then demoted by hand',
    setting: { ...plain, leaseSeconds: 5, isUnguarded: true, saveMs: 20_000 },
    minutes: 2,
    events: [
      { at: 5, fault: 'refuseConfig', node: 'a', lasts: 100 },
      { at: 10, fault: 'unplug', node: 'a', lasts: 30 },
      { at: 45, fault: 'kill', lasts: 60 },
      { at: 46, fault: 'restart', node: 'a' },
      { at: 47, fault: 'stranger', node: 'a', lasts: 2 },
      { at: 50, fault: 'swapByHand', node: 'b' },
    ],
  },
  {
    excuse: 'resync-after-status-loss',
    name: 'an old status hides a failover, and the new primary restarts as a replica',
    setting: { ...plain, leaseSeconds: 5 },
    minutes: 2,
    events: [
      { at: 4, fault: 'backUpDatabase' },
      { at: 5, fault: 'refuseConfig', node: 'b', lasts: 100 },
      { at: 10, fault: 'unplug', node: 'a', lasts: 30 },
      { at: 34, fault: 'stop', node: 'b', lasts: 11 },
      { at: 35, fault: 'restoreRecord' },
    ],
  },
  {
    excuse: 'unseen-promotion-resync',
    name: 'the standby is promoted and demoted by hand while no controller runs',
    setting: plain,
    minutes: 1,
    events: [
      { at: 10, fault: 'kill', lasts: 30 },
      { at: 11, fault: 'promoteByHand', node: 'b' },
      { at: 15, fault: 'swapByHand', node: 'a' },
    ],
  },
  {
    excuse: 'manual-change-loss',
    name: 'the primary is made a replica of a second primary by hand',
    setting: { ...plain, hasHosts: false, units: [] },
    minutes: 1,
    events: [
      { at: 10, fault: 'promoteByHand', node: 'b' },
      { at: 11.2, fault: 'kill', lasts: 30 },
      { at: 20, fault: 'swapByHand', node: 'b' },
    ],
  },
  {
    excuse: 'accepted-data-loss',
    name: 'the operator chooses one of two primaries that have no hosts',
    setting: { ...plain, hasHosts: false, units: [] },
    minutes: 1,
    events: [{ at: 10, fault: 'promoteByHand', node: 'b' }],
  },
  {
    excuse: 'setting-changed-mid-switchover',
    name: 'the primary is set to accept writes as a replica just before its demotion',
    setting: { ...plain, wayMs: 20 },
    minutes: 1,
    events: [
      { at: 10, fault: 'request', node: 'b' },
      { at: 10.5, fault: 'writableReplica', node: 'a' },
    ],
  },
];

/** Two nodes accept writes, run a program or have the virtual IP, or a primary is replaced needlessly. */
const overlaps: readonly ExcusedScenario[] = [
  {
    excuse: 'manual-promotion',
    name: 'the standby is promoted by hand',
    setting: plain,
    minutes: 1,
    events: [{ at: 10.5, fault: 'promoteByHand', node: 'b' }],
  },
  {
    excuse: 'second-primary-out-of-reach',
    name: 'the standby is promoted by hand while no controller runs',
    setting: plain,
    minutes: 1,
    events: [
      { at: 10, fault: 'kill', lasts: 30 },
      { at: 11, fault: 'promoteByHand', node: 'b' },
    ],
  },
  {
    excuse: 'split-brain-while-primary-down',
    name: 'both standbys are promoted by hand while the primary hangs',
    setting: { ...plain, names: ['a', 'b', 'c'] },
    minutes: 1,
    events: [
      { at: 5, fault: 'request', node: 'b' },
      { at: 10, fault: 'hang', node: 'b', lasts: 4 },
      { at: 10.5, fault: 'promoteByHand', node: 'a' },
      { at: 10.5, fault: 'promoteByHand', node: 'c' },
    ],
  },
  {
    excuse: 'promoted-mid-switchover',
    name: 'the target of a switchover is promoted by hand while it catches up',
    setting: { ...plain, units: [simAddressUnit, 'bot-a.service'] },
    minutes: 1,
    events: [
      { at: 10, fault: 'lag', node: 'b', lasts: 3 },
      { at: 10.5, fault: 'request', node: 'b' },
      { at: 11.5, fault: 'promoteByHand', node: 'b' },
    ],
  },
  {
    excuse: 'unguarded-start',
    name: 'a primary with the start hook restarts empty',
    setting: { ...plain, hooked: ['a', 'b'], isUnguarded: true },
    minutes: 1,
    events: [{ at: 10, fault: 'power', node: 'a', lasts: 0.1 }],
  },
  {
    excuse: 'opened-after-start',
    name: 'a replaced primary restarts in a partition, and an outside replica attaches to it',
    setting: { ...plain, hooked: ['a', 'b'], leaseSeconds: 5 },
    minutes: 2,
    events: [
      { at: 10, fault: 'unplug', node: 'a', lasts: 80 },
      { at: 11, fault: 'power', node: 'a', lasts: 40 },
      { at: 55, fault: 'stranger', node: 'a', lasts: 20 },
    ],
  },
  {
    excuse: 'resumed-primary',
    name: 'a frozen primary resumes before its lease has expired',
    setting: { ...plain, leaseSeconds: 15, watchdog: 'noWaker' },
    minutes: 1,
    events: [
      { at: 10, fault: 'hang', node: 'a', lasts: 10 },
      { at: 10, fault: 'cutHost', node: 'a', lasts: 40 },
    ],
  },
  {
    excuse: 'late-replica',
    name: 'a third node comes back, and reaches only the replaced primary',
    setting: { ...plain, names: ['a', 'b', 'c'], leaseSeconds: 5, watchdog: 'noWaker' },
    minutes: 2,
    events: [
      { at: 5, fault: 'request', node: 'b' },
      { at: 10, fault: 'stop', node: 'c', lasts: 60 },
      { at: 30, fault: 'cutRedis', node: 'b', lasts: 80 },
      { at: 30, fault: 'cutHost', node: 'b', lasts: 80 },
      { at: 30, fault: 'cutPeers', node: 'a', lasts: 80 },
    ],
  },
  {
    excuse: 'unknown-replica',
    name: 'an outside replica attaches to a primary that is cut off',
    setting: { ...plain, leaseSeconds: 5 },
    minutes: 1,
    events: [
      { at: 10, fault: 'unplug', node: 'a', lasts: 40 },
      { at: 12, fault: 'stranger', node: 'a', lasts: 30 },
    ],
  },
  {
    excuse: 'best-effort-fencing',
    name: 'the primary is cut off with BestEffort',
    setting: plain,
    minutes: 1,
    events: [
      { at: 10, fault: 'fencing', lasts: 45 },
      { at: 15, fault: 'unplug', node: 'a', lasts: 30 },
    ],
  },
  {
    excuse: 'stale-command',
    name: 'the controller freezes in a failover, and the partition heals meanwhile',
    setting: { ...plain, leaseSeconds: 5 },
    minutes: 2,
    events: [
      { at: 10, fault: 'unplug', node: 'a', lasts: 5.3 },
      { at: 15.263, fault: 'freezeAtSend' },
    ],
  },
  {
    excuse: 'early-timeout',
    name: 'the primary is restarted and stopped again between two probes',
    setting: plain,
    minutes: 1,
    events: [
      { at: 10, fault: 'stop', node: 'a', lasts: 1.05 },
      { at: 11.06, fault: 'stop', node: 'a', lasts: 10 },
    ],
  },
  {
    excuse: 'primary-back-too-late',
    name: 'a partition heals during the failover',
    setting: { ...plain, leaseSeconds: 5 },
    minutes: 1,
    events: [{ at: 10, fault: 'unplug', node: 'a', lasts: 5.273 }],
  },
];

/** Downtime, and work that is repeated or left undone. */
const waits: readonly ExcusedScenario[] = [
  {
    excuse: 'no-controller',
    name: 'the primary crashes while no controller runs',
    setting: plain,
    minutes: 4,
    events: [
      { at: 10, fault: 'kill', lasts: 200 },
      { at: 11, fault: 'crash', node: 'a' },
    ],
  },
  {
    excuse: 'automation-off',
    name: 'the primary is stopped in Manual mode',
    setting: plain,
    minutes: 4,
    events: [
      { at: 10, fault: 'mode', lasts: 200 },
      { at: 11, fault: 'stop', node: 'a', lasts: 200 },
    ],
  },
  {
    excuse: 'stopped-primary',
    name: 'both nodes are stopped',
    setting: plain,
    minutes: 4,
    events: [
      { at: 10, fault: 'stop', node: 'b', lasts: 220 },
      { at: 11, fault: 'stop', node: 'a', lasts: 220 },
    ],
  },
  {
    excuse: 'nobody-admitted',
    name: 'a primary at maxclients that never had a waker loses its controller and its standby',
    setting: { ...plain, leaseSeconds: 15, watchdog: 'noWaker' },
    minutes: 6,
    events: [
      { at: 10, fault: 'fillClients', node: 'a', lasts: 340 },
      { at: 20, fault: 'kill', lasts: 3 },
      { at: 22, fault: 'crash', node: 'b' },
    ],
  },
  {
    excuse: 'primary-not-restarted',
    name: 'the primary crashes while its unguarded replica is cut off',
    setting: { ...plain, isUnguarded: true },
    minutes: 4,
    events: [
      { at: 10, fault: 'unplug', node: 'b', lasts: 220 },
      { at: 11, fault: 'crash', node: 'a' },
    ],
  },
  {
    excuse: 'standby-not-known-in-sync',
    name: 'a new controller finds a hung primary, and a standby that has restarted from its AOF',
    setting: { ...plain, appendOnly: ['a', 'b'], loadMs: 2_000 },
    minutes: 5,
    events: [
      { at: 10, fault: 'kill', lasts: 200 },
      { at: 11, fault: 'hang', node: 'a', lasts: 260 },
      { at: 12, fault: 'stop', node: 'b', lasts: 1 },
    ],
  },
  {
    excuse: 'slow-preserve',
    name: 'two nodes start as replicas of each other, and a save takes 200 s',
    setting: { ...plain, isUnguarded: true, appendOnly: ['a', 'b'], saveMs: 200_000 },
    minutes: 8,
    events: [
      { at: 200, fault: 'refuseConfig', node: 'b', lasts: 100 },
      { at: 201, fault: 'request', node: 'b' },
      { at: 209, fault: 'kill', lasts: 5 },
      { at: 210, fault: 'restart', node: 'b' },
    ],
  },
  {
    excuse: 'write-fenced-promotion',
    name: 'an old status names a fenced primary, the other is demoted by hand, and no controller runs',
    setting: { ...plain, hasHosts: false, units: [] },
    minutes: 6,
    events: [
      { at: 5, fault: 'backUpDatabase' },
      { at: 10, fault: 'request', node: 'b' },
      { at: 20, fault: 'promoteByHand', node: 'a' },
      { at: 25, fault: 'cutRedis', node: 'a', lasts: 10 },
      { at: 25, fault: 'restoreRecord' },
      { at: 26, fault: 'swapByHand', node: 'a' },
      { at: 33, fault: 'kill', lasts: 300 },
    ],
  },
  {
    excuse: 'operator-needed',
    name: 'two primaries without hosts are left when the faults stop',
    setting: { ...plain, hasHosts: false, units: [] },
    minutes: 1,
    events: [{ at: 55, fault: 'promoteByHand', node: 'b' }],
  },
  {
    excuse: 'failback-abandoned',
    name: 'the program does not start on the target of a switchover',
    setting: plain,
    minutes: 2,
    events: [
      { at: 10, fault: 'refuseStarts', node: 'b', lasts: 100 },
      { at: 10, fault: 'failback' },
      { at: 11, fault: 'request', node: 'b' },
    ],
  },
  {
    excuse: 'election-restarted',
    name: 'the database is restored every 5 s',
    setting: { ...plain, leaseSeconds: 5, placement: 'nodes' },
    minutes: 1,
    events: [
      { at: 10, fault: 'restoreDatabase' },
      { at: 15, fault: 'restoreDatabase' },
      { at: 20, fault: 'restoreDatabase' },
      { at: 25, fault: 'restoreDatabase' },
      { at: 30, fault: 'restoreDatabase' },
    ],
  },
  {
    excuse: 'config-rewrite-retries',
    name: 'the controller keeps restarting while the config file of the primary cannot be written',
    setting: { ...plain, leaseSeconds: 5 },
    minutes: 2,
    events: [
      { at: 10, fault: 'refuseConfig', node: 'a', lasts: 100 },
      { at: 11, fault: 'stop', node: 'b', lasts: 5 },
      { at: 20, fault: 'kill', lasts: 1 },
      { at: 25, fault: 'kill', lasts: 1 },
      { at: 30, fault: 'kill', lasts: 1 },
      { at: 35, fault: 'kill', lasts: 1 },
      { at: 40, fault: 'kill', lasts: 1 },
    ],
  },
];

export const excusedScenarios: readonly ExcusedScenario[] = [...lags, ...losses, ...overlaps, ...waits];
