import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { reapOnExit } from '../../controller/demo/reap-on-exit.ts';
import type { Status } from '../../crd/status.ts';
import { isTrue } from '../../reconcilers/facts/condition-of.ts';
import { GroupStage } from '../controller/cli/group-stage.ts';
import { putRedisOnPath } from '../support/redis/redis-binary.ts';

putRedisOnPath();

export interface Printed {
  readonly code: number;
  readonly document: Readonly<Record<string, unknown>>;
}

/** Two real Redis servers, a and b, and one program, managed by the Understudy in `root`: this checkout or a release. */
export class Deployment {
  readonly stage: GroupStage;
  readonly #main: string;
  #controller: ChildProcess | undefined;

  private constructor(root: string, stage: GroupStage) {
    this.#main = join(root, 'controller/main.ts');
    this.stage = stage;
  }

  static async start(root: string): Promise<Deployment> {
    const stage = await GroupStage.start({ unit: true, spec: '  failover: { stoppedGraceSeconds: 0 }\n' });
    const deployment = new Deployment(root, stage);
    const hasTrials = (await readFile(join(root, 'crd/spec/policy-spec.ts'), 'utf8')).includes(
      'trialSeconds',
    );
    if (!hasTrials) await deployment.editSpec(/^.*trialSeconds.*\n/m, '');
    return deployment;
  }

  path(name: string): string {
    return join(this.stage.folder, name);
  }

  async editSpec(from: string | RegExp, to: string): Promise<void> {
    await writeFile(this.stage.file, (await readFile(this.stage.file, 'utf8')).replace(from, to));
  }

  /** Runs a command with --json. */
  async run(...args: readonly string[]): Promise<Printed> {
    const child = spawn(process.execPath, [this.#main, '--file', this.stage.file, ...args, '--json'], {
      cwd: this.stage.folder,
    });
    reapOnExit(child);
    const [stdout, stderr, [code]] = await Promise.all([
      text(child.stdout),
      text(child.stderr),
      once(child, 'close'),
    ]);
    if (stdout === '') throw new Error(`${args.join(' ')} printed no JSON: ${stderr}`);
    return { code, document: JSON.parse(stdout.trim().split('\n').at(-1) ?? '') };
  }

  startController(...flags: readonly string[]): void {
    const child = spawn(process.execPath, [
      this.#main,
      'run',
      '--file',
      this.stage.file,
      '--probe-ms',
      '100',
      ...flags,
    ]);
    reapOnExit(child);
    child.stderr.resume();
    this.#controller = child;
  }

  async killController(): Promise<void> {
    if (this.#controller?.kill('SIGKILL') === true) await once(this.#controller, 'exit');
  }

  /** Waits until no change is in progress, `node` is primary, and the condition is True. */
  async untilPrimary(node: string, condition: 'Ready' | 'UnitsPlaced' = 'Ready'): Promise<Status> {
    try {
      return await this.stage.untilStatus(
        `${condition} with ${node} as primary`,
        (status) =>
          status.currentPrimary === node && status.transition === undefined && isTrue(status, condition),
      );
    } catch (cause) {
      throw new Error(`Last status: ${JSON.stringify(await this.stage.status())}`, { cause });
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.killController();
    await this.stage.stop();
  }
}
