import assert from 'node:assert/strict';
import { test } from 'node:test';
import { errnoOfErrorReply } from '../../../controller/adapters/redis/transport/classify-fault.ts';
import { nodeOf } from '../../../reconcilers/facts/derive.ts';
import { operatorRequests } from '../../../reconcilers/findings/group-state.ts';
import { whyNotWritten } from '../../../reconcilers/findings/settings.ts';
import { whyNotTakeOver } from '../../../reconcilers/primary/candidate.ts';
import { plainUnit } from '../../support/node/plain-unit.ts';
import { simSpec } from '../../support/world/sim-group.ts';
import { type GroupOptions, groupOf, machine, type NodeOptions, now, replicaOf } from '../group-of.ts';

const rewrites = {
  'Permission denied': /in a folder of its own, and must be able to write both\.$/,
  'No space left on device': /df -h/,
  'Read-only file system': /ReadWritePaths/,
  'Device or resource busy': /mount its directory/,
  'Too many open files': /Check the path/,
};

for (const [error, remedy] of Object.entries(rewrites))
  test(`a rewrite that fails with "${error}" gets its own remedy`, () => {
    const message = `ERR Rewriting config file: ${error}`;
    const errno = errnoOfErrorReply(message);
    const redis = replicaOf('ct100', { configFile: '/etc/redis/redis.conf' });
    const unwritable = { message, ...(errno && { errno }), count: 1, at: now };
    const group = groupOf({ nodes: { ct101: { redis, memory: { unwritable } } } });
    const said = whyNotWritten(nodeOf(group, 'ct101'), group.status)?.message ?? '';
    assert.match(said, remedy);
    assert.doesNotMatch(said, /chown/);
  });

function aboutStandby(ct101: NodeOptions, options: GroupOptions = {}): string {
  const group = groupOf({ ...options, nodes: { ct101 } });
  const [from, node] = [nodeOf(group, 'ct100'), nodeOf(group, 'ct101')];
  return whyNotTakeOver({ group, node, from, planned: true })?.message ?? '';
}

test('a failed snapshot names the fork, and a lack of space only where that was measured', () => {
  const redis = replicaOf('ct100', { diskFailing: true, usedMemoryBytes: 1_000 });
  const said = (freeDiskBytes: number) =>
    aboutStandby({ redis, host: machine('stopped', { freeDiskBytes }) });
  assert.match(said(1e9), /failed\. A fork may have failed.*BGSAVE$/);
  assert.match(said(0), /short of disk space/);
});

test('a failed AOF write names neither a fork nor BGSAVE', () => {
  const said = aboutStandby({ redis: replicaOf('ct100', { diskFailing: true, isAofFailing: true }) });
  assert.match(said, /cannot write its AOF/);
  assert.doesNotMatch(said, /fork|BGSAVE/);
});

test('a failed AOF write asks for disk space only where a lack of it was measured', () => {
  const redis = replicaOf('ct100', { diskFailing: true, isAofFailing: true, usedMemoryBytes: 1_000 });
  const said = (freeDiskBytes: number) =>
    aboutStandby({ redis, host: machine('stopped', { freeDiskBytes }) });
  assert.match(said(0), /Free disk space on ct101\./);
  assert.match(said(1e9), /AOF\. The Redis log has the cause/);
});

test('a closed port of a running Redis points to bind and port', () => {
  assert.match(aboutStandby({ redis: { state: 'refused' } }), /is active there.*bind, port/);
});

test('a closed port behind an init script is not blamed on the firewall', () => {
  const redisUnit = { ...plainUnit('redis-server.service', 'running'), isUntracked: true };
  const said = aboutStandby({ redis: { state: 'refused' }, host: machine('stopped', { redisUnit }) });
  assert.match(said, /systemd cannot tell whether Redis runs.*systemctl restart redis-server\.service$/);
  assert.doesNotMatch(said, /firewall/);
});

test('a Redis that a person stopped on a local host is explained, and one that the controller starts is not', () => {
  const spec = { nodes: simSpec(['ct100', 'ct101']).nodes };
  const unit = plainUnit('redis-server.service', 'stopped');
  const stopped = (redisUnit: typeof unit): NodeOptions => ({
    redis: { state: 'refused' },
    host: machine('stopped', { redisUnit }),
  });
  const ended = stopped({ ...unit, endedSeconds: 5 });
  assert.match(aboutStandby(ended, { spec }), /stopped cleanly.* run: rm \/ct101\/\S+\.record$/);
  assert.doesNotMatch(aboutStandby(ended, { spec, status: { stoppedRedis: ['ct101'] } }), /cleanly| rm /);
  const host = { state: 'answers', bootId: 'boot', epoch: 3, units: [] } as const;
  assert.match(aboutStandby({ ...ended, host }, { spec }), /Start it yourself/);
  assert.doesNotMatch(aboutStandby(stopped(unit), { spec }), /cleanly| rm /);
});

test('a hold and a drain claim only what was observed', () => {
  const said = (ct100: NodeOptions): string[] =>
    operatorRequests({
      ...groupOf({ nodes: { ct100 } }),
      held: [{ name: 'bot-a.service', bySpec: true }],
      drained: [{ name: 'ct100', bySpec: true }],
      whyIdle: 'the group is paused',
    }).map(({ message }) => message);
  const [hold = '', drain = ''] = said({ host: machine('running') });
  assert.match(hold, /is held, but still runs on ct100, because the group is paused\./);
  assert.match(drain, /is drained, but is still the primary, because the group is paused\./);
  assert.match(said({ host: machine('stopped') })[0] ?? '', /is held and runs nowhere\./);
  assert.match(said({ host: { state: 'silent' } })[0] ?? '', /is held\. /);
});

test('a held program is not said to run where a warm copy only waits at its gate', () => {
  const gated = (gate: 'open' | 'waiting'): NodeOptions => {
    const host = machine('running');
    assert.ok(host.state === 'answers');
    return { host: { ...host, units: host.units.map((unit) => ({ ...unit, gate })) } };
  };
  const said = (ct100: NodeOptions): string =>
    operatorRequests({
      ...groupOf({ nodes: { ct100, ct101: gated('waiting') } }),
      held: [{ name: 'bot-a.service', bySpec: true }],
    })[0]?.message ?? '';
  assert.match(said(gated('open')), /is held, but still runs on ct100\./);
  assert.match(said(gated('waiting')), /is held\. /);
});
