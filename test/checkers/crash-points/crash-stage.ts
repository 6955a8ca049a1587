import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { startUnit } from '../../../controller/adapters/hosts/local/unit-start.ts';
import { RedisStage } from '../../support/redis/redis-stage.ts';
import { until } from '../../support/redis/until.ts';
import { awayFile } from './away-host.ts';
import { fenceOf, PowerSwitch } from './power-switch.ts';

export const nodeNames = ['a', 'b'] as const;
export type NodeName = (typeof nodeNames)[number];
export const units = ['east.service', 'west.service'] as const;
export const redisUnit = 'redis-server.service';

/** The parts of the group's document that scenarios change. */
export interface Wanted {
  readonly primary: NodeName;
  readonly annotations: Readonly<Record<string, string>>;
  readonly paused: boolean;
  /** False: a Redis that has crashed stays down. */
  readonly crashedRedis: boolean;
  /** The file of the password before, by which a new controller still comes in. */
  readonly formerPassword: boolean;
  readonly keepFormerSeconds?: number;
  readonly unreachableAfterSeconds: number;
  /** Of the machine that can switch the others off; absent: there is none. */
  readonly fencePort?: number;
}

const config = [
  'logfile redis.log',
  'repl-diskless-sync-delay 0',
  // After a diskless sync the link is up, but nothing is streamed before the replica's next acknowledgement, up to 1 s
  // later (networking.c, repl_start_cmd_stream_on_ack): what is lost in a crash would differ from run to run.
  'repl-diskless-sync no',
  'appendfsync no',
];

/** Logs when it starts and when it is asked to stop. It exits once the folder is gone. */
const botScript = `#!/bin/sh
# bot.sh UNIT NODE FOLDER
note() { echo "$1 $2 $3" >>"$4/bots.log"; }
trap 'note end "$1" "$2" "$3"; exit 0' TERM
note start "$1" "$2" "$3"
while [ -d "$3" ]; do sleep 1 & wait $!; done
`;

/** A stage whose servers are units, with two more units on each node and a group file that scenarios edit. */
export class CrashStage extends RedisStage {
  readonly records: string = join(this.folder, 'bots.log');
  wanted: Wanted = {
    primary: 'a',
    annotations: {},
    paused: false,
    crashedRedis: true,
    formerPassword: false,
    unreachableAfterSeconds: 5,
  };
  #powerSwitch: PowerSwitch | undefined;

  /** Both servers run, b replicates from a; no unit runs and no controller has ever probed them. */
  static async raise(): Promise<CrashStage> {
    const stage = new CrashStage({
      name: 'crash',
      server: { appendonly: true, config },
      // A server that hangs is killed a second later.
      redisUnit: { name: redisUnit, settings: ['Restart=no', 'TimeoutStopSec=1'] },
    });
    await stage.startServers({ inSync: true });
    const bot = join(stage.folder, 'bot.sh');
    await writeFile(bot, botScript);
    for (const unit of units)
      stage.addUnit(unit, (node) => `/bin/sh ${bot} ${unit} ${node} ${stage.folder}`, [
        'Restart=always',
        'RestartSec=0',
      ]);
    await stage.ask({});
    await stage.a.withClient(async (admin) => {
      await admin.set('kept', 'from the beginning');
      if ((await admin.wait(1, 5_000)) !== 1) throw new Error('b did not get what a had');
    });
    return stage;
  }

  /** What the stage itself logs in with. */
  get password(): string {
    return this.a.password;
  }

  set password(password: string) {
    for (const node of this.nodes) node.password = password;
  }

  redisLog(node: NodeName): string {
    return join(this.node(node).directory, 'redis.log');
  }

  /** Whose port it is. */
  nodeAt(port: number): string | undefined {
    return this.nodes.find((node) => node.port === port)?.name;
  }

  async pidOf(node: NodeName): Promise<number> {
    return Number(await this.node(node).info('process_id'));
  }

  /** As an operator would; resolves when the unit has said that it runs. */
  async startBot(node: NodeName, unit: string): Promise<void> {
    await startUnit(this.hostDirectory(node), unit);
    await until(`${unit} on ${node} to tell of its start`, async () => {
      const records = await readFile(this.records, 'utf8').catch(() => '');
      return records.includes(`start ${unit} ${node}`);
    });
  }

  startRedis(node: NodeName): Promise<void> {
    return startUnit(this.hostDirectory(node), redisUnit);
  }

  /** There is another machine that can switch the nodes off. */
  async giveFences(): Promise<void> {
    const power = await PowerSwitch.start({
      directory: (name) => this.nodeSpecs.find((node) => node.name === name)?.local?.directory,
      redisUnit,
      units,
      records: this.records,
    });
    this.#powerSwitch = power;
    this.writeFile('key', power.privateKey);
    this.writeFile('known_hosts', power.knownHosts);
    await this.ask({ fencePort: power.port });
  }

  /** The node's machine becomes unreachable, and its units keep running. */
  async loseMachine(node: NodeName): Promise<void> {
    const pid = await this.pidOf(node);
    await writeFile(awayFile(this.folder, node), '');
    process.kill(pid, 'SIGSTOP');
  }

  async ask(change: Partial<Wanted>): Promise<void> {
    this.wanted = { ...this.wanted, ...change };
    this.writeGroup(this.#spec(), { annotations: this.wanted.annotations });
  }

  async keepPassword(password: string, file: 'password' | 'former-password' = 'password'): Promise<void> {
    this.writeFile(file, `${password}\n`);
  }

  override async stop(): Promise<void> {
    await this.#powerSwitch?.stop();
    await super.stop();
  }

  #spec(): object {
    const { primary, paused, crashedRedis, formerPassword, unreachableAfterSeconds, fencePort } = this.wanted;
    const inFolder = (name: string) => ({ file: join(this.folder, name) });
    return {
      primary,
      paused,
      repair: { crashedRedis },
      ...(fencePort !== undefined && {
        nodes: this.nodeSpecs.map((node) => ({ ...node, fence: fenceOf(node.name, fencePort) })),
        ssh: { privateKeyFrom: inFolder('key'), knownHostsFrom: inFolder('known_hosts') },
      }),
      redis: {
        auth: {
          passwordFrom: inFolder('password'),
          keepFormerSeconds: this.wanted.keepFormerSeconds ?? 0,
          ...(formerPassword ? { formerPasswordFrom: inFolder('former-password') } : {}),
        },
        unit: redisUnit,
        // Redis waits 5 s before a full sync otherwise, for more replicas to come.
        config: { 'repl-diskless-sync-delay': '0' },
      },
      units: units.map((name) => ({ name })),
      failover: { cooldownSeconds: 0, unreachableAfterSeconds },
      backup: { to: { directory: join(this.folder, 'backups') } },
      switchover: { trialSeconds: 0 },
    };
  }
}
