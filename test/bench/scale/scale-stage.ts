import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { KubeAccess } from '../../../controller/adapters/stores/kubernetes/kube-access.ts';
import type { ApiServer } from '../../e2e/kubernetes/api-server.ts';
import { freePort } from '../../support/redis/free-port.ts';
import type { Contest } from '../contest.ts';
import { type ApiRates, apiRates, type Figures, figuresOf } from './api-rates.ts';
import { type CostAtRest, costAtRest } from './cost-at-rest.ts';
import { type Deaths, measureDeaths } from './deaths.ts';
import { controllerFigures } from './figures.ts';
import { ControllerUnderLoad, WorldProcess } from './played-processes.ts';
import { type MassFailure, massFailure, throttle } from './real/mass-failure.ts';
import { type Fault, type Promotions, RealPairs } from './real/real-pairs.ts';
import { SentinelQuorum } from './real/sentinel-quorum.ts';
import { ReferenceSentinel } from './reference-sentinel.ts';
import { realGroup, scaleGroup, secretName } from './scale-group.ts';

/** What so many converged groups cost, and how fast they fail over: without the deaths when only the rest was asked for. */
export interface ScaleStep extends AtRest, Partial<Deaths>, Partial<MassFailures> {
  readonly groups: number;
  /** From the start of the controller until all was recorded and nothing was left to do. */
  readonly settledSeconds: number;
}

/** A third of the real primaries fail at once. */
interface MassFailures {
  readonly massFailure: MassFailure;
  readonly sentinelMassFailure: Promotions;
  /** Each controller has a quarter of a core. */
  readonly throttledMassFailure: MassFailure;
}

interface AtRest extends CostAtRest {
  readonly seconds: number;
  readonly passesPerSecond: number;
  /** Actions of the controller while nothing happened, and commands to simulated nodes that change something. */
  readonly actions: number;
  readonly changes?: number;
  readonly api: ApiRates;
}

export interface ScaleOptions {
  readonly groups: number;
  /** Controllers that share the groups, each with a selector if there are several. */
  readonly shards: number;
  readonly seconds: number;
  readonly probeMs: number;
  readonly failAtOnce: number;
  readonly rounds: number;
  /** No primary dies. */
  readonly atRest: boolean;
  /** Real pairs, each in a namespace of its own. */
  readonly real: boolean;
  readonly fault: Fault;
  readonly contest: Contest;
  readonly progress: (line: string) => void;
  /** A folder for the log and the profiles of the controller: of its start, the steady state and the failures. */
  readonly profiles?: string;
}

const patienceMs = 400_000;
/** How often Prometheus reads the controller's figures. */
const scrapeMs = 15_000;
/** How long nothing may have been done before that counts as steady. */
const calmMs = 3_000;
const creationsAtOnce = 20;
/** A group at rest gets one full pass in this time. */
const profileMs = 30_000;

/** So many groups with their nodes and controllers. */
export class ScaleStage {
  readonly #server: ApiServer;
  readonly #options: ScaleOptions;
  readonly #access: KubeAccess;
  readonly #world = new WorldProcess();
  readonly #pairs = new RealPairs();
  readonly #quorum = new SentinelQuorum();
  readonly #controllers: readonly ControllerUnderLoad[];
  readonly #log: string;
  readonly #https: string[] = [];
  #scraping: NodeJS.Timeout | undefined;
  #namespace = '';
  #ports: readonly (readonly [number, number])[] = [];
  readonly #password = randomBytes(16).toString('hex');

  constructor(server: ApiServer, options: ScaleOptions) {
    this.#server = server;
    this.#options = options;
    this.#access = KubeAccess.from(server.kubeconfig);
    this.#log = join(options.profiles ?? server.folder, `controller-${options.groups}.log`);
    this.#controllers = Array.from({ length: options.shards }, () => new ControllerUnderLoad(this.#log));
    this.#world.news.on('message', (message) => {
      if (message.kind === 'died') for (const controller of this.#controllers) controller.send(message);
    });
  }

  async measure(): Promise<ScaleStep> {
    const { groups, progress, atRest, real, contest } = this.#options;
    progress(`${groups} groups: made`);
    this.#namespace = await this.#server.createNamespace('scale');
    await (real ? this.#makeRealGroups() : this.#makeGroups());
    const begun = performance.now();
    await this.#start();
    await this.#profiled('start', () => this.#settled(groups));
    const settledSeconds = rounded((performance.now() - begun) / 1_000);
    progress(`${groups} groups: settled after ${settledSeconds} s`);
    if (real) await contest.attempt('sentinel', () => this.#quorum.start(groups));
    const steady = await this.#steady();
    // The profiler would add its own CPU time to the figures.
    if (this.#options.profiles !== undefined) await this.#profiled('steady', () => delay(profileMs));
    const step = { groups, ...steady, settledSeconds };
    if (atRest) return step;
    if (real) return { ...step, ...(await this.#massFailures()) };
    return {
      ...step,
      ...(await this.#profiled('failures', () => measureDeaths(this.#world, this.#options))),
    };
  }

  async #massFailures(): Promise<Partial<MassFailures>> {
    const { groups, fault, contest, progress } = this.#options;
    const fail = (third: 0 | 1) => massFailure(this.#controllers, () => this.#pairs.fail(third, fault));
    const own = await this.#profiled('failures', () => fail(0));
    progress(`mass failure: ${JSON.stringify(own)}`);
    await this.#pairs.heal();
    await this.#settled(groups);
    const sentinels = await contest.attempt('sentinel', () => this.#quorum.nodes.fail(0, fault));
    progress(`mass failure under Sentinel: ${JSON.stringify(sentinels)}`);
    await this.#quorum.stop();
    const releases = this.#controllers.map((controller) => throttle(controller, 0.25));
    try {
      const throttled = await fail(1);
      progress(`mass failure with a quarter of a core: ${JSON.stringify(throttled)}`);
      return {
        massFailure: own,
        ...(sentinels && { sentinelMassFailure: sentinels }),
        throttledMassFailure: throttled,
      };
    } finally {
      for (const release of releases) release();
    }
  }

  async #start(): Promise<void> {
    const { probeMs, shards, real } = this.#options;
    const options = { kubeconfig: this.#server.kubeconfig, namespace: this.#namespace, probeMs, real };
    for (const [shard, controller] of this.#controllers.entries()) {
      const http = `127.0.0.1:${await freePort()}`;
      this.#https.push(http);
      controller.send({ kind: 'start', ...options, http, ...(shards > 1 && { selector: `shard=${shard}` }) });
    }
    this.#scraping = setInterval(() => {
      for (const http of this.#https) void controllerFigures(http).catch(() => undefined);
    }, scrapeMs);
  }

  /** Profiles the first controller. */
  async #profiled<T>(name: string, work: () => Promise<T>): Promise<T> {
    const { profiles, groups } = this.#options;
    if (profiles === undefined) return work();
    this.#controllers[0]?.send({ kind: 'profile' });
    const result = await work();
    this.#controllers[0]?.send({ kind: 'profile', file: join(profiles, `${name}-${groups}.cpuprofile`) });
    return result;
  }

  async tearDown(): Promise<void> {
    clearInterval(this.#scraping);
    await Promise.all(this.#controllers.map((controller) => controller.stop()));
    await Promise.all([this.#world.stop(), this.#pairs.stop(), this.#quorum.stop()]);
  }

  async #makeRealGroups(): Promise<void> {
    const { groups, shards } = this.#options;
    await this.#pairs.start(groups);
    for (const [at, pair] of this.#pairs.pairs.entries()) {
      const name = `team-${at}`;
      await this.#create('/api/v1/namespaces', { metadata: { name } });
      await this.#create(`/api/v1/namespaces/${name}/secrets`, {
        metadata: { name: secretName },
        stringData: { password: pair.a.password },
      });
      await this.#create(
        `/apis/understudy.dev/v1alpha1/namespaces/${name}/failovergroups`,
        realGroup(at, pair, shards),
      );
    }
  }

  async #makeGroups(): Promise<void> {
    const password = this.#password;
    const { ports } = await this.#world.ask(
      { kind: 'play', pairs: this.#options.groups, password },
      'playing',
    );
    this.#ports = ports;
    const secret = { password, privateKey: 'none', knownHosts: 'none' };
    await this.#create(`/api/v1/namespaces/${this.#namespace}/secrets`, {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: secretName },
      stringData: secret,
    });
    const path = `/apis/understudy.dev/v1alpha1/namespaces/${this.#namespace}/failovergroups`;
    for (let first = 0; first < ports.length; first += creationsAtOnce) {
      const some = ports.slice(first, first + creationsAtOnce);
      await Promise.all(
        some.map((pair, index) =>
          this.#create(path, scaleGroup(first + index, this.#namespace, pair, this.#options.shards)),
        ),
      );
    }
  }

  async #create(path: string, body: object): Promise<void> {
    await this.#access.call({ method: 'POST', path, body, timeoutMs: 30_000 });
  }

  /** Every group says Ready, and for some seconds nothing was done and nothing written. */
  async #settled(ready: number): Promise<void> {
    const deadline = performance.now() + patienceMs;
    let calmSince = performance.now();
    for (let before: Figures | undefined; performance.now() < deadline;) {
      const now = await this.#figures().catch(() => undefined);
      const calm = now !== undefined && now.ready >= ready && now.done === before?.done;
      if (!calm) calmSince = performance.now();
      if (performance.now() - calmSince >= calmMs) return;
      before = now;
      await delay(500);
    }
    const last = await this.#figures().catch(() => undefined);
    const said = readFileSync(this.#log, 'utf8').trim().split('\n').slice(-5).join('\n');
    throw new Error(`the controller does not settle: ${JSON.stringify(last)} of ${ready} ready\n${said}`);
  }

  #figures(): Promise<Figures> {
    return figuresOf(this.#https, this.#server);
  }

  async #steady(): Promise<AtRest> {
    const { real, contest } = this.#options;
    const sentinel = real
      ? undefined
      : await contest.attempt('sentinel', () => ReferenceSentinel.watch(this.#ports, this.#password));
    try {
      const before = await this.#figures();
      const { changes } = await this.#world.ask({ kind: 'count' }, 'counted');
      // Keep the cost of reporting the figures out of the measurement.
      await delay(200);
      const processes = {
        controllers: this.#controllers.map(({ pid }) => pid),
        sentinel: (sentinel ?? this.#quorum).pid,
      };
      const cost = await costAtRest(processes, this.#options.seconds, this.#options.contest);
      const after = await this.#figures();
      const counted = await this.#world.ask({ kind: 'count' }, 'counted');
      const seconds = (after.at - before.at) / 1_000;
      return {
        seconds: Math.round(seconds),
        ...cost,
        passesPerSecond: rounded((after.passes - before.passes) / seconds),
        actions: after.actions - before.actions,
        ...(!real && { changes: counted.changes - changes }),
        api: apiRates(before, after),
      };
    } finally {
      // Before any primary dies: it would promote a replica, too.
      await sentinel?.stop();
    }
  }
}

const rounded = (value: number): number => Math.round(value * 100) / 100;
