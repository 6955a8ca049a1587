import { readFile } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import PQueue from 'p-queue';
import { parse, stringify } from 'yaml';
import { isTrue } from '../../../reconcilers/facts/condition-of.ts';
import type { ControllerProcess } from '../../support/controller/controller-process.ts';
import { freePort } from '../../support/redis/free-port.ts';
import { Deployment } from '../deployment.ts';
import { type Facts, redisFacts, routeFacts, settingsOf, statusFacts } from './facts.ts';
import { Receiver } from './receiver.ts';
import { ReplicationGate } from './replication-gate.ts';

/** Who observes a story: the recorder, or the test. */
export interface Witness {
  /** Whether nothing more is to come, now that these facts have stood for `quietMs`. */
  isComplete(moment: string, facts: Facts, quietMs: number): boolean;
  note(moment: string, facts: Facts): void;
}

interface SceneOptions {
  readonly mode?: 'Manual';
  readonly hasGate?: boolean;
}

/** Stories mostly wait. Their starts take the CPU, so those take turns. */
export const busyWork: PQueue = new PQueue({ concurrency: 1 });

/** A release has no compile cache yet, and takes long to start on a busy machine. */
export const untilLoaded = (controller: ControllerProcess): Promise<unknown> =>
  controller.line('its first line', () => true, { timeoutMs: 180_000 });

/** A value counts once the controller has left it alone for this many passes. */
const settlingPasses = 8;

const isAtRest = (facts: Facts): boolean =>
  facts['condition Ready'] === 'True' && facts['b master_link_status'] === 'up';

/** A group with a password, a program, nodes given by name, sinks and routes. */
export class Scene {
  readonly group: Deployment;
  /** In front of a, if the story asks for it. It would hide that a dead server refuses connections. */
  readonly gate: ReplicationGate;
  readonly #witness: Witness;
  readonly #receiver = new Receiver();
  readonly #atStart = new Map<string, Facts>();
  #origin = '';

  private constructor(group: Deployment, witness: Witness) {
    this.group = group;
    this.gate = new ReplicationGate(group.servers.a.port);
    this.#witness = witness;
  }

  /** Resolves when the group is at rest. */
  static async start(root: string, witness: Witness, options: SceneOptions = {}): Promise<Scene> {
    const settings = { 'repl-diskless-sync-delay': '0' };
    const scene = new Scene(await Deployment.start(root, { server: { save: '3600 1', settings } }), witness);
    await busyWork
      .add(() => scene.#begin(options))
      .then(() => scene.#settled(isAtRest))
      .catch(async (cause: unknown) => {
        await scene[Symbol.asyncDispose]();
        throw cause;
      });
    return scene;
  }

  async #begin({ mode, hasGate }: SceneOptions): Promise<void> {
    const { stage, servers } = this.group;
    const ports = { a: hasGate ? await this.gate.listen() : servers.a.port, b: servers.b.port };
    await servers.b.call('REPLICAOF', 'localhost', ports.a);
    await servers.b.untilLinked();
    for (const server of stage.nodes) this.#atStart.set(server.name, await settingsOf(server));
    const document = parse(await readFile(stage.file, 'utf8'));
    const nodes = stage.nodeSpecs.map((node) => ({
      ...node,
      redis: { host: 'localhost', port: ports[node.name as 'a' | 'b'] },
    }));
    const notify = await this.#receiver.sinksFor(this.group);
    // A local host has no watchdog, so only BestEffort turns the write fence on.
    const failover = { ...document.spec.failover, mode, fencing: 'BestEffort' };
    stage.writeFile(
      'group.yaml',
      stringify({ ...document, spec: { ...document.spec, nodes, notify, failover } }),
    );
    const address = `127.0.0.1:${await freePort()}`;
    this.#origin = `http://${address}`;
    await untilLoaded(this.group.startController('--probe-ms', '250', '--http', address));
    await this.group.until(
      'the group to be at rest',
      (status) =>
        isTrue(status, 'Ready') && isTrue(status, 'ResyncGuarded') && !status.configNotSaved?.length,
    );
  }

  /** Waits until the group has settled, and notes its state, the events since the last moment and the exit code of `status`. */
  async moment(name: string): Promise<void> {
    const facts = await this.#settled((seen, quietMs) => this.#witness.isComplete(name, seen, quietMs));
    this.#witness.note(name, facts);
    await this.run(name, 'status');
  }

  async #settled(isComplete: (facts: Facts, quietMs: number) => boolean): Promise<Facts> {
    let last = { facts: {} as Facts, at: 0, passes: 0 };
    await this.group.stage.until(
      'the group to settle',
      async () => {
        // A change of role closes the connections of clients.
        const facts = await this.#facts().catch(() => undefined);
        const [at, passes] = [performance.now(), await this.#passes()];
        if (facts === undefined || !isDeepStrictEqual(facts, last.facts))
          last = { facts: facts ?? {}, at, passes };
        return (passes >= last.passes + settlingPasses && isComplete(last.facts, at - last.at)) || undefined;
      },
      { timeoutMs: 240_000, everyMs: 700 },
    );
    this.#receiver.forget();
    return last.facts;
  }

  async run(moment: string, line: string): Promise<void> {
    const { code } = await this.group.run(...line.split(' '));
    this.#witness.note(moment, { [`exit code of ${line}`]: String(code) });
  }

  async #facts(): Promise<Facts> {
    const { stage } = this.group;
    const servers = stage.nodes.map((server) => redisFacts(server, this.#atStart.get(server.name) ?? {}));
    const parts = await Promise.all([routeFacts(this.#origin), ...servers, stage.status().then(statusFacts)]);
    return Object.assign({}, ...parts, this.#receiver.facts);
  }

  async #passes(): Promise<number> {
    const metrics = await (await fetch(`${this.#origin}/metrics`)).text();
    return Number(/^understudy_passes_total (\d+)/m.exec(metrics)?.[1]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.group[Symbol.asyncDispose]();
    this.gate.close();
    this.#receiver.close();
  }
}
