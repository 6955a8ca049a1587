import { resolve } from 'node:path';
import type { FailoverGroup } from '../../../crd/failover-group.ts';
import { keptEdits } from '../../../crd/git-source.ts';
import { valueAt } from '../../../crd/partial-check.ts';
import { readYaml } from '../../../crd/yaml/yaml-source.ts';
import { withRequestedPause } from '../../../reconcilers/facts/requested-pause.ts';
import { GroupNames } from '../../adapters/stores/file/group-names.ts';
import { groupFilesIn, isLink, readGroupText } from '../../adapters/stores/file/group-text.ts';
import { groupsPath } from '../../adapters/stores/kubernetes/group-object.ts';
import { validGroup } from '../../adapters/stores/postgres/stored-groups.ts';
import { refuseLocalHosts } from '../../loop/connect/no-local-hosts.ts';
import { codeOf } from '../../ports/error-code.ts';
import type { GroupAccess, GroupChoice } from '../../ports/group-access.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { lastApplied } from './cluster/gitops-tools.ts';
import { databaseOf } from './database/choose-database.ts';

/** A group file that was given to `preview`. It may be unreviewed, so its hosts and secrets must not be used. */
export interface ProposedGroup {
  readonly file: string;
  readonly group: FailoverGroup;
  readonly text: string;
}

const invalid = (message: string): UnderstudyError => new UnderstudyError('GroupInvalid', message);

/** Reads the proposed groups in a file or folder. Throws UnderstudyError. */
export async function readProposed(
  givenPath: string,
  choice: GroupChoice,
): Promise<{ isFolder: boolean; groups: ProposedGroup[] }> {
  const path = resolve(givenPath);
  const files = (await isLink(path)) ? undefined : await groupFilesIn(path).catch(() => undefined);
  const groups: ProposedGroup[] = [];
  const names = new GroupNames();
  for (const file of files ?? [path]) {
    if (files !== undefined && choice.namespace !== undefined && (await isOtherManifest(file))) continue;
    const proposed = await readOne(file, choice);
    names.add(file, proposed.group);
    groups.push(proposed);
  }
  if (groups.length === 0) throw invalid(`${path} has no YAML file with a group.`);
  return { isFolder: files !== undefined, groups };
}

/** True for a manifest of another kind: a folder for a cluster also holds Services, Secrets and the like. */
const isOtherManifest = async (file: string): Promise<boolean> =>
  !(await isLink(file)) &&
  readGroupText(file).then(
    (text) => !/FailoverGroup|understudy\.dev\/v/.test(text),
    () => false,
  );

async function readOne(file: string, { warn }: GroupChoice): Promise<ProposedGroup> {
  // A symlink could point to a secret, which a parse error would quote.
  if (await isLink(file))
    throw invalid(`${file} is a link, which a preview does not follow. Name its target.`);
  const text = await readGroupText(file).catch((cause: unknown) => {
    throw invalid(`${file} cannot be read (${codeOf(cause)}).`);
  });
  return { file, text, group: validGroup(text, file, warn) };
}

export const isInFiles = (choice: GroupChoice): boolean =>
  (choice.namespace ?? databaseOf(choice)) === undefined;

/** Throws UnderstudyError if the chosen store would not take the group. */
export async function checkStorable(choice: GroupChoice, { file, group }: ProposedGroup): Promise<void> {
  const { namespace = choice.namespace } = group.metadata;
  if (choice.namespace !== undefined && namespace !== choice.namespace)
    throw invalid(`${file} is for the namespace ${namespace}, but --namespace is ${choice.namespace}.`);
  if (choice.namespace !== undefined) refuseLocalHosts(group);
  if (databaseOf(choice) !== undefined)
    (await import('./database/document-checks.ts')).checkPortable(group, file);
}

/** The proposed group as if stored, with the requests and CLI edits that would survive. Throws UnderstudyError. */
export const asIfStored = (
  choice: GroupChoice,
  access: GroupAccess,
  proposed: ProposedGroup,
): Promise<FailoverGroup> => withSurvivingRequests(choice, access, proposed).then(withRequestedPause);

async function withSurvivingRequests(
  choice: GroupChoice,
  access: GroupAccess,
  proposed: ProposedGroup,
): Promise<FailoverGroup> {
  if (access.withRequests === undefined) {
    const reading = readYaml(proposed.text);
    const written = reading.ok ? reading.value : undefined;
    return asIfApplied(await fetchManagedFields(choice, access.group), { group: proposed.group, written });
  }
  const hasEdits = Object.keys(keptEdits(access.group, proposed.group)).length > 0;
  const keepsEdits = hasEdits && (await access.record()).status.source !== undefined;
  return access.withRequests(keepsEdits ? withKeptEdits(access.group, proposed.group) : proposed.group);
}

export const withKeptEdits = (live: FailoverGroup, group: FailoverGroup): FailoverGroup => ({
  ...group,
  spec: { ...group.spec, ...keptEdits(live, group) },
});

async function fetchManagedFields(choice: GroupChoice, group: FailoverGroup): Promise<FailoverGroup> {
  const { apiFor } = await import('./cluster/cluster-access.ts');
  const path = `${groupsPath(choice.namespace)}/${group.metadata.name}`;
  const { metadata } = await apiFor(choice)
    .call<FailoverGroup>({ method: 'GET', path })
    .catch((cause: Error) => {
      throw new UnderstudyError('StoreUnavailable', `${cause.message}.`, { cause });
    });
  return { ...group, metadata };
}

/**
 * The group once Kubernetes applies it. An omitted annotation or `paused` stays, unless a manifest had set it.
 * `written` is the document without defaults.
 */
export function asIfApplied(
  live: FailoverGroup,
  { group, written }: { readonly group: FailoverGroup; readonly written: unknown },
): FailoverGroup {
  const { annotations = {}, managedFields = [] } = live.metadata;
  const lastManifest = lastApplied(annotations);
  const applyEntries = managedFields.filter(
    (entry) => valueAt(entry, 'operation') === 'Apply' || /^helm/.test(String(valueAt(entry, 'manager'))),
  );
  const isUnmanaged = (...path: string[]): boolean =>
    [written, lastManifest].every((manifest) => valueAt(manifest, ...path) === undefined) &&
    applyEntries.every((entry) => valueAt(entry, 'fieldsV1', ...path.map((key) => `f:${key}`)) === undefined);
  const kept = Object.entries(annotations).filter(([name]) => isUnmanaged('metadata', 'annotations', name));
  return {
    ...group,
    metadata: {
      ...group.metadata,
      annotations: { ...Object.fromEntries(kept), ...group.metadata.annotations },
    },
    spec: { ...group.spec, paused: (isUnmanaged('spec', 'paused') ? live : group).spec.paused },
  };
}
