import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Status } from '../../crd/status.ts';
import { isTrue } from '../../reconcilers/facts/condition-of.ts';
import { GroupStage, type StageOptions } from '../controller/commands/cli/group-stage.ts';
import { ControllerProcess } from '../support/controller/controller-process.ts';
import { putRedisOnPath } from '../support/redis/redis-binary.ts';
import type { RedisServer } from '../support/redis/redis-server.ts';

putRedisOnPath();

export interface Printed {
  readonly code: number;
  readonly document: Readonly<Record<string, unknown>>;
}

/** Two real Redis servers, a and b, and one program, managed by the Understudy in `root`: this checkout or a release. */
export class Deployment {
  readonly stage: GroupStage;
  readonly #main: string;

  private constructor(root: string, stage: GroupStage) {
    this.#main = join(root, 'controller/main.ts');
    this.stage = stage;
  }

  static async start(root: string, options: StageOptions = {}): Promise<Deployment> {
    const spec = `  failover: { stoppedGraceSeconds: 0 }\n${options.spec ?? ''}`;
    const stage = await GroupStage.start({ unit: true, ...options, spec });
    const deployment = new Deployment(root, stage);
    const hasTrials = (await readFile(join(root, 'crd/spec/policy-spec.ts'), 'utf8')).includes(
      'trialSeconds',
    );
    if (!hasTrials) await deployment.editSpec(/^.*trialSeconds.*\n/m, '');
    return deployment;
  }

  get servers(): Readonly<Record<'a' | 'b', RedisServer>> {
    return { a: this.stage.a, b: this.stage.b };
  }

  path(name: string): string {
    return join(this.stage.folder, name);
  }

  async editSpec(from: string | RegExp, to: string): Promise<void> {
    await writeFile(this.stage.file, (await readFile(this.stage.file, 'utf8')).replace(from, to));
  }

  /** Starts a command for this group. Its default state directory is inside the group's folder. */
  launch(...args: readonly string[]): ControllerProcess {
    const namesSource = args.some((word) => ['--database-from', '--git', '--file'].includes(word));
    const source = namesSource && args[0] !== 'apply' ? [] : ['--file', this.stage.file];
    return new ControllerProcess([...source, ...args], {
      command: [process.execPath, this.#main],
      env: { XDG_STATE_HOME: this.path('home'), REDIS_PASSWORD: this.servers.a.password },
      spawn: { cwd: this.stage.folder },
    });
  }

  /** Runs a command with --json. */
  async run(...args: readonly string[]): Promise<Printed> {
    const { code, out, err } = await this.launch(...args, '--json').ended;
    if (out === '' || code === null) throw new Error(`${args.join(' ')} printed no JSON: ${err}`);
    return { code, document: JSON.parse(out.trim().split('\n').at(-1) ?? '') };
  }

  startController(...flags: readonly string[]): ControllerProcess {
    const controller = this.launch('run', '--probe-ms', '100', ...flags);
    this.stage.controllers.push(controller);
    return controller;
  }

  killController(): Promise<void> {
    return this.stage.killController();
  }

  /** Waits for a status, and gives up at once if the controller exits. */
  until(what: string, passes: (status: Status) => boolean | undefined): Promise<Status> {
    return this.stage.until(what, (status) => {
      if (this.stage.controllers.at(-1)?.isRunning === false) throw new Error('the controller has exited');
      return passes(status) === true ? status : undefined;
    });
  }

  /** Waits until the status is the controller's own. A recorded spec gets other addresses, and so a new generation. */
  untilObservedAfter(stored: Status): Promise<Status> {
    return this.until(
      'a new status',
      ({ observedGeneration = 0 }) => observedGeneration > (stored.observedGeneration ?? 0),
    );
  }

  /** Waits until no change is in progress, `node` is primary, and the condition is True. */
  untilPrimary(
    node: string,
    condition: 'Ready' | 'UnitsPlaced' | 'FailoverReady' = 'Ready',
  ): Promise<Status> {
    return this.until(
      `${condition} with ${node} as primary`,
      (status) =>
        status.currentPrimary === node && status.transition === undefined && isTrue(status, condition),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.killController();
    await this.stage.stop();
  }
}
