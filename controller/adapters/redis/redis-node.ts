import { type Outcome, refused } from '../../../reconcilers/action.ts';
import type { RedisData, RedisView, ServerView } from '../../../reconcilers/facts/observation.ts';
import { redisProblem } from '../../../reconcilers/facts/why-unusable.ts';
import type { History } from '../../../reconcilers/lineage/history.ts';
import type { ClientConnection } from '../../ports/group-nodes.ts';
import type { Liveness } from '../../ports/liveness.ts';
import type { Endpoint, RedisNodePort, ReplicationPosition, Reply } from '../../ports/redis-node.ts';
import type { Deadline } from '../time/deadline.ts';
import { type Answer, type Command, list, textOf } from './answers.ts';
import {
  type ClientAccess,
  fewClients,
  type ListedClient,
  linesOf,
  listClients,
  longListMs,
} from './client-list.ts';
import { Demotion } from './clients/demotion.ts';
import { Promotion } from './clients/promotion.ts';
import { UserAccess } from './clients/user-access.ts';
import { connectionsIn } from './clients/writing-clients.ts';
import { ControllerList } from './controller-list.ts';
import { checkedReplyOf, EpochClaim, failureOf, replyOf } from './epoch-claim.ts';
import { GuardProbe } from './guard/guard-probe.ts';
import { listUsers } from './guard/guard-state.ts';
import { type Pipeline, ResyncGuard } from './guard/resync-guard.ts';
import { livenessInKey } from './key-liveness.ts';
import { runWithPadding, widenTcpWindow } from './late-commands.ts';
import { LinkAddress } from './membership/link-address.ts';
import { TwinSurvey } from './membership/twins.ts';
import { NodePassword } from './node-password.ts';
import { commandTrips, connectTrips, defaultTimeoutMs, type RedisNodeOptions } from './options.ts';
import { positionCommands, positionIn } from './position.ts';
import { briefQuestion } from './probe/brief-probe.ts';
import { historyOfInfo, parseInfo } from './probe/info.ts';
import { ServerProbe } from './probe/server-probe.ts';
import { WriteTrial } from './probe/write-trial.ts';
import { RedisReason } from './refusals.ts';
import { dropLink, resyncCommands } from './replication-link.ts';
import { LastProbe, pauseCommands } from './role-change.ts';
import { savedFile, startSave } from './snapshot.ts';
import { isStartOnlyReply, type NoAnswer } from './transport/classify-fault.ts';
import { type Connection, foreignView, garbledView } from './transport/connection.ts';
import { PersistentConnection } from './transport/persistent-connection.ts';

/**
 * The client for one Redis server (6.2 or later), over one persistent connection. No call rejects. A change
 * needs a claim of the epoch, is never sent twice, and takes at most `commandTimeoutMs` plus `allowanceMs()`,
 * even if it must reconnect and claim again. Outcomes give a `RedisReason`; `refused` with NotConnected or
 * NotClaimed means that nothing was sent.
 */
export class RedisNode implements Required<RedisNodePort> {
  readonly #connection: PersistentConnection;
  readonly #claim: EpochClaim;
  readonly #controllers: ControllerList;
  readonly #clients: ClientAccess = {
    send: (commands) => this.#send(commands),
    query: (commands) => this.query(commands),
    sendAside: (commands) => this.#connection.once(commands, checkTimeoutMs),
    list: (commands, timeoutMs) => this.#list(commands, timeoutMs),
  };
  readonly #demotion = new Demotion({
    ...this.#clients,
    onKilled: () => this.#controllers.noteClientsKilled(),
  });
  #promotion: Promotion | undefined;
  readonly #lastProbe = new LastProbe();
  readonly #commandTimeoutMs: number;
  readonly #probe: ServerProbe;
  readonly #writeTrial: WriteTrial | undefined;
  readonly #guard: ResyncGuard;
  readonly password: NodePassword | undefined;
  readonly access: UserAccess;
  readonly #options: RedisNodeOptions;
  readonly #link: LinkAddress;
  readonly #twins: TwinSurvey | undefined;
  #hasOtherAddresses = false;
  #address: Pick<RedisData, 'ip' | 'isBehindProxy' | 'ownAddress'> | undefined;
  /** From the last probe that got an answer. */
  #view: ServerView | undefined;

  constructor(options: RedisNodeOptions) {
    this.#options = options;
    this.#link = new LinkAddress(options, (commands) => this.query(commands));
    this.#connection = new PersistentConnection(options);
    const named = options.membership?.namedServerAt(options);
    this.#twins = named && new TwinSurvey(options, named);
    this.#writeTrial = options.triesWrites === true ? new WriteTrial(options) : undefined;
    this.#controllers = new ControllerList(options);
    this.#claim = new EpochClaim(this.#connection, options.connectionName, (connection, first, deadline) =>
      this.#controllers.read(connection, first, deadline),
    );
    this.#commandTimeoutMs = options.commandTimeoutMs ?? defaultTimeoutMs;
    const { password, username } = options;
    this.password = password && new NodePassword(password, options);
    const probe = new GuardProbe({ ...options, node: '', peers: [], ...options.member, username });
    this.#guard = new ResyncGuard(probe, () => this.#pipeline());
    this.#probe = new ServerProbe(options.managedSettings, this.password, options.member && probe);
    this.access = new UserAccess({
      username: options.username,
      userList: this.#probe.users,
      query: (commands) => {
        // The next probe must not reuse an older list of users.
        this.#probe.changing();
        return this.query(commands).then((reply) => (reply.kind === 'done' ? reply.value : undefined));
      },
      list: this.#clients.list,
    });
  }

  /** Probes in one round trip, and again if the connection is lost. With `mayRecall`, it may reuse recent settings. */
  async observe(mayRecall = false): Promise<RedisView> {
    const probed = await this.#link.annotate(await this.#observe(mayRecall));
    let view =
      probed.state === 'answers' && this.#address !== undefined ? { ...probed, ...this.#address } : probed;
    if (view.state === 'answers') {
      if (this.#twins !== undefined)
        view = { ...view, ...(await this.#twins.noted(view, this.#hasOtherAddresses)) };
      this.#view = view;
      this.#demotion.note(view);
    }
    return this.#writeTrial?.notedIn(view) ?? view;
  }

  async #observe(mayRecall: boolean): Promise<RedisView> {
    const floorMs = (this.#options.connectTimeoutMs ?? defaultTimeoutMs) + this.#commandTimeoutMs;
    const deadline = this.#connection.roundTrip.deadline(floorMs, connectTrips).ignoreStalls();
    for (let attempt = 1; attempt <= 3; attempt += 1) {
      const opened = await this.#connection.get(deadline);
      if (opened.kind === 'none') return opened.view;
      const timeoutMs = Math.min(this.#commandTimeoutMs + this.allowanceMs(), deadline.left);
      // The login took all the time. Nothing was asked, so nothing is known about the server.
      if (timeoutMs <= 0) return { state: 'silent' };
      const { connection } = opened;
      const { changes } = this.#probe;
      this.#noteReached(connection);
      const commands = this.#probe.commands(connection, mayRecall);
      const reply = await connection.run(commands, timeoutMs);
      if (reply.kind === 'answered') {
        this.#lastProbe.noteConnection(connection);
        const answers = this.#probe.settle(connection, commands, reply.answers);
        if (commands.at(-1) === briefQuestion) {
          const view = this.#probe.recalled(answers);
          if (view === undefined) continue;
          return view;
        }
        const { certificate } = this.#connection;
        const view = this.#probe.view(answers, { isFormer: connection.isFormer, certificate, changes });
        return this.#closeIfForeign(connection, view);
      }
      if (reply.kind === 'late') return { state: 'silent' };
      if (reply.kind === 'garbled') return garbledView;
    }
    return { state: 'unusable', detail: 'it closes its connections' };
  }

  #noteReached({ resolvedIp: ip, isBehindProxy, ownAddress, hasOtherAddresses }: Connection): void {
    this.#hasOtherAddresses = hasOtherAddresses;
    this.#address = ip === undefined ? undefined : { ip, ...(isBehindProxy && { isBehindProxy }) };
    if (ownAddress !== undefined) this.#address = { ...this.#address, ownAddress };
    if (ip !== undefined) this.#options.membership?.noteReached(this.#options, ip);
  }

  /** Disconnects if the server belongs to another group, which may have put its ID into masterauth since our login. */
  #closeIfForeign(connection: Connection, view: RedisView): RedisView {
    const standing = this.#options.membership?.standingOf(this.#options, this.#probe);
    if (view.state !== 'answers' || standing !== 'foreign') return view;
    connection.close();
    return foreignView(this.#probe);
  }

  /**
   * Returns options for another connection to the same IP, whose membership was checked. Rejects if it is unreachable.
   */
  async checkedOptions(): Promise<RedisNodeOptions> {
    const { host, tls } = this.#options;
    const opened = await this.#connection.get(this.#deadline(checkTimeoutMs).ignoreStalls());
    if (opened.kind === 'none') throw new Error(`it ${redisProblem(opened.view)}`);
    const secure = tls && { tls: { serverName: host, ...tls } };
    return { ...this.#options, host: opened.connection.resolvedIp ?? host, ...secure };
  }

  /** Tests a login over a new connection, and returns why it failed, if it did. The persistent one is untouched. */
  tryLogin(): Promise<NoAnswer | undefined> {
    return this.#connection.tryLogin();
  }

  claim(epoch: number): Promise<Outcome> {
    return this.#controllers.retryAfterScan(() => this.#claim.claim(epoch, this.#deadline().ignoreStalls()));
  }

  /**
   * Lists all controllers' connections, ours too. Waits for a background scan only if we just connected (`hasArrived`).
   */
  async controllers(hasArrived: boolean): Promise<Reply<{ found: readonly ListedClient[]; ownId: number }>> {
    const opened = await this.#claim.connected(this.#deadline().ignoreStalls());
    if (opened.kind !== 'ready') return opened;
    const { connection } = opened;
    const read = () => this.#controllers.read(connection, [], this.#deadline().ignoreStalls());
    if (hasArrived) this.#controllers.forgetUnlessRecent();
    const reply = await (hasArrived ? this.#controllers.retryAfterScan(read) : read());
    if (reply.kind !== 'done') return reply;
    this.#controllers.prepare();
    return { kind: 'done', value: { found: reply.value, ownId: connection.identity.id } };
  }

  async position(): Promise<Reply<ReplicationPosition>> {
    // After a timeout in a handover, this has to connect first.
    const deadline = this.#connection.roundTrip
      .deadline(this.#commandTimeoutMs, connectTrips + 1)
      .ignoreStalls();
    const opened = await this.#claim.connected(deadline);
    if (opened.kind !== 'ready') return opened;
    const baseCommands: Command[] = [...positionCommands, ['info', 'stats']];
    const commands = [...baseCommands, ...this.#demotion.queries];
    const reply = checkedReplyOf(await opened.connection.run(commands, deadline.left));
    if (reply.kind !== 'done') return reply;
    this.#lastProbe.noteConnection(opened.connection);
    const answers = reply.value.slice(0, baseCommands.length);
    this.#demotion.noteReplies(reply.value.slice(baseCommands.length));
    this.#demotion.notePosition(answers);
    return positionIn(answers);
  }

  /** Runs read-only commands, which need no claim. An error reply counts as an answer. */
  async query(commands: readonly Command[], timeoutMs?: number): Promise<Reply<readonly Answer[]>> {
    const deadline = this.#deadline(timeoutMs);
    const opened = await this.#claim.connected(deadline);
    if (opened.kind !== 'ready') return opened;
    return replyOf(await opened.connection.run(commands, deadline.left));
  }

  /** Runs commands that list clients. With many clients it uses a separate connection, so that no probe has to wait. */
  async #list(commands: readonly Command[], timeoutMs = longListMs): ReturnType<ClientAccess['list']> {
    const reply =
      (this.#view?.clients ?? 0) <= fewClients
        ? await this.query(commands)
        : replyOf(await this.#connection.once(commands, timeoutMs));
    return reply.kind === 'done' ? reply.value.map(linesOf) : [];
  }

  async connections(): Promise<readonly ClientConnection[] | undefined> {
    const [lines = []] = await this.#list([listClients]);
    // A list has at least the connection that asked for it.
    return lines.length === 0 ? undefined : connectionsIn(lines);
  }

  surveyClients(): Promise<void> {
    // Use a short timeout, because the programs are down meanwhile.
    return this.#demotion.survey(this.#commandTimeoutMs / 2);
  }

  async pauseWrites(milliseconds: number): Promise<Reply<ReplicationPosition>> {
    const baseCommands = [...pauseCommands(milliseconds), ...positionCommands];
    const reply = await this.#send([...baseCommands, ...this.#demotion.queries], 'countsAsProbe');
    if (reply.kind !== 'done') return reply;
    this.#demotion.noteReplies(reply.value.slice(baseCommands.length));
    return positionIn(reply.value.slice(1, baseCommands.length));
  }

  async resumeWrites(blockedBy?: 'pause' | 'failover'): Promise<Outcome> {
    const outcome = await this.#change(
      blockedBy === 'failover' ? ['failover', 'ABORT'] : ['client', 'UNPAUSE'],
    );
    if (outcome.kind === 'done') this.#writeTrial?.forget();
    return outcome;
  }

  async follow(primary: Endpoint, how?: 'verbatim'): Promise<Outcome> {
    const membership = how === undefined ? this.#options.membership : undefined;
    const { host, port } =
      membership?.replicaOfTarget(this.#options, primary, this.#view?.guard?.isOn === true) ?? primary;
    const reply = await this.#changeRole([...this.#demotion.begin(), ['replicaof', host, port]]);
    if (reply.kind !== 'done') return reply;
    return { kind: 'done', ...(reply.value && { detail: { offset: reply.value.offset } }) };
  }

  async promote(pauseMs?: number): Promise<Outcome> {
    this.#demotion.notePromotion();
    const reply = await this.#changeRole([...pauseCommands(pauseMs), ['replicaof', 'NO', 'ONE']]);
    this.#promotion = undefined;
    if (reply.kind === 'done') void this.announcePromotion(true);
    return reply.kind === 'done' ? { kind: 'done', ...(reply.value && { promoted: reply.value }) } : reply;
  }

  async announcePromotion(isUnderWay = false): Promise<Outcome> {
    this.#promotion ??= new Promotion(this.#clients, isUnderWay);
    await this.#promotion.announce(this.#demotion.forkHoldsSockets);
    return { kind: 'done' };
  }

  async #changeRole(commands: readonly Command[]): Promise<Reply<History | undefined>> {
    const reply = await this.#send([...commands, ['info', 'replication']], 'onlyAsProbed');
    if (reply.kind !== 'done') return reply;
    return { kind: 'done', value: historyOfInfo(parseInfo(textOf(reply.value.at(-1)))) };
  }

  dropClients(why?: 'demoted'): Promise<Outcome> {
    return this.#demotion.dropClients(why);
  }

  dropLateClients(seconds?: number): Promise<Outcome> {
    return this.#demotion.dropLateClients(seconds);
  }

  dropLink(): Promise<Outcome> {
    return dropLink((commands) => this.#send(commands, 'onlyAsProbed'));
  }

  async resyncFrom(primary: Endpoint): Promise<Outcome> {
    const reply = await this.#send(resyncCommands(primary), 'onlyAsProbed');
    return reply.kind === 'done' ? { kind: 'done' } : reply;
  }

  dropReplica(address: string): Promise<Outcome> {
    // Behind NAT the primary knows the replica by another address, and this closes nothing.
    return this.#change(['client', 'KILL', 'TYPE', 'replica', 'ADDR', address]);
  }

  persistConfig(): Promise<Outcome> {
    return this.#guard.save('configRewrites');
  }

  admitReplicas(replicas: readonly string[], runId: string): Promise<Outcome> {
    return this.#guard.admit(replicas, runId);
  }

  setGuard(on: boolean): Promise<Outcome> {
    return this.#guard.set(on);
  }

  /** Sends one CONFIG SET for each setting, since Redis 6.2 accepts only one pair, and stops at the first failure. */
  async setConfig(settings: Readonly<Record<string, string>>): Promise<Outcome> {
    for (const [name, value] of Object.entries(settings)) {
      const outcome = await this.#change(['config', 'SET', name, value]);
      if (outcome.kind === 'done') continue;
      const place = isStartOnlyReply(outcome.message) && { startOnly: [name] };
      return { ...outcome, ...place, message: `${name}: ${outcome.message}` };
    }
    return { kind: 'done' };
  }

  async setReplicationLogin(): Promise<Outcome> {
    const { password } = this.#options;
    return password === undefined ? noPassword : this.#guard.correctLogin(password);
  }

  async acceptPassword(): Promise<Outcome> {
    if (this.password === undefined) return noPassword;
    const opened = await this.#claim.connected(this.#deadline());
    if (opened.kind !== 'ready') return opened;
    const outcome = await this.#changePassword(
      this.password.acceptCommands(opened.connection.neededNoPassword),
    );
    if (outcome.kind !== 'done' || !opened.connection.isFormer) return outcome;
    const login = await this.#change(this.password.loginCommand());
    if (login.kind === 'done') Object.assign(opened.connection, { isFormer: false, neededNoPassword: false });
    return login;
  }

  async retirePassword(): Promise<Outcome> {
    if (this.password === undefined) return noPassword;
    const hashes = await this.passwordHashes();
    return hashes.kind === 'done' ? this.#changePassword(this.password.retireCommands(hashes.value)) : hashes;
  }

  async passwordHashes(): Promise<Reply<readonly string[]>> {
    if (this.password === undefined) return noPassword;
    const reply = await this.query([this.password.getUserCommand, listUsers]);
    if (reply.kind !== 'done') return reply;
    const [user, users] = reply.value;
    return { kind: 'done', value: this.password.hashesIn(user, list(users)) };
  }

  async setPasswordHash(hash: string, isAccepted: boolean): Promise<Outcome> {
    if (this.password === undefined) return noPassword;
    const reply = await this.#send([['config', 'GET', 'aclfile']]);
    if (reply.kind !== 'done') return reply;
    const outcome = await this.#changePassword(this.password.hashCommands(hash, isAccepted));
    return outcome.kind === 'done'
      ? { ...outcome, detail: { aclFile: list(reply.value[0])[1] ?? '' } }
      : outcome;
  }

  async endScript(): Promise<Outcome> {
    const script = failureOf(await this.#connection.once([['script', 'KILL']]));
    if (script?.message.includes('FUNCTION KILL') !== true) return script ?? { kind: 'done' };
    return failureOf(await this.#connection.once([['function', 'KILL']])) ?? { kind: 'done' };
  }

  startSave(command?: 'bgrewriteaof'): Promise<Outcome> {
    return startSave((commands) => this.#send(commands), command);
  }

  savedFile(): Promise<Reply<string>> {
    return savedFile((commands) => this.#send(commands));
  }

  async liveness(key: string): Promise<Reply<Liveness>> {
    const reply = await this.query([['time'], ['exists', key], ['getrange', key, 0, 63]]);
    return reply.kind === 'done' ? livenessInKey(reply.value) : reply;
  }

  expectRoleChange(): void {
    widenTcpWindow(this.#connection);
  }

  allowanceMs(): number {
    return this.#connection.roundTrip.allowanceMs(commandTrips);
  }

  onLost(listener: () => void): void {
    this.#connection.onLost(listener);
  }

  close(): void {
    this.#connection.close();
    this.#controllers.close();
    this.#writeTrial?.close();
  }

  #deadline(timeoutMs: number = this.#commandTimeoutMs): Deadline {
    return this.#connection.roundTrip.deadline(timeoutMs, commandTrips);
  }

  /** Changes the password and saves it with ACL SAVE. Without an ACL file, CONFIG REWRITE saves the users instead. */
  async #changePassword(commands: readonly Command[]): Promise<Outcome> {
    if (commands.length === 0) return { kind: 'done' };
    const changed = await this.#change(...commands);
    if (changed.kind !== 'done') return changed;
    return this.#guard.save('aclSaves');
  }

  async #pipeline(): Promise<Reply<Pipeline>> {
    const deadline = this.#deadline();
    const ready = await this.#claim.ready(deadline);
    if (ready.kind !== 'ready') return ready;
    const run = async (commands: readonly Command[]): ReturnType<Pipeline> => {
      this.#probe.changing();
      return replyOf(await runWithPadding(ready.connection, commands, deadline.left));
    };
    return { kind: 'done', value: Object.assign(run, { connection: ready.connection }) };
  }

  async #change(...commands: readonly Command[]): Promise<Outcome> {
    const reply = await this.#send(commands);
    return reply.kind === 'done' ? { kind: 'done' } : reply;
  }

  /**
   * Sends a change under the claimed epoch. 'onlyAsProbed' refuses it if Redis may have restarted since the last probe.
   */
  async #send(
    commands: readonly Command[],
    how?: 'countsAsProbe' | 'onlyAsProbed',
  ): Promise<Reply<readonly Answer[]>> {
    const deadline = this.#deadline();
    const ready = await this.#claim.ready(deadline);
    if (ready.kind !== 'ready') return ready;
    this.#probe.changing();
    const refusal = how === 'onlyAsProbed' ? this.#lastProbe.refusal(ready.connection) : undefined;
    if (refusal !== undefined) return refusal;
    const reply = checkedReplyOf(await runWithPadding(ready.connection, commands, deadline.left));
    // These commands have read the server's position, so a role change may rely on them as on a probe.
    if (how === 'countsAsProbe' && reply.kind === 'done') this.#lastProbe.noteConnection(ready.connection);
    return reply;
  }
}

const checkTimeoutMs = 10_000;

const noPassword = refused(RedisReason.InvalidSetting, 'spec.redis.auth gives no password to set.');
