import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseFailoverGroup } from '../../../crd/parse.ts';
import { groupDraft, serversDraft } from '../../../reconcilers/adopt/group-draft.ts';
import type { SurveyedHost } from '../../../reconcilers/adopt/surveyed-host.ts';

const snapshots = { save: '3600 1', appendonly: 'no' };
const nothing = { save: '', appendonly: 'no' };
const schema = new URL('file:///schema.json');

function hostWith(settings: Record<string, string>, index: number): SurveyedHost {
  const name = `node-${index}`;
  const redis = { port: 6379, unit: '', listens: [], restart: 'no', answer: 'PONG', clients: [], after: [] };
  const surveyed = { ...redis, password: undefined, info: undefined, settings };
  return {
    name,
    address: name,
    redis: surveyed,
    ports: [],
    agents: [],
    programs: [],
    units: {},
    cutOffFrom: [],
  };
}

/** The spec's `appendonly` in the drafts of `setup`, of `adopt` over SSH, and of `adopt` for URLs. */
function drafted(...nodes: Record<string, string>[]): (string | undefined)[] {
  const hosts = nodes.map(hostWith);
  return [
    groupDraft('shop', hosts, schema),
    groupDraft('shop', hosts, schema, { copiesSettings: true }),
    serversDraft('shop', hosts, schema, {
      namespace: undefined,
      paused: false,
      auth: undefined,
      tls: undefined,
    }),
  ].map((text) => {
    const parsed = parseFailoverGroup(text, 'shop.yaml');
    assert.ok(parsed.ok, text);
    return parsed.group.spec.redis.config.appendonly;
  });
}

test('a new group gets an AOF if any of its nodes keeps data on disk', () => {
  assert.deepEqual(drafted(snapshots, snapshots), ['yes', 'yes', 'yes']);
  assert.deepEqual(drafted(nothing, { save: '', appendonly: 'yes' }), ['yes', 'yes', 'yes']);
});

test('a cache without any persistence gets no AOF', () => {
  assert.deepEqual(drafted(nothing, nothing), [undefined, 'no', undefined]);
});
