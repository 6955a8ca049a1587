import { stat } from 'node:fs/promises';
import type { FailoverGroup, SecretSource } from '../../../../crd/failover-group.ts';
import type { Status } from '../../../../crd/status.ts';
import { type Examination, examination, examine } from '../../../../reconcilers/doctor/examine.ts';
import type {
  ConfigState,
  ExaminedGroup,
  ExaminedNode,
} from '../../../../reconcilers/doctor/examined-group.ts';
import { examinedSettings } from '../../../../reconcilers/doctor/redis-checks.ts';
import { derive, nodeOf } from '../../../../reconcilers/facts/derive.ts';
import type { GroupFacts, NodeFacts } from '../../../../reconcilers/facts/group-facts.ts';
import { unitsOn } from '../../../../reconcilers/facts/observation.ts';
import { isHeld } from '../../../../reconcilers/facts/programs/held-units.ts';
import { agreedWall } from '../../../../reconcilers/facts/time/wall-clock.ts';
import { recordedFindings } from '../../../../reconcilers/findings/current.ts';
import { sortedFindings, toReportedFinding } from '../../../../reconcilers/findings/reported.ts';
import { type Finding, Reason } from '../../../../reconcilers/reasons.ts';
import { inStore } from '../../../adapters/backup/in-store.ts';
import { NodeScript } from '../../../adapters/hosts/ssh/node-script.ts';
import { checkSecrets } from '../../../adapters/notify/secret-checks.ts';
import { anonymousAccess } from '../../../adapters/redis/probe/anonymous-access.ts';
import { startupConfig } from '../../../loop/execute/persist.ts';
import { checksAndFilesOf } from '../../../loop/pass/pollers/program-poller.ts';
import type { ControllerAdvice } from '../../../ports/group-access.ts';
import { type GroupNode, settingsOf } from '../../../ports/group-nodes.ts';
import type { TaskContext } from '../../../ports/task.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { healthOf } from '../../../serve/render/conditions.ts';
import { fileAdvice } from '../../../serve/render/controller-advice.ts';
import { Prober, whyUnreliable } from '../probe.ts';
import { refusedClients } from '../redis-clients.ts';
import { askFences } from './ask-fences.ts';
import { machineExam } from './machine-exam.ts';

type Context = Omit<TaskContext, 'say' | 'signal'>;

/** Runs `doctor`: probes a group, and runs the checks that are too costly for every pass. Changes nothing. */
export async function examineGroup(
  context: Context,
  isControllerRunning: boolean = context.runBy === 'controller',
  controllerAdvice: ControllerAdvice = fileAdvice(context.group.metadata.name),
  portFindings: readonly Finding[] = [],
): Promise<Examination> {
  const { group: document, status } = context;
  const latestStatus = (): Status => context.latestStatus?.() ?? status;
  let all: readonly GroupNode[];
  try {
    all = await context.connect();
  } catch (error) {
    // A command's own lack of access says nothing about the group.
    if (!(error instanceof UnderstudyError) || context.runBy === 'command') throw error;
    return unconnectedExamination(context, error);
  }
  const source = {
    group: document,
    secrets: context.secrets,
    controllerAdvice,
    location: document.metadata.name,
    commandOptions: context.commandOptions,
    record: async () => ({ status, generation: status.observedGeneration ?? 0 }),
    isControllerRunning: async () => isControllerRunning,
  };
  const prober = new Prober(source, all);
  const view = await prober.probeBeforeChange();
  const probeProblem = whyUnreliable({ ...view, recorded: latestStatus() });
  if (probeProblem !== undefined) return recordedExamination(latestStatus(), probeProblem);
  const group = derive({ ...view.situation, status: view.decision.status });
  const primary = view.decision.verdict.current;
  const script = (await NodeScript.read()).version;
  const queryableNodes = all.map((node) => withoutUnreachableRedis(node, group));
  const [nodes, fences] = await Promise.all([
    Promise.all(queryableNodes.map((node) => examineNode(node, group, all, primary, script))),
    askFences(all, group, async () => derive((await prober.probe()).situation)),
  ]);
  const examinedGroup: ExaminedGroup = {
    group,
    nodes: nodes.map((node) => ({ ...node, fence: fences.get(node.facts.name) })),
    isOwnView: context.runBy === 'controller' || !isControllerRunning,
    // During a rotation, the controller itself may try a password that a node does not accept yet.
    refusedLogins: status.passwordRotation === undefined ? await refusedLogins(queryableNodes) : [],
    openSecrets: await worldReadableSecrets(document),
  };
  const [secretFindings, storeFindings] = await Promise.all([
    checkSecrets(document, context.secrets),
    context.runBy === 'controller' ? backupStoreFindings(document, context.secrets) : [],
  ]);
  // Use the latest status, because the controller has probed again in the meantime.
  const { findings } = healthOf({ ...view, recorded: latestStatus() });
  return examine(examinedGroup, findings, [...secretFindings, ...storeFindings, ...portFindings]);
}

/**
 * Drops direct access to a Redis that timed out. A frozen one accepts connections, so each query would time out too.
 */
function withoutUnreachableRedis(node: GroupNode, group: GroupFacts): GroupNode {
  const { direct: _, ...rest } = node;
  return nodeOf(group, node.name).redis.state === 'silent' ? rest : node;
}

function unconnectedExamination({ status }: Context, { message }: UnderstudyError): Examination {
  const unconnected = toReportedFinding({}, { reason: Reason.Unconnected, severity: 'critical', message });
  return examination(sortedFindings([...recordedFindings(status, Date.now(), agreedWall), unconnected]));
}

/** Lists only the recorded findings: checks on a probe that missed a working node would treat that node as lost. */
function recordedExamination(status: Status, probeProblem: string): Examination {
  const message = `${probeProblem} Only the controller's findings are listed.`;
  const skipped = toReportedFinding({}, { reason: 'not-examined', message });
  return examination(sortedFindings(recordedFindings(status, Date.now(), agreedWall)), [skipped]);
}

/** Lists the backup store, which tries its address, host key and credentials before a backup needs them. */
async function backupStoreFindings(
  group: FailoverGroup,
  secrets: Context['secrets'],
): Promise<readonly Finding[]> {
  if (group.spec.backup === undefined) return [];
  try {
    await inStore({ group, secrets, isProbe: true }, (store) => store.names());
    return [];
  } catch (error) {
    if (!(error instanceof UnderstudyError)) throw error;
    const message = `The next backup will fail: ${error.message}`;
    return [{ reason: 'backup-store', subject: 'spec.backup.to', message }];
  }
}

/** How long (s) a refused login is still reported. */
const recentSeconds = 600;

async function refusedLogins(nodes: readonly GroupNode[]): Promise<ExaminedGroup['refusedLogins']> {
  return (await refusedClients(nodes))
    .filter(({ age }) => age < recentSeconds)
    .map(({ node, address, program }) => ({
      node,
      who: `${address.replace(/:\d+$/, '')}${program === undefined ? '' : ` (${program})`}`,
    }));
}

async function examineNode(
  node: GroupNode,
  group: GroupFacts,
  all: readonly GroupNode[],
  primary: string | undefined,
  script: string,
): Promise<ExaminedNode> {
  const facts = nodeOf(group, node.name);
  const others = all.filter(({ name }) => name !== node.name);
  const peers = new Map(others.map(({ name, endpoint }) => [`${endpoint.host}:${endpoint.port}`, name]));
  const nowSeconds = Date.now() / 1000;
  const programs = unitsOn(facts.host).flatMap(({ name, notSetUp }) => (notSetUp === true ? [] : name));
  const [reply, settings, config, configState, containerUnits, checkLogs] = await Promise.all([
    node.host?.examine?.(others.map(({ endpoint }) => endpoint)),
    examinedSettingsOf(node),
    startupConfig(node),
    configStateOf(node, facts),
    programs.length === 0 ? undefined : node.host?.containerUnits?.(programs),
    checkLogsOf(node, group),
  ]);
  return {
    facts,
    machine: reply?.kind === 'done' ? machineExam(reply.value, peers, script, nowSeconds) : undefined,
    ...(reply === undefined || reply.kind === 'done' ? {} : { examFailure: reply }),
    settings,
    ...configState,
    containerUnits,
    checkLogs,
    ...(config?.kind === 'done' ? { config: config.value } : {}),
    logs: node.name === primary ? await logsOf(node, facts, group) : {},
  };
}

async function configStateOf(node: GroupNode, { redis }: NodeFacts): Promise<ConfigState> {
  const { configFile, ignoresRequirepass } = await anonymousAccess(node);
  const file = redis.state === 'answers' ? redis.configFile : configFile;
  const lacksStartHook = node.host?.startHook?.() === undefined;
  return { ignoresRequirepass, lacksStartHook, leftovers: await node.host?.configLeftovers?.(file) };
}

async function examinedSettingsOf(node: GroupNode): Promise<Readonly<Record<string, string>>> {
  const values = await settingsOf(node, examinedSettings).catch(() => []);
  return Object.fromEntries(
    values.flatMap((value, at) => (value === undefined ? [] : [[examinedSettings[at], value]])),
  );
}

/** The logs of the programs that should run on the node but do not. */
async function logsOf(
  node: GroupNode,
  { host }: NodeFacts,
  group: GroupFacts,
): Promise<ExaminedNode['logs']> {
  const down = unitsOn(host).filter(
    ({ name, state }) => !['running', 'starting'].includes(state) && !isHeld(group, name),
  );
  const logs = down.map(async ({ name }) => {
    const reply = await node.host?.logOf?.(name);
    return [name, reply?.kind === 'done' ? reply.value : []] as const;
  });
  return Object.fromEntries(await Promise.all(logs));
}

async function checkLogsOf({ host }: GroupNode, { spec }: GroupFacts): Promise<Record<string, string>> {
  const { checks } = checksAndFilesOf(spec);
  const reply = checks.length === 0 ? undefined : await host?.rehearsal?.({ checks, files: [] });
  const results = reply?.kind === 'done' ? reply.value.checks : [];
  return Object.fromEntries(results.flatMap(({ unit, log }) => (log?.trim() ? [[unit, log]] : [])));
}

async function worldReadableSecrets({ spec }: FailoverGroup): Promise<readonly string[]> {
  const sources: readonly (SecretSource | undefined)[] = [
    spec.redis.auth?.passwordFrom,
    spec.redis.tls?.clientKeyFrom ?? spec.redis.tls?.clientCertFrom,
    spec.ssh?.privateKeyFrom,
    ...spec.nodes.flatMap(({ fence }) => Object.values(fence?.agent?.parametersFrom ?? {})),
  ];
  const files = [...new Set(sources.flatMap((source) => source?.file ?? []))];
  const modes = await Promise.all(files.map((file) => stat(file).catch(() => undefined)));
  return files.filter((_file, at) => ((modes[at]?.mode ?? 0) & 0o004) !== 0);
}
