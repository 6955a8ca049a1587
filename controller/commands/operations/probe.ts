import type { Status } from '../../../crd/status.ts';
import { turnsControllerAway } from '../../../reconcilers/facts/clients/turned-away.ts';
import { conditionOf, isStandbyReady, isTrue } from '../../../reconcilers/facts/condition-of.ts';
import { groupInForce } from '../../../reconcilers/facts/members.ts';
import { emptyMemory, type Memory, withNodeMemory } from '../../../reconcilers/facts/memory.ts';
import { addressOf, type NodeObservation, type Observation } from '../../../reconcilers/facts/observation.ts';
import type { Situation } from '../../../reconcilers/facts/situation.ts';
import { instantOf, type Wall } from '../../../reconcilers/facts/time/wall-clock.ts';
import { showsAnsweringHost } from '../../../reconcilers/fencing/units-set-up.ts';
import { Reason } from '../../../reconcilers/reasons.ts';
import { reconcile } from '../../../reconcilers/reconcile.ts';
import { recordedRival } from '../../../reconcilers/report/unconnected.ts';
import { monotonicClock } from '../../adapters/time/monotonic-clock.ts';
import { readClientNeeds } from '../../loop/pass/client-needs.ts';
import { Observer } from '../../loop/pass/observe.ts';
import { overridesOf } from '../../loop/pass/overrides.ts';
import { WallTracker } from '../../loop/pass/wall-tracker.ts';
import type { GroupAccess } from '../../ports/group-access.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';
import { type ControllerConnection, isLive } from '../../ports/presence.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import { whileOpen } from '../../ports/while-open.ts';
import type { GroupDocument, GroupView } from '../../serve/render/group-view.ts';
import { adviceIfStuck } from '../access/frozen-controller.ts';
import { closeNodes, connectNodes, type NodeSource } from './connect-nodes.ts';

type ProbeSource = NodeSource &
  GroupDocument &
  Pick<GroupAccess, 'specProblem' | 'record' | 'isControllerRunning'>;

const commandTimeoutMs = 500;
const maxRetryMs = 8_000;
const retryDelayMs = 200;

const unreachableHosts = ({ situation }: GroupView): readonly NodeObservation[] =>
  situation.observation.nodes.filter(({ host }) => host.state === 'silent');

/**
 * True if a Redis timed out although status has it as reachable. On a busy machine, this process may be the slow one.
 */
const hasUnconfirmedTimeout = ({ situation, recorded }: GroupView): boolean =>
  situation.observation.nodes.some(
    ({ name, redis }) =>
      redis.state === 'silent' && recorded.nodes?.some((node) => node.name === name && node.reachable),
  );

const isProbablySlow = (view: GroupView): boolean =>
  unreachableHosts(view).some(({ redis }) => redis.state === 'answers') ||
  (view.controllerRunning && hasUnconfirmedTimeout(view));

/** Hosts where this login is probably slow: Redis answers, and `units` in status shows that the controller got in. */
const hostsStillLoggingIn = (view: GroupView): readonly string[] =>
  unreachableHosts(view)
    .filter(({ redis }) => redis.state === 'answers')
    .map(({ name }) => name)
    .filter((name) => view.recorded.nodes?.some((node) => node.name === name && showsAnsweringHost(node)));

/** True if this probe timed out on a host that the controller reaches, or seems slow while status is fully healthy. */
const contradictsController = (view: GroupView): boolean =>
  view.controllerRunning &&
  (hostsStillLoggingIn(view).length > 0 ||
    (isTrue(view.recorded, 'Ready') &&
      isStandbyReady(view.situation.spec, view.recorded) &&
      isProbablySlow(view)));

/** A host answers later than status and Redis. After a move in between, the programs would seem misplaced or down. */
const mayBeOvertaken = ({ controllerRunning, recorded, decision }: GroupView): boolean =>
  controllerRunning &&
  isTrue(recorded, 'UnitsPlaced') &&
  conditionOf(decision.status, 'UnitsPlaced')?.status === 'False';

/**
 * Probes a group's nodes read-only, and computes what the controller would decide. For commands and standby
 * controllers.
 */
export class Prober {
  readonly #access: ProbeSource;
  readonly #nodes: readonly GroupNode[];
  readonly #clock = monotonicClock();
  readonly #observer = new Observer(this.#clock);
  readonly #wall = new WallTracker(this.#clock);

  constructor(access: ProbeSource, nodes: readonly GroupNode[]) {
    this.#access = access;
    this.#nodes = nodes;
  }

  /** Throws UnderstudyError when a secret is missing or a host cannot be reached by this version. */
  static async connect(access: ProbeSource): Promise<Prober> {
    const { status } = await access.record();
    return new Prober(access, await connectNodes(access, { status, commandTimeoutMs }));
  }

  /** Probes a second time after a timeout: the first connection may be slow. */
  async probeWithRetry(): Promise<GroupView> {
    const view = await this.probe();
    return unreachableHosts(view).length === 0 && !hasUnconfirmedTimeout(view) ? view : this.#probeAgain();
  }

  /**
   * Probes with retries, since a login to a busy machine may take seconds and must not get a change refused.
   * It retries a host whose Redis responds, which shows that the machine is up, and a Redis that the
   * controller reaches.
   */
  async probeBeforeChange(isSlow = isProbablySlow): Promise<GroupView> {
    const end = this.#clock.now() + maxRetryMs;
    let view = await this.probeWithRetry();
    while (isSlow(view) && this.#clock.now() < end) {
      await this.#clock.sleep(retryDelayMs);
      view = await this.#probeAgain();
    }
    const observation = await readClientNeeds(this.#nodes, view.situation.observation);
    const situation = { ...view.situation, observation };
    return { ...view, situation, decision: reconcile(situation) };
  }

  /** Uses a new `Observer`, so that a host that was unreachable gets its full timeout again. */
  #probeAgain(): Promise<GroupView> {
    return this.probe(new Observer(this.#clock));
  }

  async probe(observer = this.#observer): Promise<GroupView> {
    const view = await this.#view(observer);
    return mayBeOvertaken(view) ? this.#view(observer) : view;
  }

  async #view(observer: Observer): Promise<GroupView> {
    const { location, commandOptions, specProblem } = this.#access;
    const [record, isRunning, observation] = await Promise.all([
      this.#access.record(),
      this.#access.isControllerRunning(),
      observer.observe(this.#nodes),
    ]);
    const { group, status } = groupInForce({ group: this.#access.group, status: record.status });
    for (const node of this.#nodes) node.noteRecord?.(status);
    const connections = await this.#connections(observation);
    const known = this.#access.controllerAdvice;
    const evidence = { isRunning, connections: connections.flat() };
    const controllerAdvice = known.isStuck ? known : (adviceIfStuck(known, evidence) ?? known);
    const controllerRunning = isRunning && !controllerAdvice.isStuck;
    const controllers = controllerAdvice.isStuck ? [] : addressesOf(connections, observation);
    const now = this.#clock.now();
    const wall = this.#wall.read(status);
    const invalid =
      specProblem === undefined ? undefined : { reason: Reason.SpecInvalid, message: specProblem };
    const problem = (controllerRunning ? recordedRival(status) : undefined) ?? invalid;
    const situation: Situation = {
      spec: group.spec,
      generation: record.generation,
      overrides: overridesOf(group.metadata.annotations ?? {}),
      status,
      observation,
      memory: memoryFromStatus(status, { observation, now, wall }),
      now,
      wall,
      ...(problem === undefined ? {} : { problem }),
      isUnattended: !controllerRunning && controllers.length === 0,
      ...(commandOptions === undefined ? {} : { commandOptions }),
    };
    return {
      document: { location, group, commandOptions, controllerAdvice },
      controllerRunning,
      controllers,
      recorded: status,
      leader: record.leader,
      leaderProblem: record.leaderProblem,
      ...(record.problem === undefined ? {} : { recordProblem: record.problem }),
      situation,
      decision: reconcile(situation),
    };
  }

  /** The connections of this group's controllers, for each node that answers. */
  #connections({ nodes }: Observation): Promise<ControllerConnection[][]> {
    const { name } = this.#access.group.metadata;
    const answering = nodes.filter(({ redis }) => redis.state === 'answers').map((node) => node.name);
    const answeringNodes = this.#nodes.filter((node) => answering.includes(node.name));
    return Promise.all(
      answeringNodes.map(async ({ presence }) =>
        ((await presence?.list()) ?? []).filter(({ group }) => group === name),
      ),
    );
  }

  close(): void {
    closeNodes(this.#nodes);
  }
}

/** The live controllers' addresses, from the node that most are connected to: each keeps a connection to every node. */
export function addressesOf(
  byNode: readonly ControllerConnection[][],
  { nodes }: Observation,
): readonly string[] {
  const lists = byNode.map((connections) => connections.filter(isLive).map(({ address }) => address));
  const longest = lists.reduce((best, list) => (list.length > best.length ? list : best), []);
  // A controller has one connection per node, so it appears twice if two nodes point to the same server.
  const isDoubled = nodes.some(({ redis }) => redis.state === 'unusable' && redis.sameServerAs !== undefined);
  return isDoubled ? longest.slice(0, 1) : longest;
}

/**
 * Rebuilds part of the controller's memory from status and this probe: since when the primary has been
 * unavailable, and when each replica that was in sync last heard from it.
 */
export function memoryFromStatus(
  status: Status,
  { observation, now, wall }: Pick<Situation, 'observation' | 'now' | 'wall'>,
): Memory {
  let memory = downtimeMemory(status, wall);
  for (const { name, redis } of observation.nodes) {
    const wasInSync = status.nodes?.find((node) => node.name === name)?.inSync === true;
    if (!wasInSync || redis.state !== 'answers' || redis.role !== 'replica') continue;
    if (redis.linkDownSeconds === undefined) continue;
    const heard = { of: addressOf(redis), at: now - redis.linkDownSeconds * 1000 };
    memory = withNodeMemory(memory, name, { heard });
  }
  return memory;
}

function downtimeMemory({ currentPrimary, conditions }: Status, wall: Wall): Memory {
  const available = conditions?.find((condition) => condition.type === 'PrimaryAvailable');
  if (currentPrimary === undefined || available === undefined || available.status === 'True')
    return emptyMemory;
  const since = instantOf(wall, available.lastTransitionTime);
  return withNodeMemory(emptyMemory, currentPrimary, { redisDownSince: since, hostUnreachableSince: since });
}

/** Connects, probes and disconnects. It keeps retrying only while the result contradicts the running controller. */
export const probeOnce = (access: GroupAccess): Promise<GroupView> =>
  probeBeforeChange(access, contradictsController);

/** Connects, probes and disconnects, for a command that is about to change something. Slow nodes are retried. */
export async function probeBeforeChange(access: GroupAccess, isSlow = isProbablySlow): Promise<GroupView> {
  return whileOpen(await Prober.connect(access), (prober) => prober.probeBeforeChange(isSlow));
}

/**
 * Thrown when the running controller reaches a node that this process does not. Recorded status is more reliable then.
 */
export class HiddenNodesError extends UnderstudyError {
  constructor(message: string) {
    super('NotSupported', message);
  }
}

/**
 * Probes the nodes. Throws HiddenNodesError if the controller reaches a node that the caller does not: a
 * firewall, a slow login or a full Redis must not look like an outage.
 */
export async function reliableProbe(
  access: GroupAccess,
  probe: typeof probeOnce = probeOnce,
): Promise<GroupView> {
  const view = await probe(access);
  const why = whyUnreliable(view, access.isRemote);
  if (why !== undefined) throw new HiddenNodesError(why);
  return view;
}

/** Explains which nodes this probe missed although the controller is connected to them. undefined if there are none. */
export function whyUnreliable(view: GroupView, isRemote = false): string | undefined {
  if (!isRecordCurrent(view)) return undefined;
  const hidden = (isRemote ? hiddenNodes(view) : hostsStillLoggingIn(view)).join(', ');
  if (hidden !== '')
    return isRemote
      ? `This machine cannot reach ${hidden}, although the controller can. Probing needs access to the Redis and SSH ports of the nodes.`
      : `This command's SSH login to ${hidden} timed out, although the controller is connected there.`;
  const lines = view.situation.observation.nodes.flatMap(({ name, redis }) => {
    const isReached = view.recorded.nodes?.some((node) => node.name === name && node.reachable);
    if (!isReached || !turnsControllerAway(redis) || !('detail' in redis)) return [];
    const step =
      redis.state === 'unauthorised'
        ? `Make the password of spec.redis.auth and requirepass on ${name} agree.`
        : `Close some of its clients, or raise maxclients on ${name}.`;
    return `Redis on ${name} turned this command's probe away (${redis.detail}), although the controller is connected there. ${step}`;
  });
  return lines.length === 0 ? undefined : lines.join('\n');
}

/**
 * True if this probe missed a node that the controller reaches. A closed port does not count: it is closed for both.
 */
export function knowsLessThanController(view: GroupView): boolean {
  const { problem, observation } = view.situation;
  if (!isRecordCurrent(view) || problem?.reason === Reason.OtherController) return false;
  const hidden = hiddenNodes(view);
  return observation.nodes.some(
    ({ name, redis }) => hidden.includes(name) && (redis.state === 'answers' || redis.state === 'silent'),
  );
}

/** True if a controller keeps status current. Such a controller is connected to every Redis that answers. */
const isRecordCurrent = ({ controllerRunning, controllers, situation }: GroupView): boolean =>
  controllerRunning &&
  (controllers.length > 0 || situation.observation.nodes.every(({ redis }) => redis.state !== 'answers'));

function hiddenNodes({ situation, recorded }: GroupView): string[] {
  return situation.observation.nodes.flatMap(({ name, redis, host }) => {
    const recordedNode = recorded.nodes?.find((node) => node.name === name);
    const isRedisHidden = recordedNode?.reachable === true && redis.state !== 'answers';
    const isHostHidden =
      showsAnsweringHost(recordedNode) && host.state !== 'answers' && host.state !== 'none';
    return isRedisHidden || isHostHidden ? [name] : [];
  });
}
