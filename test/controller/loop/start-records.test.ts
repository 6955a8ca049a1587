import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StartRecorder } from '../../../controller/hosts/ssh/start-recorder.ts';
import { updateStartRecords } from '../../../controller/loop/start-records.ts';
import type { GroupNode } from '../../../controller/ports/group-nodes.ts';
import type { StartRecord } from '../../../controller/ports/host.ts';
import type { Situation } from '../../../reconcilers/facts/situation.ts';

const b = { host: 'b', port: 6379 };
const primary = { role: 'primary', config: { 'min-replicas-to-write': '1000' } };
const replica = { role: 'replica', of: b, config: {} };
const asPrimary = {
  user: 'understudy-replica-a',
  isWriteFenced: true,
  hasPassword: false,
  peers: [{ name: 'b', ...b }],
};

/** What the host of a is asked to store. */
function recorded(view: object, status: object): unknown[] {
  const records: unknown[] = [];
  const node = { host: { recordStart: async (record: unknown) => void records.push(record) } };
  const redis = { state: 'answers', guard: { isOn: true }, ...view };
  const spec = { redis: {}, nodes: ['a', 'b'].map((name) => ({ name, redis: { host: name, port: 6379 } })) };
  const situation = { spec, status, observation: { nodes: [{ name: 'a', redis }] } };
  updateStartRecords(new Map([['a', node as unknown as GroupNode]]), situation as unknown as Situation);
  return records;
}

test('a host gets the role, the write fence and the peers of its guarded Redis', () => {
  assert.deepEqual(recorded(primary, { currentPrimary: 'a' }), [asPrimary]);
  assert.deepEqual(recorded(replica, { currentPrimary: 'b' }), [
    { ...asPrimary, replicaOf: b, isWriteFenced: false },
  ]);
  assert.deepEqual(recorded({ ...primary, guard: { isOn: false } }, { currentPrimary: 'a' }), [undefined]);
});

test('no role is recorded that status contradicts, and none during a change of primary', () => {
  assert.deepEqual(recorded(primary, { currentPrimary: 'b' }), []);
  assert.deepEqual(recorded(replica, { currentPrimary: 'a' }), []);
  assert.deepEqual(recorded(primary, { currentPrimary: 'a', transition: {} }), []);
});

test('a record goes over SSH once for its credentials, and then only if the host reports another', async () => {
  const sent: string[] = [];
  const recorder = new StartRecorder({ redisPort: 6379 }, async (words) => {
    sent.push(words.join(' '));
    return { kind: 'done', value: [] };
  });
  const line = 'understudy-replica-a - 1 6379 b=b:6379';
  const sends = async (reported: string | undefined, record: StartRecord | undefined): Promise<string[]> => {
    recorder.noteReported(reported);
    await Promise.all([recorder.record(record, 7), recorder.record(record, 7)]);
    return sent.splice(0);
  };
  assert.deepEqual(await sends(undefined, asPrimary), [], 'the host has no start hook');
  assert.deepEqual(await sends(line, asPrimary), [`7 ${line}`]);
  assert.deepEqual(await sends(line, asPrimary), []);
  assert.deepEqual(await sends('none', asPrimary), [`7 ${line}`]);
  assert.deepEqual(await sends(line, undefined), ['7']);
  assert.deepEqual(await sends('none', undefined), []);
});
