import { execFileSync } from 'node:child_process';
import { mkdir, readFile, rm, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import type { SshLogin } from '../../controller/adapters/hosts/ssh/transport/ssh-login.ts';
import { shellQuote } from '../../reconcilers/facts/shell-word.ts';
import { SshServer } from '../controller/adapters/hosts/ssh/ssh-server.ts';
import { group, NodeStage } from '../deploy/node-script/node-stage.ts';

export const installation = {
  group,
  user: 'understudy',
  redisUnit: 'redis-server.service',
  dataFolder: '/var/lib/redis',
  units: ['bot.service'],
  more: [],
};

/** The installer manages a user account; these keep it off the real ones. */
const accountStubs: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    ['useradd', 'usermod', 'userdel', 'pkill', 'visudo', 'sudo'].map((name) => [name, ':']),
  ),
  id: 'echo 0',
  getent: '[ "$1" = passwd ] && echo "$2:x:99:99::/var/lib/understudy-login:/bin/sh"',
  selinuxenabled: 'exit 1',
};

/** A node in a temporary folder, behind SSH. The scripts are real; systemd is the stub of test/deploy/node-script. */
export class Machine {
  readonly stage: NodeStage;
  readonly #servers: SshServer[] = [];

  private constructor(stage: NodeStage) {
    this.stage = stage;
  }

  static async create(): Promise<Machine> {
    const stage = await NodeStage.set(['sh']);
    for (const [name, body] of Object.entries(accountStubs))
      await stage.command(name, `#!/bin/sh\n${body}\n`);
    // The controller compares the node's uptime with its own clock, so time has to be real.
    await rm(join(stage.folder, 'stubs/sleep'));
    await rm(join(stage.root, 'proc/uptime'));
    await symlink('/proc/uptime', join(stage.root, 'proc/uptime'));
    await mkdir(join(stage.root, 'run'), { recursive: true });
    await stage.unit('bot.service');
    await stage.unit(installation.redisUnit, 'active');
    await stage.put('root/var/lib/redis/dump.rdb', 'diverged data');
    return new Machine(stage);
  }

  /** A login with a shell, for the installer. */
  async adminLogin(): Promise<SshLogin> {
    const environment = {
      UNDERSTUDY_ROOT: this.stage.root,
      UNDERSTUDY_PATH: join(this.stage.folder, 'stubs'),
    };
    const server = await SshServer.start({ environment });
    this.#servers.push(server);
    return server.login();
  }

  /** A login whose forced command is the script that is installed now, confined to this machine's folder. */
  async controllerLogin(): Promise<SshLogin> {
    const { root, folder } = this.stage;
    const parts = (await readFile(join(root, 'usr/local/lib/understudy/understudy-node'), 'utf8')).split(
      "  root=''\n",
    );
    if (parts.length !== 2) throw new Error("The installed script has no line root=''");
    await this.stage.put('forced', parts.join(`  root='${root}' PATH='${folder}/stubs':$PATH\n`));
    const server: SshServer = await SshServer.start({
      answer: (arrival) =>
        server.shell({
          ...arrival,
          command: `SSH_ORIGINAL_COMMAND=${shellQuote(arrival.command)} exec sh ${folder}/forced --forced`,
        }),
    });
    this.#servers.push(server);
    return server.login({ user: installation.user });
  }

  pack(archive: string): void {
    execFileSync('tar', [
      '-czf',
      archive,
      '--owner=0',
      '--group=0',
      '--sort=name',
      '-C',
      this.stage.root,
      'etc',
      'run',
      'usr',
      'var',
    ]);
  }

  /** Returns the paths in the archive. */
  unpack(archive: string): string[] {
    return execFileSync('tar', ['-xvpzf', archive, '-C', this.stage.root], { encoding: 'utf8' })
      .trim()
      .split('\n');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const server of this.#servers) await server.stop();
    await this.stage.strike();
  }
}
