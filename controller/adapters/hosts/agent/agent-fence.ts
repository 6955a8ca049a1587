import type { FailoverGroup, NodeSpec, SecretSource } from '../../../../crd/failover-group.ts';
import { flagParameters, valueFault } from '../../../../crd/spec/fence-agent-rules.ts';
import type { FenceAgentSpec } from '../../../../crd/spec/fence-agent-spec.ts';
import { fenceLimitMs } from '../../../../crd/spec/fence-spec.ts';
import { type Failure, type Outcome, refused, unknown } from '../../../../reconcilers/action.ts';
import type { FencePort } from '../../../ports/fence.ts';
import { redactReply, type Secret } from '../../../ports/secret.ts';
import type { SecretsPort } from '../../../ports/secrets.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { CappedDeadline, Deadline } from '../../time/deadline.ts';
import { remoteText } from '../ssh/remote-text.ts';
import { connectionProblem } from './connection-problem.ts';
import { type AgentRun, findAgent, notInstalled, runAgent } from './run-agent.ts';

export interface AgentFenceOptions extends Pick<SecretsPort, 'inCluster'> {
  readonly agent: FenceAgentSpec;
  /** The path of `agent` in the spec, for messages. */
  readonly field: string;
  /** Rejects with an UnderstudyError that names the field. */
  readonly readSecret: (source: SecretSource, field: string) => Promise<Secret>;
  /** The timeout of each call. */
  readonly limitMs: number;
  /** Where to search for the agent. Default: `agentFolders`. */
  readonly folders?: readonly string[];
  /** The CA bundle that the agent trusts. Default: the system's. */
  readonly trustStore?: string;
}

/**
 * A prepared agent call: the executable, the `name=value` lines for its stdin, and the values to redact from
 * its output.
 */
interface Call {
  readonly path: string;
  readonly lines: readonly string[];
  readonly secrets: readonly string[];
  readonly deadline: Deadline;
}

const done: Outcome = { kind: 'done' };
const handshakeMs = 2_000;

/**
 * Errors that prove that no power-off was sent, but only for the listed agents. Others also raise them after sending.
 */
const earlyErrors: readonly { readonly error: RegExp; readonly agents: RegExp }[] = [
  {
    error: /Unable to connect\/login to fencing device$/m,
    agents:
      /^fence_(apc|hetzner_cloud|ilo2?|ilo\d?_ssh|nutanix_ahv|pve|vbox|virsh|vmware_(rest|soap|vcloud)|wti)$/,
  },
  {
    error: /Failed: Unable to obtain correct plug status or plug is not available$/m,
    agents: /^fence_(idrac|ilo[345]|imm|ipmilan(plus)?|pve)$/,
  },
];

const unusable = (message: string): Failure => refused('FenceUnusable', message);

/** Creates the power fence of a node that has `fence.agent`. Nothing is read or started before its first call. */
export function agentFenceOf(
  { spec, metadata: { namespace } }: FailoverGroup,
  node: NodeSpec,
  secrets: Pick<SecretsPort, 'read' | 'inCluster'>,
): AgentFence | undefined {
  if (node.fence?.agent === undefined) return undefined;
  return new AgentFence({
    agent: node.fence.agent,
    field: `spec.nodes[${spec.nodes.indexOf(node)}].fence.agent`,
    readSecret: async (source, field) => (await secrets.read(source, { field, namespace })).current,
    inCluster: secrets.inCluster === true,
    limitMs: fenceLimitMs(node.fence),
  });
}

/** Powers a node off or on by running a fence agent locally, with parameters on stdin (ClusterLabs' FenceAgentAPI). */
export class AgentFence implements FencePort {
  readonly #options: AgentFenceOptions;
  readonly #closed = new AbortController();

  constructor(options: AgentFenceOptions) {
    this.#options = options;
  }

  async powerOff(leftMs?: () => number): Promise<Outcome> {
    const { agent, limitMs } = this.#options;
    const call = await this.#prepare();
    if ('kind' in call) return call;
    // The agent may send the power-off command at any moment, so kill it before this controller's leadership
    // can expire.
    const sendDeadline = new CappedDeadline(call.deadline, leftMs);
    if (sendDeadline.left === 0) return unusable(`${agent.name} off: no time was left to send the command.`);
    const run = await this.#run(call, 'off', sendDeadline);
    if (run.kind === 'killed') {
      const said = lastErrors(run.stderr, call.secrets);
      return unknown(`${agent.name} off: not confirmed within ${limitMs / 1_000} s${said && `: ${said}`}.`);
    }
    if (run.kind === 'unstarted') return unusable(this.#failureText(call, 'off', run));
    if (run.code !== 0) {
      const isUnsent = earlyErrors.some(
        ({ error, agents }) => agents.test(agent.name) && error.test(run.stderr),
      );
      const message = this.#failureText(call, 'off', run);
      return isUnsent ? unusable(message) : unknown(message);
    }
    // ClusterLabs' agents log in, read the state, and switch off only if the machine is on.
    if (/^Success: Already OFF$/m.test(run.stdout)) return { kind: 'done', switchedOff: false };
    if (/^Success: Powered OFF$/m.test(run.stdout)) return { kind: 'done', switchedOff: true };
    const after = await this.#status(call);
    return after.kind === 'done' ? done : unknown(`${agent.name} off is not confirmed: ${after.message}`);
  }

  async isOff(): Promise<Outcome> {
    const call = await this.#prepare();
    return 'kind' in call ? call : this.#status(call);
  }

  async powerOn(): Promise<Outcome> {
    const call = await this.#prepare();
    if ('kind' in call) return call;
    const run = await this.#run(call, 'on');
    if (run.kind === 'exited' && run.code === 0) return done;
    const message = this.#failureText(call, 'on', run);
    return run.kind === 'killed' ? unknown(message) : refused('PowerOnFailed', message);
  }

  close(): void {
    this.#closed.abort();
  }

  /**
   * Runs `status`; `done` means off. Checks the output too: code 2 also means bad arguments, or an unreadable script.
   */
  async #status(call: Call): Promise<Outcome> {
    const run = await this.#run(call, 'status');
    if (run.kind === 'exited' && run.code === 2 && /^Status: OFF$/m.test(run.stdout)) return done;
    if (run.kind === 'exited' && run.code === 0 && /^Status: ON$/m.test(run.stdout))
      return refused('FenceNotConfirmed', `${this.#options.agent.name} reports that the machine is on.`);
    const message = this.#failureText(call, 'status', run);
    if (run.kind === 'killed') return unknown(message);
    const isVague = run.kind === 'exited' && /Connection failed$/m.test(run.stderr);
    return unusable(isVague ? await this.#diagnose(message, call) : message);
  }

  /**
   * Appends a diagnosis: fence_pve says "Connection failed" for a bad certificate, a closed port and a hung API alike.
   */
  async #diagnose(message: string, { deadline }: Call): Promise<string> {
    const { agent, trustStore } = this.#options;
    const { ip, ipport = '8006', ssl_insecure: insecure = '0' } = agent.parameters ?? {};
    const port = Number(ipport);
    const isPort = Number.isInteger(port) && port > 0 && port < 65_536;
    if (agent.name !== 'fence_pve' || ip === undefined || !isPort || deadline.left < handshakeMs)
      return message;
    const api = { host: ip.replace(/^\[|\]$/g, ''), port, verifies: isFalse(insecure), trustStore };
    return `${message} ${await connectionProblem(api, new Deadline(handshakeMs))}`;
  }

  #run({ path, lines, deadline }: Call, action: string, limit = deadline): Promise<AgentRun> {
    return runAgent(path, [...lines, `action=${action}`, ''].join('\n'), limit, this.#closed.signal);
  }

  #failureText({ secrets }: Call, action: string, run: AgentRun): string {
    const { agent, limitMs } = this.#options;
    const subject = `${agent.name} ${action}`;
    if (run.kind === 'unstarted') return `${subject}: the agent cannot be started (${run.code}).`;
    if (run.kind === 'killed') return `${subject}: no answer within ${limitMs / 1_000} s.`;
    return `${subject}: ${lastErrors(run.stderr, secrets) || `no usable answer (exit code ${run.code})`}.`;
  }

  async #prepare(): Promise<Call | Failure> {
    const { agent, field, limitMs, folders, inCluster } = this.#options;
    const deadline = new Deadline(limitMs);
    const path = findAgent(agent.name, folders);
    if (path === undefined) return unusable(notInstalled(agent.name));
    try {
      const secrets = await deadline.race(this.#readSecrets(), undefined);
      if (secrets === undefined) return unusable(`${field}.parametersFrom could not be read in time.`);
      const lines = [...Object.entries(agent.parameters ?? {}), ...secrets].flatMap(parameterLine);
      if (inCluster && usesMachineLogin(agent.name, lines))
        return unusable(`${field} needs its own credentials: in a cluster it cannot use the controller's.`);
      return { path, lines, secrets: secrets.map(([, value]) => value), deadline };
    } catch (cause) {
      if (cause instanceof UnderstudyError) return unusable(cause.message);
      throw cause;
    }
  }

  #readSecrets(): Promise<(readonly [string, string])[]> {
    const { agent, field, readSecret } = this.#options;
    const reads = Object.entries(agent.parametersFrom ?? {}).map(async ([name, source]) => {
      const place = `${field}.parametersFrom.${name}`;
      const value = (await readSecret(source, place)).reveal();
      const fault = valueFault(name, value);
      if (fault !== undefined)
        throw new UnderstudyError('SecretUnavailable', `${place}: its value ${fault}.`);
      return [name, value] as const;
    });
    return Promise.all(reads);
  }
}

/** Whether the agent would log in with this machine's cloud identity or files. IBM's agents read a key from `@FILE`. */
function usesMachineLogin(name: string, lines: readonly string[]): boolean {
  const has = (pattern: RegExp): boolean => lines.some((line) => pattern.test(line));
  if (/^fence_(gce|kubevirt)$/.test(name) || has(/^(msi=|ram_role=|(apikey|token)=@)/)) return true;
  if (/^fence_(aws|aliyun)$/.test(name)) return !has(/^access_key=/) || !has(/^secret_key=/);
  return name === 'fence_openstack' && has(/^cloud=/);
}

const isFalse = (value: string): boolean => /^(0|no|off|false)$/i.test(value);

function parameterLine([name, value]: readonly [string, string]): string[] {
  if (flagParameters.includes(name) && isFalse(value)) return [];
  // Agents strip white space and one pair of quotes, so quote a value that would lose either.
  return [/^["\s]|\s$/.test(value) ? `${name}="${value}"` : `${name}=${value}`];
}

/**
 * The agent's last errors, without what changes from run to run: timestamps, durations and Python's object addresses.
 */
function lastErrors(stderr: string, secrets: readonly string[]): string {
  const lines = redactReply(stderr, secrets)
    // Python warns of the agent's own code, and quotes the line.
    .replace(/^\S+:\d+: \w+Warning: .*(\n {2}.*)?/gm, '')
    .split('\n')
    .map((line) =>
      line
        .replace(/^\d{4}-\d\d-\d\d [\d:,]+ [A-Z]+: |^[A-Z]+:root:/, '')
        .replace(/ after \d+ (ms|milliseconds)| at 0x[\da-f]+/g, '')
        .trim(),
    )
    .filter((line) => line !== '' && !line.startsWith("Please use '-h'"));
  const count = lines.some((line) => line.startsWith('Traceback ')) ? 1 : 2;
  return remoteText([...new Set(lines)].slice(-count).join('; ')).replace(/\.$/, '');
}
