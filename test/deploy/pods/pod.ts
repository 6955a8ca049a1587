/** Runs the chart's scripts as a kubelet would, each container in namespaces and a root folder of its own. Needs root. */
import assert from 'node:assert/strict';
import { type ChildProcess, execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  chownSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { findProgram, foldersOnPath } from '../../../controller/adapters/backup/server-program.ts';
import { redisBinary } from '../../support/redis/redis-binary.ts';
import type { TlsAuthority } from '../../support/redis/tls-authority.ts';
import { until } from '../../support/redis/until.ts';
import { repository } from '../../support/repository.ts';

export const password = 'a "quoted" \\ pässword';
/** As OpenShift assigns one: it has no passwd entry. */
const userId = 1_000_680_000;
/** Two namespaces share the network. Each has a range of addresses. */
const firstAddress = { production: 10, staging: 20 } as const;
export type Namespace = keyof typeof firstAddress;

const domainOf = (namespace: string): string => `redis-pods.${namespace}.svc.test`;

const shell = (script: string, ...args: string[]): string =>
  String(execFileSync('sh', ['-ec', script, 'sh', ...args]));

/** $1 is the pod's folder, $2 the folder above its programs, and $3 a PATH. */
const enterRoot = `
  cd "$1"
  mount --rbind /usr usr && mount --rbind /dev dev && mount -t proc proc proc && mount --bind "$2" opt
  path=$3 && shift 3
  exec chroot . setpriv --reuid ${userId} --clear-groups --pdeathsig KILL env -i PATH="$path" "$@"`;

export interface Result {
  readonly status: number;
  readonly output: string;
}

/** The network of some pods. Its own namespace, in which a controller can run, has a bridge. */
export class PodNetwork {
  readonly folder: string = mkdtempSync(join(tmpdir(), 'understudy-pods-'));
  readonly #children: ChildProcess[] = [];
  #pid = 0;

  static async create(t: TestContext): Promise<PodNetwork> {
    const network = new PodNetwork();
    t.after(() => network.#dispose());
    const lines = Object.entries(firstAddress).flatMap(([namespace, first]) =>
      [0, 1, 2].map((at) => `192.0.2.${first + at} redis-${at}.${domainOf(namespace)}\n`),
    );
    writeFileSync(join(network.folder, 'hosts'), lines.join(''));
    network.#pid = await network.hold(
      `mount --bind ${network.folder}/hosts /etc/hosts; ip link set lo up
       ip link add pods type bridge; ip address add 192.0.2.1/24 dev pods; ip link set pods up`,
    );
    return network;
  }

  /** Starts a program that ends with the test. */
  spawn(command: readonly string[]): ChildProcess {
    const [program = '', ...args] = command;
    const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'] });
    this.#children.push(child);
    return child;
  }

  /** The ID of a process that keeps new namespaces alive. */
  async hold(setup: string): Promise<number> {
    const script = `${setup}; echo; exec sleep infinity`;
    const child = this.spawn(['unshare', '--net', '--uts', '--mount', 'sh', '-ec', script]);
    await Promise.race([once(child.stdout ?? child, 'data'), once(child, 'exit')]);
    assert.equal(child.exitCode, null, 'the namespaces could not be set up');
    return child.pid ?? 0;
  }

  get enter(): string[] {
    return ['nsenter', '-t', String(this.#pid), '--net', '--mount'];
  }

  async pod(ordinal: number, options: PodOptions = {}): Promise<Pod> {
    const at = firstAddress[options.namespace ?? 'production'] + ordinal;
    const pid = await this.hold(`hostname redis-${ordinal}; ip link set lo up`);
    shell(`${this.enter.join(' ')} sh -ec '
      ip link add pod${at} type veth peer name eth0 netns ${pid}; ip link set pod${at} master pods up'
      nsenter -t ${pid} --net sh -ec 'ip address add 192.0.2.${at}/24 dev eth0; ip link set eth0 up'`);
    return new Pod(this, ordinal, pid, options);
  }

  /** Connects a pod of production to the bridge, or cuts it off. */
  plug(ordinal: number, state: 'up' | 'down'): void {
    shell(`${this.enter.join(' ')} ip link set pod${firstAddress.production + ordinal} ${state}`);
  }

  async #dispose(): Promise<void> {
    const running = this.#children.filter((child) => child.exitCode === null && child.signalCode === null);
    await Promise.all(running.map((child) => child.kill('SIGKILL') && once(child, 'exit')));
    rmSync(this.folder, { recursive: true, maxRetries: 5 });
  }
}

export interface PodOptions {
  readonly namespace?: Namespace;
  /** Its tools are BusyBox's, as in Alpine. */
  readonly isBusyBox?: boolean;
}

export class Pod {
  readonly host: string;
  log = '';
  /** The variables of its template, for the next start. */
  variables: Record<string, string> = { START_SETTINGS: '# startConfig\n' };
  readonly #domain: string;
  readonly #network: PodNetwork;
  readonly #pid: number;
  readonly #root: string;
  readonly #path: string;
  readonly #programs: string;
  #redis: ChildProcess | undefined;
  #sidecar: ChildProcess | undefined;

  constructor(network: PodNetwork, ordinal: number, pid: number, options: PodOptions) {
    const { isBusyBox = false, namespace = 'production' } = options;
    this.#domain = domainOf(namespace);
    [this.#network, this.#pid, this.host] = [network, pid, `redis-${ordinal}.${this.#domain}`];
    this.#root = join(network.folder, this.host);
    for (const name of ['usr', 'dev', 'proc', 'opt', 'etc', 'data', 'auth', 'tools'])
      mkdirSync(this.file(name), { recursive: true });
    for (const name of ['bin', 'lib', 'lib64']) symlinkSync(`usr/${name}`, this.file(name));
    const hosts = readFileSync(join(network.folder, 'hosts'), 'utf8');
    this.write('etc/hosts', hosts.replace(this.host, `${this.host} redis-${ordinal}`));
    this.write('etc/nsswitch.conf', 'hosts: files\n');
    cpSync(join(repository, 'deploy/helm/understudy-redis/files'), this.file('hooks'), { recursive: true });
    chownSync(this.file('data'), userId, 0);
    this.write('auth/password', `${password}\n`);
    const folder = dirname(redisBinary());
    this.#programs = dirname(folder);
    const busybox = isBusyBox ? findProgram(foldersOnPath(), ['busybox']) : undefined;
    assert.equal(busybox !== undefined, isBusyBox, 'run deploy/bootstrap.sh busybox');
    for (const tool of busybox ? shell('busybox --list').trim().split('\n') : [])
      symlinkSync(busybox ?? '', this.file(`tools/${tool}`));
    this.#path = `/tools:/opt/${basename(folder)}:/usr/bin`;
  }

  file(path: string): string {
    return join(this.#root, path);
  }

  write(path: string, content: string | Buffer): void {
    writeFileSync(this.file(path), content);
  }

  /** Replaces its volume by a copy of another pod's. */
  restoreVolumeOf(source: Pod): void {
    shell('rm -r "$2" && cp -a "$1" "$2"', source.file('data'), this.file('data'));
  }

  /** Gives it a new certificate. Without an authority, the Secret is not mounted. */
  async mountTls(authority: TlsAuthority | undefined): Promise<void> {
    if (authority === undefined) return rmSync(this.file('tls'), { recursive: true });
    const { certificateFile, keyFile } = await authority.issue(`DNS:*.${this.#domain}`);
    const files = { 'tls.crt': certificateFile, 'tls.key': keyFile, 'ca.crt': authority.certificateFile };
    mkdirSync(this.file('tls'), { recursive: true });
    for (const [name, source] of Object.entries(files)) this.write(`tls/${name}`, readFileSync(source));
  }

  /** The files in its folders of damaged data, by name. */
  setAside(): Record<string, Buffer> {
    const folder = this.file('data/preserved');
    const paths = existsSync(folder) ? readdirSync(folder, { recursive: true, encoding: 'utf8' }) : [];
    const files = paths.filter((path) => path.includes('-damaged/'));
    return Object.fromEntries(files.map((path) => [basename(path), readFileSync(join(folder, path))]));
  }

  /** Resolves with the container's exit status. */
  async launch(): Promise<number> {
    this.#redis = this.#container('/hooks/hooks.sh', 'start');
    const [status] = await once(this.#redis, 'close');
    return status;
  }

  async start(): Promise<void> {
    void this.launch();
    await until(`Redis on ${this.host}`, async () => {
      assert.equal(this.#redis?.exitCode, null, this.log);
      return (await this.cli('ping')) === 'PONG';
    });
  }

  startSidecar(): void {
    this.#sidecar = this.#container('/hooks/snapshots.sh');
  }

  /** Sends SIGTERM to PID 1 of each container. */
  async terminate(): Promise<void> {
    const running = [this.#redis, this.#sidecar].flatMap((one) => (one?.exitCode === null ? one : []));
    for (const container of running)
      process.kill(firstProcess(container) || assert.fail('it has no process yet'), 'SIGTERM');
    await Promise.all(running.map((container) => once(container, 'exit')));
  }

  /** Kills its Redis container. */
  async kill(): Promise<void> {
    process.kill(this.firstPid || assert.fail('it has no process yet'), 'SIGKILL');
    await once(this.#redis ?? assert.fail(), 'exit');
  }

  get firstPid(): number {
    return firstProcess(this.#redis);
  }

  exec(...command: string[]): Promise<Result> {
    const enter = ['-t', String(this.firstPid), '--all', '--root', '--wd', '-S', String(userId)];
    const args = [...enter, '/usr/bin/env', '-i', `PATH=${this.#path}`, ...command];
    return new Promise((resolve) => {
      execFile('nsenter', args, (error, out, errors) =>
        resolve({ status: Number(error?.code ?? 0), output: out.trim() || errors.trim() }),
      );
    });
  }

  async hook(name: 'ready' | 'stop'): Promise<boolean> {
    return (await this.exec('sh', '/hooks/hooks.sh', name)).status === 0;
  }

  /** Logs in with the mounted password, unless a later `-a` replaces it. */
  async cli(...args: string[]): Promise<string> {
    const tls = existsSync(this.file('tls')) ? ['--tls', '--insecure'] : [];
    const mounted = readFileSync(this.file('auth/password'), 'utf8').trim();
    return (await this.exec('redis-cli', '--no-auth-warning', '-a', mounted, ...tls, ...args)).output;
  }

  #container(...script: string[]): ChildProcess {
    const variables = Object.entries(this.variables).map((entry) => entry.join('='));
    const child = this.#network.spawn([
      ...['nsenter', '-t', String(this.#pid), '--net', '--uts'],
      ...['unshare', '--mount', '--pid', '--fork', '--kill-child'],
      ...[
        'sh',
        '-ec',
        enterRoot,
        'sh',
        this.#root,
        this.#programs,
        this.#path,
        ...variables,
        'sh',
        ...script,
      ],
    ]);
    for (const stream of [child.stdout, child.stderr])
      stream?.on('data', (text) => {
        this.log += text;
      });
    return child;
  }
}

function firstProcess(container: ChildProcess | undefined): number {
  const file = `/proc/${container?.pid}/task/${container?.pid}/children`;
  return existsSync(file) ? Number(readFileSync(file, 'utf8')) : 0;
}
