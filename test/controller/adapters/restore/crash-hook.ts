/** Loaded into a controller by crash-moment.ts. Each step ends with a write of status, so that is where the crash waits. */
import { writeSync } from 'node:fs';
import { FileStore } from '../../../../controller/adapters/stores/file/file-store.ts';
import type { Status } from '../../../../crd/status.ts';
import { refused } from '../../../../reconcilers/action.ts';
import { isCommitted } from '../../../../reconcilers/facts/replication/restoring.ts';
import { killAndWait } from '../../../support/kill.ts';
import type { Crash } from './crash-moment.ts';

const { after, isRecorded, victims, line }: Crash & { readonly line: string } = JSON.parse(
  process.env.RESTORE_CRASH ?? '',
);

function stepOf(status: Status): Crash['after'] | undefined {
  const open = status.restores?.open;
  return open !== undefined && isCommitted(status, open) ? 'Resync' : open?.step;
}

const { writeStatus } = FileStore.prototype;

FileStore.prototype.writeStatus = async function (this: FileStore, key, status, version) {
  const write = () => writeStatus.call(this, key, status, version);
  const hasFailed = (status.restores?.open ?? status.restores?.last)?.failure !== undefined;
  if (stepOf(this.get(key)?.status ?? {}) !== after || stepOf(status) === after || hasFailed) return write();
  const outcome = isRecorded ? await write() : refused('Conflict', 'The test has held this record back.');
  if (isRecorded && outcome.kind !== 'done') return outcome;
  FileStore.prototype.writeStatus = writeStatus;
  if (victims !== 'itself') await Promise.all(victims.map(killAndWait));
  writeSync(2, `${line}\n`);
  if (victims === 'itself') await killAndWait(process.pid);
  return outcome;
};
