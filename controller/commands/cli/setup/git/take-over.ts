import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { commitText, keptEdits } from '../../../../../crd/git-source.ts';
import { validGroup } from '../../../../adapters/stores/postgres/stored-groups.ts';
import { hasSameRedis } from '../../../../loop/pass/retire.ts';
import { terminalText } from '../../../../ports/terminal-text.ts';
import { UnderstudyError } from '../../../../ports/understudy-error.ts';
import { checkServersFree } from '../../../access/database/document-checks.ts';
import { editedSpec } from '../../../access/file/edit-group-file.ts';
import type { CommittedGroup } from '../../../git/commit-groups.ts';
import { previewGroups } from '../../preview/preview-groups.ts';
import type { AdminLogin, Session } from '../admin-logins.ts';
import type { Listed } from '../changes.ts';
import type { DraftedGroup } from '../new-group.ts';
import { choiceOf, type ServiceGroup, serviceGroups } from '../service-group.ts';
import type { FetchedCommit } from './trial-fetch.ts';

/** The group that is being set up, and the logins on its nodes in the order of the spec. */
export interface SetupTarget {
  readonly found: DraftedGroup;
  readonly logins: readonly AdminLogin[];
}

/**
 * Replaces the draft of a new group with the repository's version, if it has one. The group is paused like any draft.
 */
export function withCommittedDraft({ found, logins }: SetupTarget, { groups }: FetchedCommit): SetupTarget {
  const { metadata, spec } = found.group;
  const committed =
    groups.find(({ group }) => hasSameRedis(group, found.group)) ??
    groups.find(({ group }) => group.metadata.name === metadata.name);
  if (found.draft === undefined || committed === undefined) return { found, logins };
  const { group, origin, text } = committed;
  if (group.metadata.name !== metadata.name)
    throw new UnderstudyError(
      'BadUsage',
      `${origin.file} in the repository has these hosts under another name. Nothing was changed. Add --name ${group.metadata.name}.`,
    );
  const orderedLogins = group.spec.nodes.flatMap(
    ({ ssh }) =>
      logins.find(
        ({ host, port }, at) => ssh?.port === port && [host, spec.nodes[at]?.ssh?.host].includes(ssh.host),
      ) ?? [],
  );
  if (orderedLogins.length !== group.spec.nodes.length || orderedLogins.length !== logins.length)
    throw new UnderstudyError(
      'BadUsage',
      `${origin.file} in the repository has a group ${metadata.name} on other hosts. Nothing was changed. Name the hosts as its ssh.host fields do, or choose another --name.`,
    );
  const draft = editedSpec(text, group.spec, { paused: true });
  return { found: { ...found, draft, group: validGroup(draft, origin.file) }, logins: orderedLogins };
}

/** Lists what the fetched commit would change in each of its groups, since the service applies all of them. */
export async function commitEffects(
  session: Session,
  found: DraftedGroup,
  { head, groups }: FetchedCommit,
): Promise<Listed[]> {
  const stored = await serviceGroups(session.flags);
  checkServersFree(
    stored.map(({ group }) => group),
    groups.map(({ group }) => group),
  );
  const listed: Listed[] = [];
  for (const committed of groups) {
    const { name } = committed.group.metadata;
    const live = stored.find(({ group }) => group.metadata.name === name);
    const newGroupEffect = name !== found.group.metadata.name && {
      details: ['This group is new here. The controller may change the roles of its nodes.'],
      isDisruptive: true,
    };
    listed.push({
      on: 'every node',
      summary: `Take ${name} from ${committed.origin.file} of commit ${commitText(head)}`,
      ...(live === undefined ? newGroupEffect : await consequences(session, live, committed)),
    });
  }
  return listed;
}

async function consequences(
  { temporaryFolder }: Session,
  live: ServiceGroup,
  { text, group }: CommittedGroup,
): Promise<Pick<Listed, 'details' | 'isDisruptive'>> {
  const file = join(temporaryFolder, 'committed.yaml');
  await writeFile(file, editedSpec(text, group.spec, keptEdits(live.group, group)));
  const previews = await previewGroups(file, choiceOf(live));
  const fields = previews
    .flatMap((one) => one.fields.map(({ field }) => field))
    .filter((field) => field.startsWith('spec.'));
  const disruptions = previews.flatMap((one) => one.disruptions.map(({ message }) => message));
  const concernsNodes = fields.some((field) => /^spec\.(nodes|units|address|ssh)\b/.test(field));
  const details = [
    ...fields.map((field) => `changes ${field}`),
    ...disruptions,
    ...(concernsNodes ? ['The changes to the nodes are listed once the commit is in force.'] : []),
  ];
  return { details: details.map((line) => terminalText(line)), isDisruptive: disruptions.length > 0 };
}
