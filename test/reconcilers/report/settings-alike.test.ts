import assert from 'node:assert/strict';
import { test } from 'node:test';
import { usersIn } from '../../../controller/adapters/redis/probe/user-list.ts';
import type { Status } from '../../../crd/status.ts';
import type { Situation } from '../../../reconcilers/facts/situation.ts';
import { reconcile } from '../../../reconcilers/reconcile.ts';
import { settledGroup } from '../../support/world/sim-steps.ts';
import { withRedis } from '../with-redis.ts';

async function converged(): Promise<Situation> {
  const group = await settledGroup(['a', 'b']);
  return group.situation();
}

const found = ({ conditions = [] }: Status, type = 'SettingsAlike') =>
  conditions.find((condition) => condition.type === type);

const config = { maxmemory: '100', appendonly: 'yes', save: '3600 1 300 100', databases: '16' };

test('each difference between the nodes is named with the step that helps, and Ready stays True', async () => {
  const other = { maxmemory: '50', appendonly: 'yes', save: '', databases: '4' };
  const users = usersIn(['user default on #1', 'user bot on #2', 'user web on #3']);
  const seen = withRedis(await converged(), {
    a: { config, users },
    b: { config: other, users: usersIn(['user default on #9', 'user bot on #7']) },
  });
  const { status } = reconcile(seen);
  assert.equal(found(status)?.status, 'False');
  const message = found(status)?.message ?? '';
  for (const text of [
    'maxmemory is 50 on b and 100 on a. If each machine has the memory, set spec.redis.config.maxmemory to 100.',
    'set spec.redis.config.save to "3600 1 300 100".',
    'databases is 4 on b and 16 on a. Set it to 16 in the redis.conf of b',
    '2 ACL users differ between a and b. Rules or passwords differ for bot. b lacks web.',
    'make it in redis.conf or the aclfile too',
  ])
    assert.ok(message.includes(text), `${text}\n${message}`);
  assert.doesNotMatch(message, /appendonly|default/);
  assert.equal(found(status, 'Ready')?.status, 'True');
});

test('an older server is named, whichever of the two is primary: it cannot load what the newer one has', async () => {
  const seen = await converged();
  const message = (a: string, b: string) => {
    const { status } = reconcile(withRedis(seen, { a: { config, version: a }, b: { config, version: b } }));
    return found(status)?.status === 'True' ? 'alike' : found(status)?.message;
  };
  assert.equal(message('Redis 7.0.15', 'Redis 7.0.3'), 'alike');
  for (const [a, b, older] of [
    ['Redis 7.0.15', 'Redis 8.0.2', 'a'],
    ['Redis 7.10.0', 'Redis 7.2.4', 'b'],
  ] as const) {
    const text = message(a, b) ?? '';
    assert.ok(text.startsWith(`b runs ${b} and a ${a}.`), text);
    assert.ok(text.endsWith(`Upgrade Redis on ${older}.`), text);
  }
  assert.match(message('Redis 8.0.2', 'Valkey 8.1.1') ?? '', /Run the same server on both/);
});

test('what spec.redis.config names is no difference: the controller keeps it alike', async () => {
  const seen = withRedis(await converged(), { a: { config }, b: { config: { ...config, maxmemory: '50' } } });
  const redis = { ...seen.spec.redis, config: { maxmemory: '100' } };
  assert.equal(found(reconcile({ ...seen, spec: { ...seen.spec, redis } }).status)?.status, 'True');
});

test('while a node is silent, what was last found stands', async () => {
  const seen = withRedis(await converged(), { a: { config }, b: { config: { ...config, save: '' } } });
  const { status } = reconcile(seen);
  const nodes = seen.observation.nodes.map((node) =>
    node.name === 'b' ? { ...node, redis: { state: 'refused' as const } } : node,
  );
  assert.deepEqual(found(reconcile({ ...seen, status, observation: { nodes } }).status), found(status));
});

for (const [name, one, other, advised] of [
  ['notify-keyspace-events', 'AKE', '', ['AKE']],
  ['notify-keyspace-events', 'AKE', 'xE', ['AKE']],
  ['appendonly', 'yes', 'no', ['yes']],
  ['save', '900 1', '', ['900 1']],
  ['maxmemory', '200', '100', ['200']],
  ['maxmemory', '0', '100', []],
  ['maxclients', '20000', '500', ['20000']],
  ['maxmemory-policy', 'noeviction', 'allkeys-lru', []],
] as const)
  test(`the advice on ${name} "${one}" and "${other}" does not turn round when the primary moves`, async () => {
    const seen = await converged();
    const valuesFor = (a: string, b: string) => {
      const { status } = reconcile(
        withRedis(seen, { a: { config: { [name]: a } }, b: { config: { [name]: b } } }),
      );
      const { message } = status.findings?.find(({ reason }) => reason === 'SettingsDiffer') ?? assert.fail();
      return [...message.matchAll(/spec\.redis\.config\.\S+ to "?([^".]*)/g)].map(([, value]) => value);
    };
    assert.deepEqual([valuesFor(one, other), valuesFor(other, one)], [advised, advised]);
  });

test('snapshots are not advised for a node that cannot save, where they would stop all writes', async () => {
  const seen = withRedis(await converged(), {
    a: { config },
    b: { config: { ...config, appendonly: 'yes', save: '' }, diskFailing: true },
  });
  const message = found(reconcile(seen).status)?.message ?? '';
  assert.match(message, /Redis on b would refuse writes/);
  assert.doesNotMatch(message, /spec\.redis\.config/);
});

test('ACL users are compared again only when those of a node change', async () => {
  let reads = 0;
  const listed = (rule: string) =>
    new Proxy(usersIn([`user bot on #1 ${rule} +@all`]), {
      ownKeys: (users) => {
        reads += 1;
        return Reflect.ownKeys(users);
      },
    });
  const seen = withRedis(await converged(), { a: { users: listed('~a') }, b: { users: listed('~b') } });
  const { memory } = reconcile(seen);
  reads = 0;
  assert.match(found(reconcile({ ...seen, memory }).status)?.message ?? '', /bot has other rules/);
  assert.equal(reads, 0);
  const aligned = withRedis({ ...seen, memory }, { b: { users: listed('~a') } });
  assert.equal(found(reconcile(aligned).status)?.status, 'True');
});
