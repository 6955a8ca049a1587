/** Lets the operator decide about units that may be programs and are not in the spec: by `--unit`, or when asked. */
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import { programName } from '../../../../crd/field-formats.ts';
import { addToSpecList } from '../../../../crd/yaml/edit.ts';
import {
  doubtfulPrograms,
  type FoundProgram,
  foundPrograms,
  usageOf,
} from '../../../../reconcilers/adopt/programs.ts';
import type { SurveyedHost } from '../../../../reconcilers/adopt/surveyed-host.ts';
import { operatorCommand } from '../../../../reconcilers/facts/operator-command.ts';
import { isAcknowledged } from '../../../../reconcilers/findings/reported.ts';
import { Reason } from '../../../../reconcilers/reasons.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { usingGroup } from '../../access/open-group.ts';
import { type SurveyOptions, surveyUnits } from '../../operations/survey/survey.ts';
import { answerTo } from '../confirmed.ts';
import type { Session } from './admin-logins.ts';
import { type Change, type SetupFlags, thisMachine } from './changes.ts';
import { choiceOf, type ServiceGroup } from './service-group.ts';
import { readRecord } from './setup-record.ts';

type Asker = Pick<Session, 'terminal' | 'flags'>;

/** The units that must run exactly once, those that are to be left alone, and those without an answer. */
type Answers = Readonly<Record<'listed' | 'acknowledged' | 'undecided', readonly string[]>>;

const reason = Reason.ProgramNotListed;

/** The units of `--unit`. As for systemctl, a name without a suffix is a service. Throws UnderstudyError. */
export const namedUnits = ({ unit: given = [] }: SetupFlags): string[] =>
  given.map((name) => {
    const unit = /\.(service|timer|socket|target|path|mount|scope|slice)$/.test(name)
      ? name
      : `${name}.service`;
    if (programName.safeParse(unit).success && !unit.startsWith('understudy')) return unit;
    throw new UnderstudyError(
      'BadUsage',
      `--unit ${name}: name the service or timer of one of your programs.`,
    );
  });

const factsOf = (unit: string, hosts: readonly SurveyedHost[]): string =>
  `${unit} ${usageOf(unit, hosts)}. It may use Redis, but is not in spec.units.`;

/** Asks about each program. `--yes` answers none of these questions, since either answer could do harm. */
export async function askAbout(
  { terminal, flags }: Asker,
  programs: readonly FoundProgram[],
  hosts: readonly SurveyedHost[],
): Promise<Answers> {
  const mayAsk = terminal.isInteractive && flags.yes !== true && flags.dryRun !== true;
  const answers: Record<keyof Answers, string[]> = { listed: [], acknowledged: [], undecided: [] };
  for (const { unit } of programs) {
    const question = `${factsOf(unit, hosts)} Must it run exactly once, beside the primary?`;
    const answer =
      mayAsk && (await answerTo(terminal, question, 'Type yes to list it, or no to leave it alone: '));
    answers[answer === 'yes' ? 'listed' : answer === 'no' ? 'acknowledged' : 'undecided'].push(unit);
  }
  return answers;
}

/** Writes the answers into a group's YAML. */
export function withAnswers(document: string, { listed, acknowledged }: Answers): string {
  let text = document;
  for (const name of listed) text = addToSpecList(text, 'units', { name });
  for (const subject of acknowledged) text = addToSpecList(text, 'acknowledge', { reason, subject });
  return text;
}

function undecidedText(
  { metadata }: FailoverGroup,
  unit: string,
  hosts: readonly SurveyedHost[],
  isInGit: boolean,
): string {
  const step = isInGit
    ? `list it in Git, and run: ${operatorCommand({}, 'setup', '--group', metadata.name)}`
    : `run: ${operatorCommand({}, 'setup', '--group', metadata.name, '--unit', unit)}`;
  const otherwise = `To leave it alone, add {reason: ${reason}, subject: ${unit}} to spec.acknowledge.`;
  return `${factsOf(unit, hosts)} It will not move with the primary. ${otherwise} If it must run exactly once, ${step}`;
}

interface Additions<Group> {
  /** The group with the programs that `changes` add to it. */
  readonly found: Group;
  readonly changes: readonly Change[];
  readonly advice: readonly string[];
}

/**
 * Plans the edit that adds programs to an existing group, and names the units that are left. A new group's draft has
 * the answers already. Throws UnderstudyError.
 */
export async function programAdditions<
  Group extends ServiceGroup & { readonly hosts?: readonly SurveyedHost[] },
>(
  session: Asker,
  { found, isFollowed }: { readonly found: Group; readonly isFollowed: boolean },
  options: SurveyOptions,
): Promise<Additions<Group>> {
  const { group } = found;
  const hosts =
    found.hosts ?? (await surveyUnits({ ...options, named: namedUnits(session.flags) }, group.spec.nodes));
  const inSpec = group.spec.units.flatMap(({ name, check }) => [name, check]);
  const named = foundPrograms(hosts)
    .filter(({ unit, isNamed }) => isNamed && !inSpec.includes(unit))
    .map(({ unit }) => unit);
  if (isFollowed && named.length > 0)
    throw new UnderstudyError(
      'BadUsage',
      `Nothing was changed, because the group comes from Git. Commit ${named.join(', ')} to spec.units, and run setup without --unit.`,
    );
  // This setup stops the programs that have left the spec.
  const decided = [...inSpec, ...named, ...((await readRecord(group.metadata.name))?.programs ?? [])];
  const doubtful = doubtfulPrograms(hosts).filter(
    ({ unit }) => !decided.includes(unit) && !isAcknowledged(group.spec, { reason, subject: unit }),
  );
  const asked =
    isFollowed || found.hosts !== undefined
      ? { listed: [], acknowledged: [], undecided: doubtful.map(({ unit }) => unit) }
      : await askAbout(session, doubtful, hosts);
  const answers = { ...asked, listed: [...named, ...asked.listed] };
  return {
    found: { ...found, group: withUnits(group, answers.listed) },
    changes: specChanges(found, answers),
    advice: answers.undecided.map((unit) => undecidedText(group, unit, hosts, isFollowed)),
  };
}

function withUnits(group: FailoverGroup, names: readonly string[]): FailoverGroup {
  const { units } = group.spec;
  return { ...group, spec: { ...group.spec, units: [...units, ...names.map((name) => ({ name }))] } };
}

function specChanges(found: ServiceGroup, answers: Answers): Change[] {
  const details = [
    ...answers.listed.map(
      (unit) => `add ${unit} to spec.units: it will run on the primary, and nowhere else`,
    ),
    ...answers.acknowledged.map((unit) => `add ${unit} to spec.acknowledge`),
  ];
  const apply = () =>
    usingGroup(choiceOf(found), async (access) =>
      access.editDocument?.((text) => withAnswers(text, answers)),
    );
  const isDisruptive = answers.listed.length > 0;
  return details.length === 0
    ? []
    : [{ on: thisMachine, summary: 'Edit the spec', details, isDisruptive, apply }];
}
