import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  chownSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { reapOnExit } from '../../../../controller/commands/demo/reap-on-exit.ts';
import { freePort } from '../../../support/redis/free-port.ts';
import { until } from '../../../support/redis/until.ts';

const unpacked = join(import.meta.dirname, '../../../../.cache/debian');
/** Named after the kind of machine: usr/lib/x86_64-linux-gnu. */
const libraries = (): string =>
  join('usr/lib', readdirSync(join(unpacked, 'usr/lib')).find((name) => name.endsWith('-linux-gnu')) ?? '');
/** A mail server does not run as root: then it runs as nobody. */
const isRoot = process.getuid?.() === 0;
const [uid, gid] = isRoot ? [65_534, 65_534] : [process.getuid?.() ?? 0, process.getgid?.() ?? 0];

/** Takes every mail from the one user who may log in, and writes it into a file. */
const config = (folder: string, port: number, offersTls: boolean): string => `
primary_hostname = localhost
spool_directory = ${folder}/spool
log_file_path = ${folder}/%slog
pid_file_path = ${folder}/pid
daemon_smtp_ports = ${port}
local_interfaces = 127.0.0.1
exim_user = ${uid}
exim_group = ${gid}
deliver_drop_privilege = true
keep_environment =
tls_advertise_hosts = ${offersTls ? '*' : ''}
acl_smtp_rcpt = rcpt
begin acl
rcpt:
  accept authenticated = *
begin routers
all:
  driver = accept
  transport = file
begin transports
file:
  driver = appendfile
  file = ${folder}/mails
  user = ${uid}
  group = ${gid}
begin authenticators
plain:
  driver = plaintext
  public_name = PLAIN
  server_condition = \${if and {{eq{$auth2}{understudy}}{eq{$auth3}{secret-of-the-mailbox}}}}
`;

/** Debian's Exim, on a port and in a folder of its own. */
export class MailServer {
  readonly #folder: string;
  readonly #port: number;
  #process: ChildProcess | undefined;

  private constructor(folder: string, port: number) {
    this.#folder = folder;
    this.#port = port;
  }

  /** `offersTls`: with the certificate that Exim signs itself. */
  static async start({ offersTls = false } = {}): Promise<MailServer> {
    const folder = mkdtempSync(join(tmpdir(), 'understudy-mail-'));
    chmodSync(folder, 0o755);
    const port = await freePort();
    mkdirSync(join(folder, 'spool'));
    for (const file of ['usr/sbin/exim4', `${libraries()}/libidn.so.12`, `${libraries()}/libnss_wrapper.so`])
      copyFileSync(join(unpacked, file), join(folder, file.split('/').at(-1) ?? ''));
    // With the setuid bit of the package it would not take its libraries from here.
    chmodSync(join(folder, 'exim4'), 0o755);
    // Its own user need not be on this machine.
    writeFileSync(join(folder, 'passwd'), `root:x:0:0::/:/bin/sh\nDebian-exim:x:${uid}:${gid}::/:/bin/sh\n`);
    writeFileSync(join(folder, 'group'), `root:x:0:\nDebian-exim:x:${gid}:\nmail:x:8:\n`);
    writeFileSync(join(folder, 'exim.conf'), config(folder, port, offersTls));
    if (isRoot) for (const place of ['', 'spool']) chownSync(join(folder, place), uid, gid);
    const server = new MailServer(folder, port);
    await server.launch();
    return server;
  }

  get url(): string {
    return `smtp://understudy:secret-of-the-mailbox@127.0.0.1:${this.#port}`;
  }

  /** All mails that it has taken. */
  get mails(): readonly string[] {
    const file = join(this.#folder, 'mails');
    return existsSync(file)
      ? readFileSync(file, 'utf8')
          .split(/^From .*\n/m)
          .slice(1)
      : [];
  }

  async launch(): Promise<void> {
    const folder = this.#folder;
    const child = spawn(join(folder, 'exim4'), ['-C', join(folder, 'exim.conf'), '-bdf'], {
      cwd: folder,
      stdio: 'ignore',
      ...(isRoot ? { uid, gid } : {}),
      env: {
        LD_LIBRARY_PATH: folder,
        LD_PRELOAD: join(folder, 'libnss_wrapper.so'),
        NSS_WRAPPER_PASSWD: join(folder, 'passwd'),
        NSS_WRAPPER_GROUP: join(folder, 'group'),
      },
    });
    reapOnExit(child);
    this.#process = child;
    await until('Exim to listen', async () => {
      const socket = connect(this.#port, '127.0.0.1');
      const heard = await Promise.race([once(socket, 'data'), once(socket, 'error')]).catch(() => undefined);
      socket.destroy();
      return heard !== undefined && Buffer.isBuffer(heard[0]);
    });
  }

  async halt(): Promise<void> {
    const child = this.#process;
    if (child === undefined) return;
    this.#process = undefined;
    const ended = once(child, 'exit');
    child.kill('SIGTERM');
    await ended;
  }

  async stop(): Promise<void> {
    await this.halt();
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
