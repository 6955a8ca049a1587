import { randomBytes } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ApiFault } from '../../../controller/adapters/stores/kubernetes/api-fault.ts';
import {
  type ApiCall,
  KubeAccess,
  type KubeObject,
  PatchType,
} from '../../../controller/adapters/stores/kubernetes/kube-access.ts';
import { lostKeys } from '../../../controller/commands/demo/missing-keys.ts';
import { Traffic } from '../../../controller/commands/demo/traffic/traffic.ts';
import type { Status } from '../../../crd/status.ts';
import type { ConditionType } from '../../../reconcilers/reasons.ts';
import type { LogLine } from '../../support/controller/controller-log.ts';
import { FaultProxy } from '../../support/network/fault-proxy.ts';
import { groupManifest } from '../../support/redis/group-manifest.ts';
import { pairOf, type RedisPair } from '../../support/redis/redis-pair.ts';
import type { RedisServer } from '../../support/redis/redis-server.ts';
import { RedisStage } from '../../support/redis/redis-stage.ts';
import { type UntilOptions, until } from '../../support/redis/until.ts';
import { Bots, botUnit } from './bots.ts';
import { ClusterController } from './cluster-controller.ts';
import { type Effect, RedisWitness, witnessed } from './redis-witness.ts';

const root = '/apis/understudy.dev/v1alpha1';
const group = 'pair';
const secret = 'redis-auth';
/** What is to come, comes within this (ms), on a machine that is shared with others. */
const patienceMs = 60_000;

export interface StageOptions {
  /** Of an administrator of the API server. */
  readonly kubeconfig: string;
  /** Over the usual spec, as a merge patch would do it. */
  readonly spec?: Readonly<Record<string, unknown>>;
  /** Absent: there from the start. */
  readonly without?: 'group' | 'secret';
  /** A bot runs beside the primary, on hosts that are folders of this machine. */
  readonly units?: boolean;
  /** Nodes may get such hosts later. */
  readonly folderHosts?: boolean;
}

export type NodeName = 'a' | 'b';

/** A namespace with a real Redis pair (node a leads at first), the Secret of its password and a group. */
export class FailoverStage extends RedisStage {
  readonly namespace = `stage-${randomBytes(4).toString('hex')}`;
  readonly access: KubeAccess;
  readonly #options: StageOptions;
  readonly #proxies: FaultProxy[] = [];
  readonly #traffic: Traffic[] = [];
  #bots: Bots | undefined;

  private constructor(options: StageOptions) {
    super({ server: { settings: witnessed }, hosts: options.units === true });
    this.#options = options;
    this.access = KubeAccess.from(options.kubeconfig);
  }

  static async raise(options: StageOptions): Promise<FailoverStage> {
    const stage = new FailoverStage(options);
    try {
      await stage.startServers({ inSync: true });
      if (options.units === true) stage.#bots = new Bots(stage);
      const body = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: stage.namespace } };
      await stage.call({ method: 'POST', path: '/api/v1/namespaces', body });
      if (options.without !== 'secret') await stage.createSecret();
      if (options.without !== 'group') await stage.createGroup();
      return stage;
    } catch (cause) {
      await stage.dispose();
      throw cause;
    }
  }

  /** For the group, as the store calls it and the log names it. */
  get key(): string {
    return `${this.namespace}/${group}`;
  }

  get path(): string {
    return `${root}/namespaces/${this.namespace}/failovergroups/${group}`;
  }

  get kubeconfig(): string {
    return this.#options.kubeconfig;
  }

  server(node: NodeName): RedisServer {
    return this.node(node);
  }

  get pair(): RedisPair {
    return pairOf(this);
  }

  /** As somebody with all rights. Tried again while the API server is away. */
  async call(call: ApiCall): Promise<KubeObject> {
    return until(`${call.method} ${call.path}`, async () => {
      try {
        return await this.access.call({ timeoutMs: 10_000, ...call });
      } catch (cause) {
        if (cause instanceof ApiFault && cause.code === 'Unavailable') return undefined;
        throw cause;
      }
    });
  }

  async createSecret(): Promise<void> {
    await this.call({
      method: 'POST',
      path: `/api/v1/namespaces/${this.namespace}/secrets`,
      body: {
        apiVersion: 'v1',
        kind: 'Secret',
        metadata: { name: secret },
        data: { password: Buffer.from(this.pair.primary.password).toString('base64') },
      },
    });
  }

  /** `spec`: over the usual one. */
  async createGroup(spec: Readonly<Record<string, unknown>> = {}): Promise<void> {
    await this.call({
      method: 'POST',
      path: `${root}/namespaces/${this.namespace}/failovergroups`,
      body: groupManifest(group, {
        primary: 'a',
        nodes: this.nodeSpecs,
        redis: { auth: { passwordFrom: { secret: { name: secret, key: 'password' } } } },
        failover: { cooldownSeconds: 0 },
        switchover: { trialSeconds: 0 },
        ...(this.#bots && { units: [{ name: botUnit }] }),
        ...this.#options.spec,
        ...spec,
      }),
    });
  }

  /** As `kubectl patch --type merge` does. */
  async patch(body: Readonly<Record<string, unknown>>): Promise<KubeObject> {
    return this.call({ method: 'PATCH', path: this.path, body, patch: PatchType.Merge });
  }

  async patchSpec(spec: Readonly<Record<string, unknown>>): Promise<KubeObject> {
    return this.patch({ spec });
  }

  async patchStatus(status: Readonly<Record<string, unknown>>): Promise<KubeObject> {
    return this.call({
      method: 'PATCH',
      path: `${this.path}/status`,
      body: { status },
      patch: PatchType.Merge,
    });
  }

  async deleteGroup(): Promise<void> {
    await this.call({ method: 'DELETE', path: this.path });
  }

  /** undefined: there is none, or nobody can say so now. */
  async object(): Promise<KubeObject | undefined> {
    try {
      return await this.access.call({ method: 'GET', path: this.path });
    } catch (cause) {
      if (cause instanceof ApiFault) return undefined;
      throw cause;
    }
  }

  async isGone(): Promise<boolean> {
    try {
      await this.access.call({ method: 'GET', path: this.path });
      return false;
    } catch (cause) {
      return cause instanceof ApiFault && cause.code === 'NotFound';
    }
  }

  override async status(): Promise<Status> {
    return ((await this.object())?.status ?? {}) as Status;
  }

  /** Each poll is a request to the API server. */
  override untilStatus(
    what: string,
    fits: (status: Status) => boolean | undefined,
    options: UntilOptions = {},
  ): Promise<Status> {
    return super.untilStatus(what, fits, { everyMs: 50, ...options });
  }

  /** The node leads, nothing is under way, and the group is as it should be. */
  async untilLed(by: NodeName, timeoutMs = patienceMs): Promise<Status> {
    return this.untilStatus(
      `${by} leads and all is well`,
      (status) =>
        status.currentPrimary === by &&
        status.transition === undefined &&
        condition(status, 'Ready') === 'True' &&
        condition(status, 'ReplicaInSync') === 'True',
      { timeoutMs },
    );
  }

  /** Resolves when two more probes have found nothing to do, so the controller's start-up is over. */
  async untilCalm(controller: ClusterController): Promise<void> {
    for (let round = 1; ; round += 1) {
      const marks = await this.marks();
      await this.probed(controller, 2, 'a');
      const effects = await this.effects(controller, marks);
      if (effects.length === 0) return;
      if (round === 12) throw new Error(`the controller keeps acting: ${JSON.stringify(effects)}`);
    }
  }

  /** Started here, ended with the stage. `through`: a proxy to the API server. */
  controller(
    identity: string,
    options: { kubeconfig?: string; leaseNamespace?: string; selector?: string } = {},
  ) {
    const controller = new ClusterController({
      ...options,
      kubeconfig: options.kubeconfig ?? this.kubeconfig,
      leaseNamespace: options.leaseNamespace ?? this.namespace,
      namespace: this.namespace,
      identity,
      address: `127.0.0.${11 + this.controllers.length}`,
      folderHosts: this.#options.folderHosts ?? this.#bots !== undefined,
    });
    this.controllers.push(controller);
    return controller;
  }

  /** A controller's own way to the API server, and the kubeconfig that leads along it. */
  async proxy(): Promise<{ proxy: FaultProxy; kubeconfig: string }> {
    const text = await readFile(this.kubeconfig, 'utf8');
    const port = Number(/https:\/\/127\.0\.0\.1:(\d+)/.exec(text)?.[1]);
    const proxy = await FaultProxy.start(port);
    this.#proxies.push(proxy);
    const kubeconfig = join(this.folder, `kubeconfig-${this.#proxies.length}`);
    await writeFile(kubeconfig, text.replace(`127.0.0.1:${port}`, `127.0.0.1:${proxy.port}`), {
      mode: 0o600,
    });
    return { proxy, kubeconfig };
  }

  /** Writers beside everything that happens; ended with the stage. */
  async traffic(): Promise<Traffic> {
    const endpoints = this.nodes.map(({ endpoint }) => endpoint);
    const traffic = await Traffic.start({
      endpoints,
      password: this.pair.primary.password,
      writers: 2,
      restMs: 2,
    });
    this.#traffic.push(traffic);
    return traffic;
  }

  /** Ends the writing, and counts what was acknowledged and is not at the node. */
  async lost(traffic: Traffic, at: NodeName): Promise<number> {
    await traffic.stop();
    const { acked } = await traffic.report();
    return (await lostKeys(acked, this.server(at).address)).length;
  }

  /** Everything that the controller had both servers do, since the marks when they are given. */
  async effects(
    { address }: ClusterController,
    marks: Partial<Readonly<Record<NodeName, number>>> = {},
  ): Promise<(Effect & { readonly node: NodeName })[]> {
    const all: (Effect & { readonly node: NodeName })[] = [];
    for (const node of nodes) {
      if (this.server(node).pid === undefined) continue;
      const after = marks[node] ?? -1;
      const found = await new RedisWitness(this.server(node)).effects({ after, from: address });
      all.push(...found.map((effect) => ({ ...effect, node })));
    }
    return all;
  }

  /** What comes later has a higher number. */
  async marks(): Promise<Partial<Record<NodeName, number>>> {
    const marks: Partial<Record<NodeName, number>> = {};
    for (const node of nodes)
      if (this.server(node).pid !== undefined) marks[node] = await new RedisWitness(this.server(node)).mark();
    return marks;
  }

  /** Resolves when the controller has probed the node this many times since the mark. Time is measured in passes. */
  async probed({ address, identity }: ClusterController, times: number, at: NodeName): Promise<void> {
    const witness = new RedisWitness(this.server(at));
    const after = await witness.mark();
    try {
      const enough = async () => (await witness.probes({ after, from: address })) >= times;
      await until(`${identity} to look at ${at} ${times} times`, enough, {
        timeoutMs: patienceMs,
        everyMs: 250,
      });
    } catch (cause) {
      throw new Error(`${String(cause)}\n${this.logs()}`);
    }
  }

  /** The nodes on which the bot runs now, and whether there were ever two at once. */
  async bots(): Promise<{ readonly on: readonly string[]; readonly everTwo: boolean }> {
    if (this.#bots === undefined) throw new Error('the group has no units');
    return this.#bots.probe();
  }

  role(node: NodeName): Promise<string | undefined> {
    return this.node(node).info('role');
  }

  async roles(): Promise<Record<NodeName, string | undefined>> {
    return { a: await this.role('a'), b: await this.role('b') };
  }

  /** A line of this stage's group. */
  own(fits: (line: LogLine) => boolean): (line: LogLine) => boolean {
    return (line) => line.group === this.key && fits(line);
  }

  async dispose(): Promise<void> {
    for (const proxy of this.#proxies) proxy.stop();
    for (const traffic of this.#traffic) await traffic.close();
    await this.stop();
  }
}

const nodes: readonly NodeName[] = ['a', 'b'];

export function condition(status: Status, type: ConditionType): string | undefined {
  return status.conditions?.find((one) => one.type === type)?.status;
}

export function reasonOf(status: Status, type: ConditionType): string | undefined {
  return status.conditions?.find((one) => one.type === type)?.reason;
}

export function messageOf(status: Status, type: ConditionType): string {
  return status.conditions?.find((one) => one.type === type)?.message ?? '';
}
