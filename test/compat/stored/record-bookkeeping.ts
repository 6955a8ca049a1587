import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Internal } from '../../../crd/status/internal-status.ts';
import { importFrom } from '../../docs/reference/extract/source-tree.ts';
import { releaseFile } from '../releases.ts';

const [runId, replicationId] = ['1'.repeat(40), '2'.repeat(40)];

/** The parts of `status.internal` that only rare faults bring about, with every optional field. */
const rare = {
  absentPods: [{ node: 'b', replicationId, offset: 14 }],
  faults: [
    { node: 'b', reason: 'PodLost', machine: 'worker-2', until: '2027-01-01T00:00:00.000Z' },
    { node: 'b', reason: 'PreserveImpossible', offer: { keys: 2, primaryKeys: 1 } },
  ],
  leftFaults: [{ node: 'b', unit: 'bot.service', time: '2027-01-01T00:00:00.000Z', isShown: true }],
  nameOwners: [{ name: 'mymaster', owner: 'shop/redis' }],
  cleanStop: { node: 'a', replicationId, runId, offset: 14, isComplete: true },
  reminders: {
    sinks: [{ name: 'ntfy', time: '2027-01-01T00:00:00.000Z' }],
    findings: [{ id: 'NoPersistence/a', since: '2027-01-01T00:00:00.000Z' }],
  },
  snapshotQuestion: { primary: 'a', runId, nodes: ['b'], epoch: 2, fromEpoch: 1 },
  refusedSetting: 'ERR CONFIG SET failed',
  sidelined: [{ node: 'b', keeps: replicationId }],
  onlyCopy: { node: 'a', runId, replicationId, backup: 'later', before: 'earlier', directory: '/backups' },
  temporarySettings: [{ node: 'a', name: 'repl-diskless-sync-delay', earlier: '5', value: '0' }],
  vacated: ['b'],
  primaryRun: { node: 'a', bootId: 'boot-1', since: '2027-01-01T00:00:00.000Z', runId, refusedFrom: 12.5 },
  incident: { atLeast: true, faults: [{ id: 'protection/b', title: 'The standby is down' }] },
  replicationAddresses: [
    {
      replica: 'b',
      primary: 'a',
      inSpec: { host: 'a', port: 6379 },
      addresses: [{ host: '10.0.0.1', port: 6379 }],
    },
  ],
  isSpecPending: true,
  damagedAofs: [{ node: 'b', runId, rewrites: 3 }],
} satisfies Internal;

/** Adds those to the status at rest. The release checks them with its schema, and writes the file. */
export async function recordBookkeeping(root: string, release: string): Promise<void> {
  const { internalSchema } = await importFrom<typeof import('../../../crd/status/internal-status.ts')>(
    root,
    'crd/status/internal-status.ts',
  );
  const { writeStatusFile } = await importFrom<
    typeof import('../../../controller/adapters/stores/file/status-file.ts')
  >(root, 'controller/adapters/stores/file/status-file.ts');
  const atRest = JSON.parse(await readFile(releaseFile(release, 'at-rest', 'group.status.json'), 'utf8'));
  const known = Object.entries(rare).filter(([part]) => part in internalSchema.shape);
  const internal = internalSchema.parse({ ...Object.fromEntries(known), ...atRest.status.internal });
  const lacking = Object.keys(internalSchema.shape).filter((part) => !(part in internal));
  if (lacking.length > 0) throw new Error(`Add ${lacking.join(', ')} to ${import.meta.filename}.`);

  // The writer keeps a spare beside its file.
  const folder = await mkdtemp(join(tmpdir(), 'understudy-bookkeeping-'));
  const file = join(folder, 'group.status.json');
  await writeStatusFile(file, { ...atRest, status: { ...atRest.status, internal } });
  await mkdir(releaseFile(release, 'bookkeeping'), { recursive: true });
  await writeFile(releaseFile(release, 'bookkeeping', 'group.status.json'), await readFile(file));
  await rm(folder, { recursive: true });
}
