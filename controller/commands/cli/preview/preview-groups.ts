import { realpath } from 'node:fs/promises';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import { withMembers } from '../../../../reconcilers/facts/members.ts';
import { emptyMemory } from '../../../../reconcilers/facts/memory.ts';
import type { Situation } from '../../../../reconcilers/facts/situation.ts';
import { agreedWall } from '../../../../reconcilers/facts/time/wall-clock.ts';
import {
  changedFields,
  type FieldChange,
  withAnnotationsOf,
} from '../../../../reconcilers/preview/changed-fields.ts';
import type { Disruption } from '../../../../reconcilers/preview/disruptions.ts';
import { type Preview, preview } from '../../../../reconcilers/preview/preview.ts';
import { overridesOf } from '../../../loop/pass/overrides.ts';
import type { GroupAccess, GroupChoice, ListedDocument, OpenListing } from '../../../ports/group-access.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { whileOpen } from '../../../ports/while-open.ts';
import { usingListing } from '../../access/open-group.ts';
import {
  asIfStored,
  checkStorable,
  isInFiles,
  type ProposedGroup,
  readProposed,
} from '../../access/proposed-group.ts';
import { firstSharingRedis } from '../../access/shared-servers.ts';
import { knowsLessThanController, reliableProbe } from '../../operations/probe.ts';

export interface GroupPreview extends Preview {
  readonly group: string;
  readonly change: 'unchanged' | 'changed' | 'new' | 'renamed' | 'absent';
  readonly fields: readonly FieldChange[];
}

/** Called before each group is compared. `at` counts from 0. */
export type OnGroup = (group: string, at: number, total: number) => void;

const noChanges = { fields: [], disruptions: [], notes: [] };
const nameOf = ({ group }: { readonly group: FailoverGroup }): string => group.metadata.name;

/** Compares the groups at `path` with those of the chosen store, by name. Throws UnderstudyError. */
export async function previewGroups(
  path: string,
  choice: GroupChoice,
  onGroup?: OnGroup,
): Promise<GroupPreview[]> {
  const { isFolder, groups } = await readProposed(path, choice);
  const chosen = groups.filter((one) => nameOf(one) === (choice.group ?? nameOf(one)));
  if (chosen.length === 0)
    throw new UnderstudyError(
      'GroupInvalid',
      `${path} has no group ${choice.group}, only ${groups.map(nameOf).join(', ')}.`,
    );
  return usingListing({ ...choice, group: undefined }, async (listing) => {
    if (isInFiles(choice)) await checkNotInForce(groups, listing.documents);
    const proposedNames = new Set(groups.map(nameOf));
    const stored = listing.documents.flatMap(({ parsed, record }) =>
      parsed.ok ? [{ group: parsed.group, record }] : [],
    );
    const absent = stored.filter((one) => !proposedNames.has(nameOf(one)));
    const comparison: Comparison = {
      choice,
      listing,
      storedNames: new Set(stored.map(nameOf)),
      hasInvalid: stored.length < listing.documents.length,
      proposedNames,
      rivalOf: firstSharingRedis([...absent, ...groups].map(({ group }) => group)),
    };
    const previews: GroupPreview[] = [];
    for (const [at, proposed] of chosen.entries()) {
      onGroup?.(nameOf(proposed), at, chosen.length);
      previews.push(await previewGroup(comparison, proposed));
    }
    if (isFolder && choice.group === undefined)
      for (const one of absent)
        previews.push(
          previewAbsent(nameOf(one), isInFiles(choice) && (await one.record()).status.source === undefined),
        );
    return previews;
  });
}

interface Comparison {
  readonly choice: GroupChoice;
  readonly listing: OpenListing;
  readonly storedNames: ReadonlySet<string>;
  readonly hasInvalid: boolean;
  readonly proposedNames: ReadonlySet<string>;
  /** Finds a group that would share a Redis with this one: one that is no longer proposed, or else a proposed one. */
  readonly rivalOf: (group: FailoverGroup) => FailoverGroup | undefined;
}

async function previewGroup(comparison: Comparison, proposed: ProposedGroup): Promise<GroupPreview> {
  const { choice, listing, storedNames, hasInvalid, proposedNames, rivalOf } = comparison;
  const rival = rivalOf(proposed.group);
  // An invalid document may be this group's, so it must not pass for a new one.
  const result =
    storedNames.has(nameOf(proposed)) || hasInvalid
      ? await whileOpen(await listing.open(nameOf(proposed)), (access) =>
          previewEdit(choice, access, proposed),
        )
      : previewNew(proposed, rival && !proposedNames.has(rival.metadata.name) ? rival : undefined);
  const obstacles = [
    ...(rival === undefined ? [] : [sharedRedis(rival.metadata.name)]),
    ...(await rejections(choice, proposed)),
  ];
  return { ...result, disruptions: [...result.disruptions, ...obstacles] };
}

/** Throws UnderstudyError if a proposed file is the one in force: compared with itself, it would pass every check. */
async function checkNotInForce(
  groups: readonly ProposedGroup[],
  documents: readonly ListedDocument[],
): Promise<void> {
  const inForce = new Set(
    await Promise.all(documents.map(({ location }) => realpath(location).catch(() => location))),
  );
  for (const { file } of groups)
    if (inForce.has(await realpath(file)))
      throw new UnderstudyError(
        'BadUsage',
        `${file} would be compared with itself. Preview a copy, and name the running group with --file, --database-from or --namespace.`,
      );
}

function previewNew(proposed: ProposedGroup, previous: FailoverGroup | undefined): GroupPreview {
  const group = nameOf(proposed);
  if (previous !== undefined)
    return {
      ...noChanges,
      group,
      change: 'renamed',
      fields: changedFields(withAnnotationsOf(proposed.group, previous), proposed.group),
    };
  const message =
    'The controller would take over nodes that were not probed. It may change their roles, and stops their programs on every standby.';
  return { ...noChanges, group, change: 'new', disruptions: [{ kind: 'group', when: 'now', message }] };
}

function sharedRedis(other: string): Disruption {
  const message = `It shares a Redis with the group ${other}, and only one group can manage a server. To rename a group, remove it first; its holds and drains do not carry over.`;
  return { kind: 'group', when: 'now', message };
}

async function rejections(choice: GroupChoice, proposed: ProposedGroup): Promise<Disruption[]> {
  try {
    await checkStorable(choice, proposed);
    return [];
  } catch (error) {
    if (!(error instanceof UnderstudyError)) throw error;
    return [{ kind: 'rejected', when: 'now', message: `It would be rejected: ${error.message}` }];
  }
}

function previewAbsent(group: string, isRemoved: boolean): GroupPreview {
  const result = { ...noChanges, group, change: 'absent' as const };
  if (!isRemoved)
    return { ...result, notes: ['The folder has no file for it. It stays until it is deleted or pruned.'] };
  const message = 'The folder has no file for it, so its Redis and programs would be left unmanaged.';
  return { ...result, disruptions: [{ kind: 'group', when: 'now', message }] };
}

async function previewEdit(
  choice: GroupChoice,
  access: GroupAccess,
  proposed: ProposedGroup,
): Promise<GroupPreview> {
  const next = await asIfStored(choice, access, proposed);
  const [group, fields] = [nameOf(proposed), changedFields(access.group, next)];
  const kept = changedFields(proposed.group, withAnnotationsOf(proposed.group, next)).map(
    ({ field, to }) =>
      `${field} would be ${JSON.stringify(to) ?? 'unset'}, because a command has changed it.`,
  );
  if (fields.length === 0) return { ...noChanges, group, change: 'unchanged', notes: kept };
  const { situation, notes } = await fromProbe(access).catch((error: unknown) => {
    if (error instanceof UnderstudyError) return fromStatus(access, error.message);
    throw error;
  });
  const result = preview(situation, {
    spec: next.spec,
    overrides: overridesOf(next.metadata.annotations ?? {}),
  });
  return { ...result, group, change: 'changed', fields, notes: [...notes, ...kept, ...result.notes] };
}

/** The group's current state, from a probe or else from status. `notes` says why it may be incomplete. */
interface Baseline {
  readonly situation: Situation;
  readonly notes: readonly string[];
}

async function fromProbe(access: GroupAccess): Promise<Baseline> {
  // Probe only if a controller runs the group. Otherwise its file may be as unreviewed as the proposed one.
  if (!(await access.isControllerRunning())) return fromStatus(access, `${access.controllerAdvice.absent}.`);
  const view = await reliableProbe(access);
  const { situation, recordProblem } = view;
  if (recordProblem !== undefined || situation.status.currentPrimary === undefined)
    return fromStatus(access, 'The planner needs a current record.');
  if (
    knowsLessThanController(view) ||
    situation.observation.nodes.every(({ redis }) => redis.state !== 'answers')
  )
    return fromStatus(access, 'This machine cannot reach all nodes.');
  return { situation, notes: [] };
}

async function fromStatus(access: GroupAccess, why: string): Promise<Baseline> {
  const { spec, metadata } = access.group;
  const { status, generation, problem } = await access.record();
  const assumed =
    status.currentPrimary === undefined
      ? `No primary is recorded, so ${spec.primary} is assumed.`
      : undefined;
  return {
    notes: [why, problem, assumed].filter((note) => note !== undefined),
    situation: {
      ...withMembers({
        spec,
        status: { currentPrimary: spec.primary, lastRequestedPrimary: spec.primary, ...status },
      }),
      generation,
      overrides: overridesOf(metadata.annotations ?? {}),
      observation: { nodes: [] },
      memory: emptyMemory,
      now: Date.now(),
      wall: agreedWall,
      ...(access.commandOptions && { commandOptions: access.commandOptions }),
    },
  };
}
