import { readFile } from 'node:fs/promises';
import type { FailoverGroup } from '../../../crd/failover-group.ts';
import { readStatus } from '../../../crd/read-status.ts';
import { codeOf } from '../../ports/error-code.ts';
import type { RecordedStatus } from '../../ports/group-access.ts';
import { findStateDir, recordFileOf } from '../../stores/file/find-state.ts';
import { hashOf } from '../../stores/file/group-record.ts';
import { withFullDisk } from '../../stores/file/state-disk.ts';

/** The record of a group's file; an empty one when no controller has written any. Never rejects. */
export async function readRecordedStatus(
  file: string,
  stateDir?: string,
  group?: FailoverGroup,
): Promise<RecordedStatus> {
  const statusFile = await recordFileOf(file, stateDir, group);
  const nothing = { generation: 0, status: {} };
  let text: string;
  try {
    text = await readFile(statusFile, 'utf8');
  } catch (error) {
    const code = codeOf(error);
    return code === 'ENOENT' ? nothing : { ...nothing, problem: `${statusFile} cannot be read (${code}).` };
  }
  try {
    const record = JSON.parse(text) as { generation?: unknown; specHash?: unknown; status?: unknown };
    // The controller counts a generation only when it has read the edit.
    const isEdited = group !== undefined && hashOf(group.spec) !== record.specHash;
    const generation = (typeof record.generation === 'number' ? record.generation : 0) + Number(isEdited);
    const read = readStatus(record.status);
    if (read !== undefined)
      return { generation, status: withFullDisk(read.status, await findStateDir(file, stateDir)) };
  } catch {
    // Reported below, like a file without a status.
  }
  return { ...nothing, problem: `${statusFile} cannot be understood. Another version may have written it.` };
}
