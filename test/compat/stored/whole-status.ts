import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { readStatusFile, writeStatusFile } from '../../../controller/adapters/stores/file/status-file.ts';
import { type Status, statusSchema } from '../../../crd/status.ts';
import type { Deployment } from '../deployment.ts';
import { lostLeaves } from '../json-leaves.ts';

/** Checks that a status file in the group's folder can be read and written without losing a field. */
export async function assertStatusOpensWhole(
  group: Pick<Deployment, 'path'>,
  name = 'group.status.json',
): Promise<void> {
  const statusIn = async (file: string): Promise<unknown> =>
    JSON.parse(await readFile(group.path(file), 'utf8')).status;
  const { record, problem } = await readStatusFile(group.path(name));
  assert.equal(problem, undefined);
  // The reader passes unknown fields through; the strict schema shows that each is still understood.
  statusSchema.parse(record.status);
  await writeStatusFile(group.path('copy.json'), record);
  assert.deepEqual(lostLeaves(await statusIn(name), await statusIn('copy.json')), []);
}

/** Checks that the commands print every stored field. `status` leaves the events to `events`. */
export async function assertStatusIsPrinted(
  group: Deployment,
  { events, ...rest }: Status,
  ...options: readonly string[]
): Promise<void> {
  assert.deepEqual(lostLeaves(rest, (await group.run('status', ...options)).document.status), []);
  if (events !== undefined) assert.deepEqual((await group.run('events', ...options)).document.events, events);
}
