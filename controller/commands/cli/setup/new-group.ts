import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import { formatProblem, parseFailoverGroup } from '../../../../crd/parse.ts';
import { groupDraft } from '../../../../reconcilers/adopt/group-draft.ts';
import { blockingObstacles, obstaclesOf } from '../../../../reconcilers/adopt/obstacles.ts';
import { doubtfulPrograms, untiedContainers } from '../../../../reconcilers/adopt/programs.ts';
import { type SurveyedHost, tlsFilesOf } from '../../../../reconcilers/adopt/surveyed-host.ts';
import { timingsFor } from '../../../../reconcilers/adopt/timings.ts';
import { operatorCommand } from '../../../../reconcilers/facts/operator-command.ts';
import { flagOf, optionsOf } from '../../../../reconcilers/facts/shell-word.ts';
import { Reason, traitsOf } from '../../../../reconcilers/reasons.ts';
import { serviceFolder } from '../../../adapters/stores/file/options-for-file.ts';
import { isOwnMachine } from '../../../loop/pass/own-machine.ts';
import { groupSchemaUrl } from '../../../ports/shipped-files.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { doctorLines } from '../../../serve/render/doctor-lines.ts';
import {
  linksBetween,
  linksFromHere,
  passwordAt,
  type SurveyOptions,
  survey,
} from '../../operations/survey/survey.ts';
import { checkUnmanaged, givenPassword, groupName, hostSummary } from '../adopt/adopt-command.ts';
import { type CommandOutcome, refused } from '../outcome.ts';
import type { AdminLogin, Session } from './admin-logins.ts';
import type { SetupFlags } from './changes.ts';
import { secretsFolder, textOf } from './local-files.ts';
import { type ServiceGroup, serviceDatabase, serviceGroups } from './service-group.ts';
import { askAbout, namedUnits, withAnswers } from './unlisted-programs.ts';

export async function surveyOptions(
  logins: readonly AdminLogin[],
  { port, passwordFrom }: SetupFlags,
): Promise<SurveyOptions> {
  return {
    places: logins.map(({ place }) => place),
    sshOptions: Object.fromEntries(logins.map(({ place, options }) => [place, options])),
    as: 'root',
    port,
    password: await givenPassword(passwordFrom),
  };
}

/**
 * The flags for repeating this command. Omits --yes: a remedy adds a guess, such as a port, that the operator must see.
 */
export const setupArguments = (flags: SetupFlags): string[] => optionsOf({ ...flags, yes: undefined });

export interface DraftedGroup extends ServiceGroup {
  /** The YAML of a new group. Absent if the group is already stored. */
  readonly draft?: string;
  /** The hosts that the draft was made from. */
  readonly hosts?: readonly SurveyedHost[];
  /** A message for each container that uses Redis, but is not among the draft's programs. */
  readonly leftOut?: readonly string[];
}

/** Inspects the hosts as `adopt` does, and drafts a group or returns the blockers as an outcome. Writes nothing. */
export async function newGroup(
  { terminal, flags }: Session,
  logins: readonly AdminLogin[],
): Promise<DraftedGroup | CommandOutcome> {
  checkServiceCanRead(flags);
  const named = namedUnits(flags);
  const options = { ...(await surveyOptions(logins, flags)), ...tlsFilesOf(flags), named };
  const surveyed = await survey(options);
  terminal.out(`${surveyed.map(hostSummary).join('\n')}\n`);
  const answers = await askAbout({ terminal, flags }, doubtfulPrograms(surveyed), surveyed);
  const hosts = surveyed.map((host) => ({ ...host, named: [...named, ...answers.listed] }));
  const retryCommand = (...more: string[]): string =>
    operatorCommand({}, 'setup', ...setupArguments(flags), ...options.places, ...more);
  const staysPaused = flags.paused === true;
  const findings = obstaclesOf(hosts, retryCommand, { staysPaused }).filter(
    ({ subject }) => traitsOf(subject).setup !== 'fixes',
  );
  // A paused controller does not compete with Sentinel.
  const isAccepted = (reason: string): boolean =>
    traitsOf(reason).setup === 'warns' || (staysPaused && reason === Reason['other-agent']);
  const obstacles = findings.filter(({ subject }) => !isAccepted(subject));
  if (obstacles.length > 0) {
    const hint =
      blockingObstacles(hosts, retryCommand).length > 0
        ? []
        : ['If this is intended, write the group by hand: see "New hosts" in docs/two-hosts.md.'];
    const lines = ['Nothing was changed. Fix this first:', ...doctorLines(obstacles, terminal), ...hint];
    return refused(lines.join('\n'), { obstacles });
  }
  if (findings.length > 0) terminal.out(['', 'Warnings:', ...doctorLines(findings, terminal), ''].join('\n'));
  await checkUnmanaged(serviceFolder, hosts);
  const name = groupName(flags.name ?? flags.group, hosts);
  const links = await linksBetween(options, hosts);
  // With a database the controllers run on the nodes, so the links of this machine do not matter.
  const hasOneController = serviceDatabase(flags) === undefined;
  const timings = hasOneController
    ? timingsFor([...links, ...(await linksFromHere(hosts))], 'one')
    : timingsFor(links, 'onEachNode');
  terminal.out(`${timings.message}\n`);
  const hasLease = !(hasOneController && (await runsOnOneOfTwoNodes(hosts)));
  if (!hasLease) terminal.out(`${noLeaseMessage}\n`);
  const text = groupDraft(name, hosts, groupSchemaUrl(), { hasLease, timings: timings.lines, tls: flags });
  const drafted = await finishDraft(name, withAnswers(text, { ...answers, listed: [] }), options, flags);
  return { ...drafted, hosts, leftOut: hosts.flatMap(untiedContainers) };
}

/** Throws UnderstudyError for a file outside the service's reach. A copy that setup made would miss the renewals. */
function checkServiceCanRead(flags: SetupFlags): void {
  for (const key of ['caFrom', 'clientCertFrom', 'clientKeyFrom'] as const) {
    const file = flags[key];
    if (file === undefined || file.startsWith(`${secretsFolder}/`)) continue;
    const link = `${secretsFolder}/${basename(file)}`;
    throw new UnderstudyError(
      'BadUsage',
      `${flagOf(key)}: the service reads its secrets from ${secretsFolder}. Make ${link} a symbolic link to ${file}, and name that instead.`,
    );
  }
}

const noLeaseMessage =
  'This machine is one of the two nodes, so the group gets no lease unless it has programs. With one, the loss of this machine would stop the writes on the other.';

async function runsOnOneOfTwoNodes(hosts: readonly SurveyedHost[]): Promise<boolean> {
  if (hosts.length > 2) return false;
  return (await Promise.all(hosts.map(({ address }) => isOwnMachine(address)))).includes(true);
}

async function finishDraft(
  name: string,
  text: string,
  options: SurveyOptions,
  flags: SetupFlags,
): Promise<DraftedGroup> {
  const others = await serviceGroups(flags);
  const file = `${serviceFolder}/${name}.yaml`;
  if (existsSync(file) || others.some(({ group }) => group.metadata.name === name))
    throw new UnderstudyError(
      'BadUsage',
      `The service already has a group ${name} on other hosts. Choose another name with --name.`,
    );
  // Groups do not share a password file: a rotation of one would rotate the other.
  const storedPassword = (await textOf(`${secretsFolder}/redis-password`)).trim();
  const needsOwnPasswordFile =
    others.length > 0 ||
    (storedPassword !== '' && storedPassword !== (options.password ?? (await passwordAt(options, 0))));
  const draft = text
    .replaceAll('/run/credentials/understudy.service', secretsFolder)
    .replace('/redis-password', needsOwnPasswordFile ? `/${name}-redis-password` : '$&');
  const parsed = parseFailoverGroup(draft, file);
  if (parsed.ok) return { file, group: parsed.group, draft, stateDir: flags.stateDir };
  throw new UnderstudyError(
    'GroupInvalid',
    ['These hosts do not form a valid group:', ...parsed.problems.map(formatProblem)].join('\n'),
  );
}
