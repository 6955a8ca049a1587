import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { Member } from '../../../../controller/adapters/stores/postgres/roster.ts';
import {
  PeerFindings,
  secretMismatch,
  secretReport,
} from '../../../../controller/commands/daemon/database/peer-findings.ts';
import type { StoredGroup } from '../../../../controller/ports/store.ts';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const both = { redis: ['a', 'b'], hosts: ['a', 'b'] };
const only = (node: string) => ({ redis: [node], hosts: [node] });
const leader: Member = { identity: 'b_1', node: 'b', reach: both };
const follower: Member = { identity: 'a_1', node: 'a', reach: both };

interface Case {
  readonly own?: Partial<Member>;
  readonly peer?: Partial<Member> | 'silent';
  readonly spec?: object;
  readonly status?: object;
  readonly seconds?: number;
}

/** The findings after a term has lasted this long. */
function after({ own, peer, spec, status = {}, seconds = 20 }: Case): string[] {
  const stored = {
    group: { spec: { nodes: [{ name: 'a' }, { name: 'b' }], ...spec } },
    status,
  } as StoredGroup;
  const findings = new PeerFindings();
  const at = (now: number) =>
    findings.of(stored, {
      own: { ...leader, ...own },
      peers: peer === 'silent' ? [] : [{ ...follower, ...peer, heardAt: now }],
      now,
    });
  at(0);
  return at(seconds * 1_000).map(
    ({ severity = 'warning', reason, subject }) => `${severity} ${reason} ${subject}`,
  );
}

const missing = { reason: 'PeerControllerMissing', subject: 'a', severity: 'critical' };
const cases: readonly (readonly [string, Case, readonly string[]])[] = [
  [
    'a peer that lacks a secret is critical',
    { peer: { unreadable: ['spec.notify[0].ntfy.urlFrom'] } },
    ['critical PeerControllerImpaired a'],
  ],
  [
    'a peer that could not use a fence is a warning',
    { peer: { fenceProblem: 'fence_pve is not installed.' } },
    ['warning PeerControllerImpaired a'],
  ],
  ['two working controllers have no finding', {}, []],
  [
    'a silent peer on a node that is up is critical',
    { peer: 'silent' },
    ['critical PeerControllerMissing a'],
  ],
  ['a peer may be silent for a restart', { peer: 'silent', seconds: 10 }, []],
  [
    'a new term keeps the recorded finding until it knows better',
    { peer: 'silent', seconds: 1, status: { findings: [missing] } },
    ['critical PeerControllerMissing a'],
  ],
  ['a peer that is back clears it at once', { seconds: 1, status: { findings: [missing] } }, []],
  [
    'a peer whose node is down adds nothing to the findings about that node',
    { peer: 'silent', own: { reach: only('b') } },
    [],
  ],
  [
    'a peer that cannot log in to a host is critical',
    { peer: { reach: { ...both, hosts: ['a'] } } },
    ['critical PeerControllerImpaired a'],
  ],
  [
    'a lone controller on a third machine is only a warning',
    { peer: 'silent', own: { node: undefined } },
    ['warning PeerControllerMissing a'],
  ],
  [
    "a database on the follower's node is reported by the leader",
    { peer: { hasDatabase: true } },
    ['warning DatabaseOnNode a'],
  ],
  [
    'a backup directory is on whichever machine leads',
    { spec: { backup: { to: { directory: '/b' } } } },
    ['warning BackupsOnLeader spec.backup.to.directory'],
  ],
];

for (const [name, given, expected] of cases) test(name, () => assert.deepEqual(after(given), expected));

const usual = { key: 'private key', password: 'hunter2', hook: 'https://example.org' };

/** The report of a machine with these files. */
async function reportOf(
  t: TestContext,
  files: Readonly<Record<string, string>>,
  nodes: readonly object[] = [],
) {
  const folder = temporaryFolder(t);
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);
  const from = (name: string) => ({ file: join(folder, name) });
  const spec = {
    nodes,
    ssh: { privateKeyFrom: from('key') },
    redis: { auth: { passwordFrom: from('password') } },
    notify: [{ webhook: { urlFrom: from('hook') } }],
  };
  return secretReport({ spec } as unknown as FailoverGroup);
}

const { hook: _, ...withoutHook } = usual;
for (const [what, files, expected] of [
  ['the same secrets is fit', { ...usual, password: 'hunter2\n' }, /^undefined$/],
  ['another Redis password is reported', { ...usual, password: 'hunter3' }, /another password/],
  ["a sink's secret missing is reported", withoutHook, /cannot read spec\.notify\[0\]\.webhook\.urlFrom/],
  ['an SSH key of its own raises no false alarm', { ...usual, key: 'another key' }, /^undefined$/],
] as const)
  test(`a peer with ${what}`, async (t) => {
    const peer = await reportOf(t, files);
    assert.match(String(secretMismatch(await reportOf(t, usual), peer)), expected);
    assert.doesNotMatch(JSON.stringify(peer), /hunter/);
  });

test('a peer without the fence agent and its secret says so, and may still lead', async (t) => {
  const agent = { name: 'fence_absent', parametersFrom: { password: { file: '/nonexistent' } } };
  const peer = await reportOf(t, usual, [{ fence: { agent } }]);
  assert.match(String(peer.fenceProblem), /^fence_absent is not installed/);
  assert.equal(secretMismatch(await reportOf(t, usual), peer), undefined);
});
