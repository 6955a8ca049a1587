import { writeFile } from 'node:fs/promises';
import { pairOf, type RedisPair } from '../../../support/redis/redis-pair.ts';
import { isReady, RedisStage, type RedisStageOptions } from '../../../support/redis/redis-stage.ts';

export interface StageOptions extends Pick<RedisStageOptions, 'redisUnit' | 'server' | 'launch'> {
  /** Further lines of spec, two spaces deep. */
  readonly spec?: string;
  /** Whether a unit runs beside the primary. */
  readonly unit?: boolean;
  /** What that unit runs; absent: nothing but time. */
  readonly program?: string;
  /** Further lines of the unit in the spec, six spaces deep. */
  readonly unitLines?: string;
}

/** A pair in sync, with a group file as a person writes it: commands must keep its comments and layout. */
export class GroupStage extends RedisStage {
  static async start(options: StageOptions = {}): Promise<GroupStage> {
    const { unit = false, program = '/bin/sleep 1000', redisUnit, server, launch } = options;
    const stage = new GroupStage({
      hosts: unit,
      probeMs: 100,
      ...(redisUnit && { redisUnit }),
      ...(server && { server }),
      ...(launch && { launch }),
    });
    await stage.startServers({ inSync: true });
    if (unit) stage.addUnit('bot.service', () => program);
    await writeFile(stage.file, groupText(stage, options));
    return stage;
  }

  get pair(): RedisPair {
    return pairOf(this);
  }

  get controllerPid(): number {
    return this.controllers.at(-1)?.pid ?? Number.NaN;
  }

  /** Starts `understudy run`; resolves when the group is ready. */
  async runController(): Promise<void> {
    this.startController();
    await this.untilStatus('the group to be ready', isReady);
  }

  signalController(signal: NodeJS.Signals): void {
    this.controllers.at(-1)?.signal(signal);
  }

  /** Ends the controller by SIGTERM; its exit code. */
  async endController(): Promise<number | null> {
    return (await this.controllers.at(-1)?.stop())?.code ?? null;
  }

  override async stop(): Promise<void> {
    await this.endController();
    await super.stop();
  }
}

function groupText(stage: GroupStage, { spec = '', unit = false, unitLines = '' }: StageOptions): string {
  const nodes = stage.nodeSpecs.map(({ name, redis, local }) => {
    const host = local === undefined ? '' : `\n      local: { directory: ${local.directory} }`;
    return `    - name: ${name}\n      redis: { host: ${redis.host}, port: ${redis.port} }${host}`;
  });
  return `apiVersion: understudy.dev/v1alpha1
kind: FailoverGroup
metadata:
  name: stage
spec:
  primary: a # who leads
  nodes:
${nodes.join('\n')}
  redis:
    auth: { passwordFrom: { file: ${stage.passwordFile} } } # kept out of here
${unit ? `  units:\n    - name: bot.service\n${unitLines}  switchover: { trialSeconds: 0 }\n` : ''}${spec}`;
}
