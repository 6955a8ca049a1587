import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Status } from '../../../../crd/status.ts';
import { derive } from '../../../../reconcilers/facts/derive.ts';
import { emptyMemory } from '../../../../reconcilers/facts/memory.ts';
import type { RedisData } from '../../../../reconcilers/facts/observation.ts';
import type { Situation } from '../../../../reconcilers/facts/situation.ts';
import { pendingEditCosts } from '../../../../reconcilers/plan/settings/costly-settings.ts';
import { reconcile } from '../../../../reconcilers/reconcile.ts';
import { settledGroup } from '../../../support/world/sim-steps.ts';

/** Of both nodes, unless `a` or `b` says otherwise. Its `config` is added to that of a managed server. */
type Server = Partial<RedisData>;

interface Pass extends Server {
  /** undefined: the spec lacks the setting. */
  readonly wanted: string | undefined;
  readonly shown: string;
  readonly a?: Server;
  readonly b?: Server | 'down';
  readonly paused?: boolean;
  /** A newer spec waits for its Secret. */
  readonly lacksSecret?: boolean;
  /** Changes the status that the pass finds. */
  readonly status?: (status: Status, generation: number) => Status;
}

function observed(settled: Situation, name: string, pass: Pass): Situation['observation'] {
  const { wanted: _wanted, shown, a, b, paused: _paused, status: _status, ...both } = pass;
  const nodes = settled.observation.nodes.map((node) => {
    const own = node.name === 'a' ? a : b;
    if (own === 'down' || node.redis.state !== 'answers')
      return { ...node, redis: { state: 'silent' as const } };
    const config = { ...node.redis.config, [name]: shown, ...both.config, ...own?.config };
    return { ...node, redis: { ...node.redis, ...both, ...own, config } };
  });
  return { ...settled.observation, nodes };
}

/** Each pass is that of a new controller, and follows some edit. The first is that of a new group. Describes the last. */
async function after(name: string, ...passes: readonly Pass[]) {
  const settled = await (await settledGroup(['a', 'b'])).situation();
  let { status, generation } = settled;
  let last = { applied: '', withheld: '', costs: [''], status };
  for (const pass of passes) {
    const redis = { ...settled.spec.redis, config: pass.wanted === undefined ? {} : { [name]: pass.wanted } };
    const situation = {
      ...settled,
      spec: { ...settled.spec, redis, paused: pass.paused === true },
      observation: observed(settled, name, pass),
      status: pass.status?.(status, generation) ?? status,
      ...(pass.lacksSecret && { problem: { reason: 'Unconnected', message: 'No Secret.' } as const }),
      generation: generation++,
      memory: emptyMemory,
    };
    const decision = reconcile(situation);
    ({ status } = decision);
    const applied = decision.actions.flatMap((one) =>
      one.kind === 'applyConfig' && name in one.settings ? one.node : [],
    );
    const withheld = (status.findings ?? []).flatMap(({ reason, subject }) =>
      reason === 'SettingWithheld' ? (subject?.split('/')[0] ?? []) : [],
    );
    const costs = pendingEditCosts(derive(situation)).map(({ message }) => message);
    last = { applied: applied.join(), withheld: withheld.join(), costs, status };
  }
  return last;
}

async function outcome(name: string, ...passes: readonly Pass[]): Promise<string> {
  const { applied, withheld } = await after(name, ...passes);
  return [applied && `applied ${applied}`, withheld && `withheld ${withheld}`].filter(Boolean).join(', ');
}

const full = { usedMemoryBytes: 950, maxMemoryBytes: 1000 };
const roomy = { usedMemoryBytes: 100, maxMemoryBytes: 1000 };

type Row = readonly [name: string, shown: string, wanted: string, server?: Server];

const costly: readonly Row[] = [
  ['maxmemory', '1000', '500', full],
  ['maxmemory', '0', '1kb', { usedMemoryBytes: 1000 }],
  ['maxmemory-policy', 'noeviction', 'allkeys-lru', full],
  ['maxmemory-policy', 'volatile-lru', 'allkeys-lru', full],
  ['maxmemory-policy', 'allkeys-lru', 'noeviction', full],
  ['maxmemory-policy', 'allkeys-lru', 'volatile-ttl', full],
  ['repl-backlog-size', '10', '900', roomy],
  ['replica-ignore-maxmemory', 'yes', 'no', full],
  ['maxclients', '1000', '50', { clients: 60 }],
  ['maxmemory-clients', '0', '5%'],
  ['proto-max-bulk-len', '1073741824', '512mb'],
  ['client-query-buffer-limit', '2147483648', '1gb'],
  ['stop-writes-on-bgsave-error', 'no', 'yes', { diskFailing: true }],
  ['save', '', '900 1', { diskFailing: true }],
  ['appendonly', 'yes', 'no'],
  ['save', '900 1', ''],
  ['save', '60 1', '900 1'],
  ['appendfsync', 'always', 'everysec'],
  ['no-appendfsync-on-rewrite', 'no', 'yes'],
  ['shutdown-on-sigterm', 'default', 'nosave'],
];

for (const [name, shown, wanted, server] of costly)
  test(`${name} "${wanted}" over "${shown}" is applied only for an edit`, async () => {
    const pass = { ...server, shown, wanted };
    assert.equal(await outcome(name, { ...pass, shown: wanted }, pass), 'withheld a,b');
    const edited = await after(name, { ...pass, wanted: shown }, pass);
    assert.deepEqual([edited.applied, edited.withheld, edited.costs.length], ['a,b', '', 2]);
  });

const free: readonly Row[] = [
  ['maxmemory', '1000', '500', roomy],
  ['maxmemory', '500', '1000', full],
  ['maxmemory', '1000', '0', full],
  ['maxmemory', '1000', '500', { ...full, uncountedMemoryBytes: 900 }],
  ['maxmemory-policy', 'noeviction', 'allkeys-lru', roomy],
  ['maxmemory-policy', 'allkeys-lfu', 'allkeys-lru', full],
  ['maxclients', '1000', '50', { clients: 5 }],
  ['stop-writes-on-bgsave-error', 'no', 'yes'],
  ['save', '', '900 1'],
  ['save', '900 1', '60 1'],
  ['appendfsync', 'everysec', 'always'],
];

for (const [name, shown, wanted, server] of free)
  test(`${name} "${wanted}" is put back over "${shown}" where that costs nothing`, async () => {
    const pass = { ...server, shown, wanted };
    assert.equal(await outcome(name, { ...pass, shown: wanted }, pass), 'applied a,b');
  });

const raised: Pass = { ...full, wanted: '500', shown: '1000' };
const before: Pass = { ...raised, wanted: '1000' };
const applied: Pass = { ...raised, shown: '500' };
const lost = (): Status => ({});
const ofEarlierRelease = ({ settings = [], ...status }: Status): Status => ({
  ...status,
  settings: settings.map(({ node, name }) => ({ node, name })),
});

/** The status already names this pass's generation, as it does after passes that lacked its Secret. */
const unconnected = (status: Status, observedGeneration: number): Status => ({
  ...status,
  observedGeneration,
});

const stories: Readonly<Record<string, readonly [readonly Pass[], string]>> = {
  'a pause and a resume are no edit': [[applied, { ...raised, paused: true }, raised], 'withheld a,b'],
  'another spelling is no edit': [[applied, { ...raised, wanted: '500b' }], 'withheld a,b'],
  'the spec of a new group is no edit': [[raised], 'withheld a,b'],
  'a lost status is no edit': [[applied, { ...raised, status: lost }, raised], 'withheld a,b'],
  'an upgrade is no edit': [[applied, { ...raised, status: ofEarlierRelease }], 'withheld a,b'],
  'a setting that is added is an edit': [[{ ...raised, wanted: undefined }, raised], 'applied a,b'],
  'a setting that is added with a late Secret is an edit': [
    [{ ...raised, wanted: undefined, lacksSecret: true }, { ...raised, status: unconnected }, raised],
    'applied a,b',
  ],
  'a late Secret alone is no edit': [
    [
      { ...applied, lacksSecret: true },
      { ...raised, status: unconnected },
    ],
    'withheld a,b',
  ],
  'the spec of a new group with a late Secret is no edit': [
    [{ ...raised, status: (_, generation) => unconnected({}, generation) }, raised],
    'withheld a,b',
  ],
  'an edit is used up': [[before, raised, applied, raised], 'withheld a,b'],
  'an edit waits for the resume': [[before, { ...raised, paused: true }, raised], 'applied a,b'],
  'an edit that is taken back before the resume is none': [
    [raised, { ...raised, wanted: '400', paused: true }, { ...raised, wanted: '300', paused: true }, raised],
    'withheld a,b',
  ],
  'an edit does not override a later change by hand': [
    [before, { ...raised, paused: true }, { ...raised, shown: '2000' }],
    'withheld a,b',
  ],
  'an edit waits for a node that is down': [
    [{ ...raised, wanted: undefined }, { ...raised, b: 'down' }, { ...applied, b: 'down' }, raised],
    'applied b, withheld a',
  ],
  'an outage does not end the finding': [[raised, { ...raised, b: 'down' }], 'withheld a,b'],
  'a replica that is still empty keeps room for the data': [
    [{ ...raised, b: { usedMemoryBytes: 1 } }],
    'withheld a,b',
  ],
  'the replica of a full cache gets the limit of its primary': [
    [{ ...raised, a: { config: { maxmemory: '500', 'maxmemory-policy': 'allkeys-lru' } } }],
    'applied b',
  ],
  'the replica of a primary that is out of memory keeps its room': [
    [{ ...raised, a: { config: { maxmemory: '500', 'maxmemory-policy': 'noeviction' } } }],
    'withheld b',
  ],
};

for (const [name, [passes, expected]] of Object.entries(stories))
  test(name, async () => assert.equal(await outcome('maxmemory', ...passes), expected));

test('a server that joins gives up its persistence only if that protects no keys', async () => {
  const joining = { wanted: '', shown: '3600 1', config: { 'repl-backlog-ttl': '3600' } };
  assert.equal(await outcome('save', { ...joining, keys: 5 }), 'withheld a,b');
  assert.equal(await outcome('save', { ...joining, keys: 0 }), 'applied a,b');
  assert.equal(await outcome('save', { ...joining, keys: 5, a: { config: { save: '' } } }), 'applied b');
  assert.equal(await outcome('save', { ...joining, keys: 5, wanted: '7200 1' }), 'applied a,b');
});

test('the finding leaves the group ready for a failover', async () => {
  const { conditions = [] } = (await after('maxmemory', raised)).status;
  const ready = conditions.filter(({ type }) => type === 'Ready' || type === 'FailoverReady');
  assert.deepEqual(
    ready.map(({ status }) => status),
    ['True', 'True'],
  );
});
