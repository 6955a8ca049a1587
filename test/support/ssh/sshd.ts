import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { reapOnExit } from '../../../controller/commands/demo/reap-on-exit.ts';
import { newKey } from '../../controller/adapters/hosts/ssh/ssh-server.ts';
import { freePort } from '../redis/free-port.ts';
import { until } from '../redis/until.ts';

const unpacked = join(import.meta.dirname, '../../../.cache/debian');
const isRoot = process.getuid?.() === 0;
/** As root, sshd needs an account and a folder of the system. In a user namespace, root can be an ordinary user. */
const uid = isRoot ? 1000 : process.getuid?.();
const asUser = isRoot ? ['unshare', `--map-user=${uid}`, `--map-group=${uid}`] : [];

/** Writes a new private key into the file, and returns the public key. */
export function keyIn(file: string): string {
  const pair = newKey();
  writeFileSync(file, pair.private, { mode: 0o600 });
  return pair.public;
}

/** A real OpenSSH server on loopback, with one user. It needs `deploy/bootstrap.sh sshd`. */
export class Sshd {
  readonly target: { readonly host: string; readonly port: number; readonly user: string };
  readonly knownHost: string;
  log = '';
  readonly #folder: string;
  #process: ChildProcess | undefined;

  private constructor(folder: string, port: number) {
    this.#folder = folder;
    this.target = { host: '127.0.0.1', port, user: 'understudy' };
    this.knownHost = `[127.0.0.1]:${port} ${keyIn(join(folder, 'host-key'))}\n`;
  }

  /** `authorizedKey`: a line of authorized_keys. */
  static async start(folder: string, authorizedKey: string): Promise<Sshd> {
    mkdirSync(folder, { recursive: true });
    const sshd = new Sshd(folder, await freePort());
    const gid = isRoot ? uid : process.getgid?.();
    writeFileSync(join(folder, 'passwd'), `understudy:x:${uid}:${gid}::${folder}:/bin/sh\n`);
    writeFileSync(join(folder, 'group'), `understudy:x:${gid}:\n`);
    sshd.authorize(authorizedKey);
    await sshd.restart();
    return sshd;
  }

  authorize(line: string): void {
    writeFileSync(join(this.#folder, 'authorized_keys'), `${line}\n`);
  }

  /** Starts the listener with these further lines of sshd_config. Open connections go on. */
  async restart(...settings: readonly string[]): Promise<void> {
    await this.stop();
    const at = (name: string): string => join(this.#folder, name);
    const config = [
      `ListenAddress 127.0.0.1:${this.target.port}`,
      `HostKey ${at('host-key')}`,
      `AuthorizedKeysFile ${at('authorized_keys')}`,
      ...['PidFile none', 'StrictModes no', 'UsePAM no', 'PasswordAuthentication no', ...settings, ''],
    ];
    writeFileSync(at('sshd_config'), config.join('\n'));
    const [wrapper = ''] = globSync(join(unpacked, 'usr/lib/*/libnss_wrapper.so'));
    const [program = '', ...args] = [
      ...asUser,
      ...['env', `LD_LIBRARY_PATH=${dirname(wrapper)}`, `LD_PRELOAD=${wrapper}`],
      ...[`NSS_WRAPPER_PASSWD=${at('passwd')}`, `NSS_WRAPPER_GROUP=${at('group')}`],
      ...[join(unpacked, 'usr/sbin/sshd'), '-D', '-e', '-f', at('sshd_config')],
    ];
    const from = this.log.length;
    this.#process = spawn(program, args, { stdio: ['ignore', 'ignore', 'pipe'] });
    reapOnExit(this.#process);
    this.#process.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.log += text;
    });
    await until('sshd to listen', async () => this.log.includes('Server listening', from)).catch((cause) => {
      throw new Error(this.log, { cause });
    });
  }

  /** Ends the listener. A connection lasts until its client closes it. */
  async stop(): Promise<void> {
    const listener = this.#process;
    this.#process = undefined;
    if (listener?.kill() === true) await once(listener, 'exit');
  }
}
