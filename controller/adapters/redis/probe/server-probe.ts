import type { RedisData, RedisView } from '../../../../reconcilers/facts/observation.ts';
import { dualChannel } from '../../../../reconcilers/facts/replication/server-bugs.ts';
import { type Answer, type Command, errorOf, list, textOf } from '../answers.ts';
import { GuardProbe } from '../guard/guard-probe.ts';
import { listUsers } from '../guard/guard-state.ts';
import type { NodePassword } from '../node-password.ts';
import { isInHandshake, linkQuestion } from '../replication-link.ts';
import { viewOfErrorReply } from '../transport/classify-fault.ts';
import { AllSettings } from './all-settings.ts';
import { briefQuestion, briefView, type FullProbe } from './brief-probe.ts';
import { CommandTrial } from './command-trial.ts';
import { clockIn, modulesIn, type NonInfoFacts, parseInfo, viewOfInfo } from './info.ts';
import { StopSign } from './stop-sign.ts';
import { UnappendedWrites } from './unappended-writes.ts';
import { UserList } from './user-list.ts';

/** Sentinels that monitor a Redis subscribe to this channel on it (sentinel.c, SENTINEL_HELLO_CHANNEL). */
const sentinelChannel = '__sentinel__:hello';
/** A pod's stop hook subscribes to this channel before it lets Redis stop (docs/statefulset.md). */
const stoppingChannel = '__understudy__:stopping';
/** A pod that no controller has set up subscribes to this channel on another pod's Redis. See PodNotListed. */
const unlistedChannel = '__understudy__:unlisted';

/** The sections of INFO that `viewOfInfo` reads from. */
const sections = [
  'server',
  'clients',
  'memory',
  'persistence',
  'stats',
  'replication',
  'modules',
  'errorstats',
  'keyspace',
];

const alwaysReadSettings = [
  'replica-priority',
  'replica-announced',
  'replica-ignore-maxmemory',
  'repl-diskless-sync',
  dualChannel,
  'masterauth',
  'masteruser',
  'aclfile',
];

/** Read only in a group without a password, to notice one that was set by hand. Its value is never reported. */
const requirepass = 'requirepass';

/** Asked once per connection. A lower count reveals commands that `rename-command` has disabled. */
const countQuestion: Command = ['command', 'COUNT'];

/** Optional commands: not every probe sends them, or the user may lack the right. A refusal is no fault of the node. */
const optionalCommands: ReadonlySet<Command> = new Set([
  UserList.question,
  AllSettings.question,
  countQuestion,
  ...CommandTrial.questions,
  ...GuardProbe.questions,
  linkQuestion,
]);

const briefOnly: readonly Command[] = [briefQuestion];

/** The time (ms), unaffected by steps of our wall clock. Nodes that are probed at different moments share it. */
const steadyTime = (): number => performance.timeOrigin + performance.now();

interface ProbeOptions {
  /** The connection logged in with a previous password. */
  readonly isFormer?: boolean;
  readonly certificate?: RedisData['certificate'];
  /** The value of `ServerProbe.changes` when the probe was sent. */
  readonly changes?: number;
}

interface ShownSettings {
  /** The answers to CONFIG GET. */
  readonly pairs: readonly string[];
  readonly shown: ReadonlyMap<string, string>;
  readonly config: Readonly<Record<string, string>>;
}

/**
 * Builds a probe's commands and parses the replies. Call `commands`, `settle`, then `view` (or `recalled`, if brief).
 */
export class ServerProbe {
  readonly users: UserList = new UserList();
  readonly #managed: ReadonlySet<string>;
  readonly #separate: readonly Command[];
  readonly #combined: readonly Command[];
  readonly #allSettings = new AllSettings();
  /** Tests whether Redis would accept the commands of a failover. */
  readonly #trial = new CommandTrial();
  readonly #stopSign = new StopSign();
  readonly #unappended = new UnappendedWrites();
  readonly #guard: GuardProbe | undefined;
  readonly #password: NodePassword | undefined;
  #changes = 0;
  #askedAt = 0;
  /** The connection whose server is known to accept several names in one command. */
  #combinesOn: object | undefined;
  #isLinkDown = false;
  /** The reply to ROLE, which is sent only while a replica's link is down. */
  #roleReply: Answer | undefined;
  #lastSettings: ShownSettings | undefined;
  /** What a brief probe reuses. undefined: the next probe must be a full one. */
  #lastFull: FullProbe | undefined;
  /** The last COMMAND COUNT, and its connection. `count` is absent if the ACL forbids the command. */
  #commandCount: { readonly connection: object; readonly count: number | undefined } | undefined;

  constructor(managedSettings: readonly string[], password?: NodePassword, guard?: GuardProbe) {
    this.#guard = guard;
    const unexpected = password === undefined ? [requirepass] : [];
    const settings = [...new Set([...alwaysReadSettings, ...unexpected, ...managedSettings])];
    this.#managed = new Set(managedSettings);
    this.#password = password;
    const subscribers: Command = ['pubsub', 'NUMSUB', sentinelChannel, stoppingChannel, unlistedChannel];
    const asked = password?.probeCommand === undefined ? [] : [password.probeCommand];
    const configGets = settings.map((name): Command => ['config', 'GET', name]);
    this.#separate = [['info'], subscribers, ...configGets, ...asked];
    this.#combined = [['info', ...sections], subscribers, ['config', 'GET', ...settings], ...asked];
  }

  /**
   * Returns the next probe's commands. `mayRecall` allows a brief probe, which reuses values that rarely change. The
   * first probe on a connection finds out whether INFO and CONFIG GET accept several names, as since 7.0.
   */
  commands(connection: object, mayRecall = false): readonly Command[] {
    const optional = [
      ...(this.users.isDue() ? [UserList.question] : []),
      ...(this.#trial.isDue(connection, this.users.known) ? CommandTrial.questions : []),
      ...(this.#commandCount?.connection !== connection ? [countQuestion] : []),
      ...(this.#isLinkDown ? [linkQuestion] : []),
    ];
    const isBrief = mayRecall && !this.#isLinkDown && this.#lastFull?.connection === connection;
    if (isBrief) return optional.length === 0 ? briefOnly : [...optional, briefQuestion];
    this.#askedAt = steadyTime();
    if (this.#allSettings.isDue(connection)) optional.push(AllSettings.question);
    const guard = this.#guard?.commands(connection) ?? [];
    // With thousands of users the reply has megabytes, so the guard's ACL LIST also serves as the user list's.
    const own = optional.filter((command) => command !== UserList.question || !guard.includes(listUsers));
    return [...own, ...guard, ...(this.#combinesOn === connection ? this.#combined : this.#separate)];
  }

  /** The view from a brief probe's answer, as returned by `settle`. undefined: a full probe is needed. */
  recalled([answer]: readonly Answer[]): RedisView | undefined {
    const view = answer && this.#lastFull && briefView(answer, this.#lastFull);
    if (view?.state !== 'answers') this.#lastFull = undefined;
    return view;
  }

  /** Counts our changes to the server. A reply that was requested before a change is not cached. */
  get changes(): number {
    return this.#changes;
  }

  /** As of the last full probe. */
  get masterauth(): string | undefined {
    return this.#lastSettings?.shown.get('masterauth');
  }

  /** Drops the cached answers, since we are about to change something on the server. */
  changing(): void {
    this.#changes += 1;
    this.#guard?.forget();
    this.#lastFull = undefined;
  }

  /** Consumes the replies to the optional commands. Returns the others, for `view` or, if brief, `recalled`. */
  settle(connection: object, commands: readonly Command[], answers: readonly Answer[]): readonly Answer[] {
    if (commands === briefOnly) return answers;
    const answerTo = (question: Command): Answer | undefined => answers[commands.indexOf(question)];
    const users = answerTo(UserList.question) ?? answerTo(listUsers);
    if (users !== undefined) this.users.take(users);
    const settings = answerTo(AllSettings.question);
    if (settings !== undefined) this.#allSettings.take(connection, settings);
    const trials = CommandTrial.questions.map(answerTo);
    if (!trials.includes(undefined)) this.#trial.take(connection, this.users.known, trials);
    const count = answerTo(countQuestion);
    if (count !== undefined && !/^(LOADING|BUSY)\b/.test(errorOf(count)))
      this.#commandCount = { connection, count: 'error' in count ? undefined : Number(count.value) };
    this.#guard?.take(connection, answerTo);
    this.#roleReply = answerTo(linkQuestion);
    const required = answers.filter((_, at) => !optionalCommands.has(commands[at] ?? linkQuestion));
    if (this.#combinesOn !== connection && takesSeveralNames(required)) this.#combinesOn = connection;
    return required;
  }

  view(
    answers: readonly Answer[],
    { isFormer = false, certificate, changes = this.#changes }: ProbeOptions,
  ): RedisView {
    const password = this.#password?.standing(answers, isFormer, this.users.lines);
    // The last answer is about the password. A refusal there does not mean that the node is unhealthy.
    const required = this.#password?.probeCommand === undefined ? answers : answers.slice(0, -1);
    const fault = required.find((answer) => 'error' in answer);
    this.#lastFull = undefined;
    if (fault !== undefined) return viewOfErrorReply(fault.error);
    const [info, subscribers, ...settings] = required;
    const { shown, config } = this.#settingsIn(settings);
    const replicationLogin = this.#password?.replicationLogin(
      shown.get('masterauth'),
      shown.get('masteruser'),
    );
    const fields = parseInfo(textOf(info));
    const isStopping = this.#stopSign.isShownIn(fields) || Number(list(subscribers)[3] ?? 0) > 0;
    const beside: NonInfoFacts = {
      otherAgent: Number(list(subscribers)[1] ?? 0) > 0,
      ...(isStopping && { isStopping }),
      ...(Number(list(subscribers)[5] ?? 0) > 0 && { hasUnlistedPod: true }),
      priority: Number(shown.get('replica-priority') ?? 0),
      ...(shown.get('replica-announced') === 'no' && { isUnannounced: true }),
      ...(shown.get('replica-ignore-maxmemory') === 'no' && { evictsAsReplica: true }),
      ...(shown.get('repl-diskless-sync') === 'no' && { syncsViaDisk: true }),
      ...(shown.get(dualChannel) === 'yes' && { usesDualChannel: true }),
      config,
      ...(this.#allSettings.known && { allSettings: this.#allSettings.known }),
      ...modulesIn(textOf(info)),
      ...clockIn(fields, this.#askedAt, steadyTime()),
      ...(this.users.known === undefined ? {} : { users: this.users.known }),
      ...(shown.get(requirepass) ? { hasRequirepass: true } : {}),
      ...(replicationLogin === undefined ? {} : { replicationLogin }),
      ...(password === undefined ? {} : { password }),
      ...(this.#guard && { guard: this.#guard.view(info, shown) }),
      ...(certificate && { certificate }),
      ...this.#trial.found,
      ...(this.#commandCount?.count ? { commands: this.#commandCount.count } : {}),
    };
    if (changes !== this.#changes) this.#guard?.forget();
    const view = this.#unappended.countedIn(viewOfInfo(fields, beside), fields);
    // Allow brief probes only on a steady Redis 7 or later, and not while each probe must check a password rotation.
    const over = this.#combinesOn;
    const isSteady = view.state === 'answers' && (view.role === 'primary' || view.link === 'up');
    if (over !== undefined && isSteady && !this.#password?.mayHaveOthers && changes === this.#changes)
      this.#lastFull = { connection: over, fields, beside };
    const isReplica = view.state === 'answers' && view.role === 'replica';
    this.#isLinkDown = isReplica && view.link === 'down';
    return isReplica && this.#isLinkDown && isInHandshake(this.#roleReply)
      ? { ...view, isInHandshake: true }
      : view;
  }

  /** Parses the replies to CONFIG GET. Reuses the last result if they are unchanged, since comparing is cheaper. */
  #settingsIn(answers: readonly Answer[]): ShownSettings {
    const pairs = answers.flatMap(list);
    const known = this.#lastSettings;
    if (known?.pairs.length === pairs.length && known.pairs.every((word, at) => word === pairs[at]))
      return known;
    const shown = new Map<string, string>();
    for (let at = 0; at + 1 < pairs.length; at += 2) shown.set(pairs[at] ?? '', pairs[at + 1] ?? '');
    const reported = [...shown].filter(
      ([name]) => this.#managed.has(name) || (name !== requirepass && !alwaysReadSettings.includes(name)),
    );
    this.#lastSettings = { pairs, shown, config: Object.fromEntries(reported) };
    return this.#lastSettings;
  }
}

/** Whether these answers come from a server that accepts several names in one command: Redis since 7.0. */
function takesSeveralNames([info]: readonly Answer[]): boolean {
  const version = /^redis_version:(\d+)/m.exec(textOf(info))?.[1];
  return Number(version ?? 0) >= 7;
}
