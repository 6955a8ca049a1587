import { resolve } from 'node:path';
import type { GroupChoice, Listing } from '../../ports/group-access.ts';
import { fileAdvice } from '../../render/controller-advice.ts';
import { optionsForFile } from '../../stores/file/options-for-file.ts';
import { withFreezeCheck } from '../frozen-controller.ts';
import { isLookedAfter, isUnresponsive } from './controller-probe.ts';
import { readDocuments } from './group-document.ts';
import { readRecordedStatus } from './recorded-status.ts';

export async function listFiles(choice: GroupChoice): Promise<Listing> {
  const path = resolve(choice.file);
  const { documents } = await readDocuments(path);
  return {
    location: path,
    whenEmpty: `${path} has no YAML file with a group.`,
    documents: documents.map(({ file, parsed }) =>
      withFreezeCheck({
        location: file,
        parsed,
        commandOptions: optionsForFile(file),
        controllerAdvice: fileAdvice(path),
        record: () => readRecordedStatus(file, choice.stateDir),
        isControllerRunning: () => isLookedAfter(file),
        isUnresponsive: () => isUnresponsive(file),
      }),
    ),
  };
}
