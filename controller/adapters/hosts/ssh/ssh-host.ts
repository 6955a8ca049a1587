import {
  type HostCommand,
  hostCommands,
  type Outcome,
  refused,
  unknown,
} from '../../../../reconcilers/action.ts';
import type { Leftover } from '../../../../reconcilers/doctor/examined-group.ts';
import type { HostView } from '../../../../reconcilers/facts/observation.ts';
import type { ContainerFault } from '../../../../reconcilers/facts/programs/container-faults.ts';
import type {
  ConnectedProgram,
  CopiedFile,
  CopyCommand,
  HostPort,
  LeaseOptions,
  RehearsalQuestion,
  Rehearsed,
  RoleAtStart,
  StartHook,
  StartRecord,
} from '../../../ports/host.ts';
import type { HostSource, Liveness } from '../../../ports/liveness.ts';
import type { Endpoint, Reply } from '../../../ports/redis-node.ts';
import type { Secret } from '../../../ports/secret.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { ByteReader } from '../../redis/transport/byte-reader.ts';
import { Deadline } from '../../time/deadline.ts';
import { leftoversIn, roleAtStartIn } from './config-report.ts';
import { containerFaultsIn } from './container-report.ts';
import type { RedisAccess } from './lease-command.ts';
import { NodeCommands } from './node-commands.ts';
import { livenessInLines } from './node-liveness.ts';
import type { ScriptCall } from './node-script.ts';
import { NodeWitness, type WitnessOptions } from './node-witness.ts';
import { remoteText } from './remote-text.ts';
import { isEpoch, isPlainPath, isUnitName } from './script-args.ts';
import { connectedPrograms, parseRehearsal, type ScriptReply } from './script-reply.ts';
import { StartRecorder } from './start-recorder.ts';
import { SshConnection } from './transport/ssh-connection.ts';
import { loginMs, type SshLogin, type Unreached } from './transport/ssh-login.ts';

export interface SshHostOptions extends WitnessOptions {
  readonly login: SshLogin;
  /** Without Redis credentials, the host gets no start record (the role that Redis must start in). */
  readonly redis?: RedisAccess;
}

interface SavedPassword {
  readonly name: string;
  readonly port: number;
  readonly user?: string | undefined;
  readonly password?: Secret | undefined;
}

/** Time limits (s) on the host. Units have their own stop timeout, and another command may have to finish first. */
const limits = {
  command: 15,
  examine: 20,
  reach: 2,
  readCopy: 3_600,
  role: 1,
  record: 3,
  sign: 5,
  rehearsal: 20,
} as const;
/**
 * The node refuses a command that has not begun within this time, since its sender may no longer be the leader. It must
 * be less than what the leader's lease has left when the command is sent, so it does not grow with the round trip.
 */
const commandSeconds = 3;
/** Network allowance (ms), added to each of `limits`. */
const networkMs = 2_500;

/** Controls a node's systemd host over SSH. The methods run verbs (subcommands) of deploy/understudy-node there. */
export class SshHost implements Required<Omit<HostPort, 'announceController'>> {
  readonly #options: SshHostOptions;
  readonly #connection: SshConnection;
  readonly #commands: NodeCommands;
  readonly #witness: NodeWitness;
  readonly #recorder: StartRecorder | undefined;

  constructor(options: SshHostOptions) {
    const { login, script, redis } = options;
    this.#options = options;
    this.#connection = new SshConnection(login);
    this.#commands = new NodeCommands(this.#connection, script, login.user);
    this.#recorder =
      redis &&
      new StartRecorder(redis, {
        send: (args, input) => this.#ask('save-start', args, limits.record, input),
        probe: () => this.observe(),
      });
    this.#witness = new NodeWitness(this.#commands, options, (probe) => this.#recorder?.noteProbe(probe));
  }

  async observe(lease?: LeaseOptions): Promise<HostView> {
    return this.#witness.probe(lease);
  }

  async startUnits(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#runOnUnits('start', units, epoch);
  }

  async stopUnits(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#runOnUnits('stop', this.#witness.setUp([...new Set(units)]), epoch);
  }

  async beginStop(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#runOnUnits('begin-stop', this.#witness.setUp([...new Set(units)]), epoch);
  }

  async runCommand(command: HostCommand, epoch: number): Promise<Outcome> {
    return this.#runOnUnits(hostCommands[command], [this.#options.redisUnit], epoch);
  }

  async copyAside(command: CopyCommand): Promise<Reply<CopiedFile | 'underway'>> {
    const { path, epoch, replicationId, offset } = command;
    if (!isPlainPath(path))
      return refused('PreserveImpossible', `${path}: letters, digits and . _ / @ + - only can be copied.`);
    // The protocol has a number of snapshots to keep. This one makes no node script delete any.
    const reply = await this.#runWithEpoch('copy', epoch, ['1000000', path, replicationId, String(offset)]);
    if (reply.kind !== 'done') return reply;
    if (reply.value.includes('copying running')) return { kind: 'done', value: 'underway' };
    const copied = reply.value
      .map((line) => /^copy (\d+) (\/.+)$/.exec(line))
      .find((match) => match !== null);
    if (copied === undefined) return unknown(`${path}: the host reported no copy.`);
    return { kind: 'done', value: { path: copied[2] ?? '', bytes: Number(copied[1]) } };
  }

  async examine(peers: readonly Endpoint[]): Promise<Reply<readonly string[]>> {
    const args = [this.#options.redisUnit, ...peers.map(({ host, port }) => `${host}:${port}`)];
    return this.#ask('examine', args, limits.examine);
  }

  /** Whether the host can connect to the endpoint. */
  async reaches({ host, port }: Endpoint): Promise<boolean> {
    const result = await this.#ask('reach', [`${host}:${port}`], limits.reach);
    return result.kind === 'done' && result.value.includes(`reaches ${host}:${port} yes`);
  }

  async configLeftovers(configFile?: string): Promise<readonly Leftover[] | undefined> {
    const named = configFile !== undefined && isPlainPath(configFile) ? [configFile] : [];
    const result = await this.#ask('config-leftovers', [this.#options.redisUnit, ...named], limits.examine);
    return result.kind === 'done' ? leftoversIn(result.value) : undefined;
  }

  async clients(ports: readonly number[]): Promise<Reply<readonly ConnectedProgram[]>> {
    const result = await this.#ask('clients', ports.map(String), limits.examine);
    return result.kind === 'done' ? { kind: 'done', value: connectedPrograms(result.value) } : result;
  }

  async containerUnits(units: readonly string[]): Promise<readonly ContainerFault[]> {
    const result = await this.#ask('containers', units, limits.examine);
    return result.kind === 'done' ? containerFaultsIn(result.value) : [];
  }

  async logOf(unit: string): Promise<Reply<readonly string[]>> {
    const result = await this.#ask('log', [unit], limits.examine);
    if (result.kind !== 'done') return result;
    return { kind: 'done', value: result.value.map((line) => remoteText(line.replace(/^log /, ''))) };
  }

  async *readCopy(path: string): AsyncGenerator<Buffer> {
    const call = { verb: 'read-copy', args: [this.#options.group, path], limitSeconds: limits.readCopy };
    const channel = await this.#commands.stream(call, new Deadline(loginMs));
    try {
      const reader = new ByteReader(channel);
      const greeting = await reader.line();
      const line = await reader.line();
      const [, size] = /^size (\d+)$/.exec(line) ?? [];
      if (size !== undefined) return yield* reader.exactly(Number(size));
      const why = remoteText(line === '' ? greeting : line);
      throw new UnderstudyError('BackupFailed', `${this.#connection.name} does not give ${path}: ${why}.`);
    } finally {
      // Also if the reader stops early: sshd allows only ten channels per connection.
      channel.destroy();
    }
  }

  async removeCopy(path: string): Promise<Outcome> {
    if (!isPlainPath(path)) return refused('NoSuchCopy', `${path} is not a preserved snapshot.`);
    const result = await this.#ask('remove-copy', [path], limits.command);
    return result.kind === 'done' ? { kind: 'done' } : result;
  }

  /** Reads the role in the node's redis.conf. Returns undefined on any failure. */
  async roleAtStart(configFile: string): Promise<RoleAtStart | undefined> {
    if (!isPlainPath(configFile)) return undefined;
    const args = [this.#options.group, configFile];
    const call: ScriptCall = { verb: 'role-at-start', args, limitSeconds: limits.role };
    const result = await this.#commands.ask(call, this.#commands.deadline(limits.role * 1000));
    if ('state' in result || result.reply.kind !== 'done') return undefined;
    return roleAtStartIn(result.reply.value);
  }

  async recordStart(record: StartRecord, epoch: number): Promise<void> {
    await this.#recorder?.keepCurrent(record, epoch);
  }

  startHook(): StartHook | undefined {
    return this.#recorder?.mayHaveHook === true ? this.#recorder : undefined;
  }

  async warmUp(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#runOnUnits('warm', units, epoch);
  }

  async watchGate(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#runOnUnits('watch-gate', units, epoch);
  }

  async shutOut(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#runOnUnits('shut-out', units, epoch);
  }

  async kill(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#runOnUnits('kill', units, epoch);
  }

  async runChecks(units: readonly string[], epoch: number): Promise<Outcome> {
    return this.#runOnUnits('check', units, epoch);
  }

  async rehearsal({ checks, files }: RehearsalQuestion): Promise<Reply<Rehearsed>> {
    const result = await this.#ask('rehearsal', [...checks, '--', ...files], limits.rehearsal);
    return result.kind === 'done' ? { kind: 'done', value: parseRehearsal(result.value) } : result;
  }

  async liveness(source: HostSource): Promise<Reply<Liveness>> {
    const place = source.kind === 'file' ? source.path : source.url;
    const result = await this.#ask('sign-of-life', [source.kind, place], limits.sign);
    return result.kind === 'done' ? { kind: 'done', value: livenessInLines(result.value) } : result;
  }

  /** Replaces /etc/understudy/NAME for the controller on that node. Without a password it only checks that it could. */
  async savePassword({ name, port, user = '', password }: SavedPassword): Promise<Reply<readonly string[]>> {
    const input = `${user}\n${password?.reveal() ?? ''}\n`;
    return this.#ask('save-password', [name, String(port)], limits.command, input);
  }

  /** Calls the listener only when the connection is lost. The host pushes no events; probes show other changes. */
  onChange(listener: () => void): void {
    this.#connection.onLost(listener);
  }

  close(): void {
    this.#connection.close();
  }

  async #runOnUnits(verb: string, units: readonly string[], epoch: number): Promise<Outcome> {
    const invalidName = units.find((unit) => !isUnitName(unit));
    if (invalidName !== undefined)
      return refused('UnitInvalid', `${JSON.stringify(invalidName)} is no name of a service or timer.`);
    if (units.length === 0) return { kind: 'done' };
    const reply = await this.#runWithEpoch(verb, epoch, units);
    return reply.kind === 'done' ? { kind: 'done' } : reply;
  }

  /** Runs a verb that needs no epoch. */
  async #ask(verb: string, args: readonly string[], limitSeconds: number, input = ''): Promise<ScriptReply> {
    const reply = await this.#call({ verb, args, limitSeconds, input });
    return 'state' in reply ? unknown(reply.detail) : reply;
  }

  /** Runs a verb for this group, and names the host in a failure. */
  async #call(call: ScriptCall): Promise<ScriptReply | Unreached> {
    const deadline = this.#commands.deadline(call.limitSeconds * 1000 + networkMs);
    const result = await this.#commands.ask({ ...call, args: [this.#options.group, ...call.args] }, deadline);
    if ('state' in result) return result;
    const { reply } = result;
    return reply.kind === 'done'
      ? reply
      : { ...reply, message: `${this.#connection.name}: ${reply.message}` };
  }

  /**
   * Runs a verb with the epoch and an expiry time, so that the node refuses a replaced controller or a delayed command.
   */
  async #runWithEpoch(verb: string, epoch: number, args: readonly string[]): Promise<ScriptReply> {
    if (!isEpoch(epoch)) return refused('EpochTooOld', `${epoch} is no epoch.`);
    const until = await this.#witness.until(commandSeconds);
    const epochArg = until === undefined ? String(epoch) : `${epoch}/${until}`;
    const reply = await this.#call({ verb, args: [epochArg, ...args], limitSeconds: limits.command });
    if ('state' in reply)
      return reply.state === 'unusable' ? refused('HostUnusable', reply.detail) : unknown(reply.detail);
    // The command only arrived too late, which is no refusal of the action itself. The caller can probe again
    // and retry.
    return reply.kind === 'refused' && reply.reason === 'TooLate' ? unknown(reply.message) : reply;
  }
}
