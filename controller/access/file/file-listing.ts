import { resolve } from 'node:path';
import type { GroupChoice, Listing } from '../../ports/group-access.ts';
import { fileAdvice } from '../../render/controller-advice.ts';
import { withFreezeCheck } from '../frozen-controller.ts';
import { isLookedAfter, isUnresponsive } from './controller-probe.ts';
import { optionsHere, readDocuments } from './group-document.ts';
import { readRecordedStatus } from './recorded-status.ts';

export async function listFiles(choice: GroupChoice): Promise<Listing> {
  const path = resolve(choice.file);
  const { documents } = await readDocuments(path);
  const options = await Promise.all(
    documents.map(({ file, parsed }) =>
      optionsHere(file, parsed.ok ? parsed.group.metadata.name : undefined),
    ),
  );
  return {
    location: path,
    whenEmpty: `${path} has no YAML file with a group.`,
    documents: documents.map(({ file, parsed }, at) =>
      withFreezeCheck({
        location: file,
        parsed,
        commandOptions: options[at],
        controllerAdvice: fileAdvice(path),
        record: () => readRecordedStatus(file, choice.stateDir),
        isControllerRunning: () => isLookedAfter(file),
        isUnresponsive: () => isUnresponsive(file),
      }),
    ),
  };
}
