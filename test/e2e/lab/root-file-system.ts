import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { attempt, run } from './command.ts';
import { wrongClockLibrary } from './host-clock.ts';
import { aptInstall } from './lab-needs.ts';
import { LabPaths } from './lab-paths.ts';

/** Hosts like Ubuntu 26.04: Debian 13, which can soft-reboot, with uutils and sudo-rs first on every PATH. */
const hasUutils = process.env.UNDERSTUDY_LAB_UUTILS === '1';
export const isDebian13 = hasUutils || process.env.UNDERSTUDY_LAB_DEBIAN === '13';
const suite = isDebian13 ? 'trixie' : 'bookworm';
const preferUutils = `for name in $(coreutils --list); do ln -s /usr/bin/coreutils "/usr/local/bin/$name"; done
for name in sudo visudo; do ln -s "$(command -v $name-rs)" /usr/local/bin/$name; done
`;

/** Debian's package of Redis on each host, so that it can be installed again there. */
export const redisPackage = '/usr/share/lab/redis-server.deb';

const packages = [
  ...['systemd', 'systemd-sysv', 'systemd-container', 'dbus', 'libpam-systemd'],
  ...['openssh-server', 'redis-server', 'sudo', 'busybox', 'openssl', 'tcc', 'binutils'],
  ...['iproute2', 'procps', 'iputils-ping', 'git', 'libnss-systemd', 'libatomic1'],
  ...(hasUutils ? ['rust-coreutils', 'sudo-rs'] : []),
];

/**
 * Run inside the fresh root, with wrong-clock.c to read. The compiler alone would ask for an executable
 * stack, which Redis's unit forbids; hence a linker. The rest is what hosts should not have in common.
 */
const finish = `set -eu
tcc -c -o /tmp/wrong-clock.o -x c -
ld -shared -z noexecstack -o ${wrongClockLibrary} /tmp/wrong-clock.o
rm /tmp/wrong-clock.o
apt-get purge -y -qq tcc binutils >/dev/null
install -D /var/cache/apt/archives/redis-server_*.deb ${redisPackage}
apt-get clean
rm -rf /var/lib/apt/lists/* /usr/share/doc/* /usr/share/locale/* /usr/share/man/*
rm -f /etc/ssh/ssh_host_*
: >/etc/resolv.conf
: >/etc/machine-id
useradd --system --user-group --home-dir /var/lib/quantshift --create-home --shell /usr/sbin/nologin quantshift
install -d /opt/node/bin /opt/understudy /var/lib/pct-desk /var/log/journal
ln -sfn /lib/systemd/system/multi-user.target /etc/systemd/system/default.target
${hasUutils ? preferUutils : ''}`;

/**
 * The root file system that every host of every lab shares, read-only, below its own disk. Debian, made by
 * debootstrap from the mirror that this machine itself uses; debootstrap is unpacked beside it, so nothing
 * is installed on the machine.
 */
export class RootFileSystem {
  readonly folder: string;

  /** Defaults to the root file system of the current recipe. */
  constructor(folder: string = currentFolder()) {
    this.folder = folder;
  }

  get isBuilt(): boolean {
    return existsSync(this.folder);
  }

  /** Builds it unless it is there; a second builder waits for the first. Takes 60 to 80 s and 150 MB. */
  async build(say: (line: string) => void): Promise<void> {
    if (this.isBuilt) return;
    const shared = dirname(this.folder);
    mkdirSync(shared, { recursive: true });
    const release = await lock(`${this.folder}.lock`);
    try {
      if (this.isBuilt) return;
      say(`building the hosts' root file system in ${this.folder} (once, about a minute) …`);
      // Only a finished build gets the name; what an aborted one left is swept here, under the lock.
      for (const name of readdirSync(shared))
        if (name.startsWith(`${basename(this.folder)}.building-`))
          rmSync(join(shared, name), { recursive: true });
      const unfinished = `${this.folder}.building-${process.pid}`;
      await this.populate(unfinished, say);
      renameSync(unfinished, this.folder);
    } finally {
      await release();
    }
  }

  protected async populate(target: string, _say: (line: string) => void): Promise<void> {
    await this.#debootstrap(target);
    await run(['chroot', target, '/bin/sh', '-c', finish], { input: wrongClock() });
  }

  async #debootstrap(target: string): Promise<void> {
    const shared = dirname(this.folder);
    const tools = join(shared, 'tools');
    const program = join(tools, 'usr/sbin/debootstrap');
    if (!existsSync(program)) await unpackDebootstrap(tools);
    const argv = [program, '--variant=minbase', `--include=${packages.join(',')}`, suite, target];
    const env = { ...process.env, DEBOOTSTRAP_DIR: join(tools, 'usr/share/debootstrap') };
    const { code, stdout, stderr } = await attempt([...boundToUs, ...argv, await mirror()], { env });
    const log = join(shared, 'build.log');
    writeFileSync(log, stdout + stderr);
    if (code !== 0) throw new Error(`debootstrap failed (exit ${code}); see ${log}`);
  }

  /** The argv of a program of the base, run by the base's own libraries: this machine may lack both. */
  program(path: string): string[] {
    const libraries = join(this.folder, 'usr/lib/x86_64-linux-gnu');
    const loader = join(this.folder, 'lib64/ld-linux-x86-64.so.2');
    return [loader, '--library-path', `${libraries}:${libraries}/systemd`, join(this.folder, path)];
  }
}

/** Runs inside a copy of the base. The units that are enabled stay those of the base. */
const installDownloads = `set -eu
cp -a /etc/systemd/system /tmp/units
echo 'exit 101' >/usr/sbin/policy-rc.d
chmod +x /usr/sbin/policy-rc.d
DEBIAN_FRONTEND=noninteractive apt-get install -y -qq -o DPkg::Options::=--force-unsafe-io /tmp/downloads/*.deb
rm -r /usr/sbin/policy-rc.d /tmp/downloads /etc/systemd/system
mv /tmp/units /etc/systemd/system`;

/** A separate copy of the base with more packages, whose services are disabled. */
export class ExtendedRootFileSystem extends RootFileSystem {
  readonly #packages: readonly string[];

  constructor(extraPackages: readonly string[]) {
    super(currentFolder(installDownloads, ...extraPackages));
    this.#packages = extraPackages;
  }

  protected override async populate(target: string, say: (line: string) => void): Promise<void> {
    const base = new RootFileSystem();
    await base.build(say);
    await run(['cp', '-a', base.folder, target]);
    await downloadPackages(
      this.#packages,
      join(target, 'var/lib/dpkg/status'),
      join(target, 'tmp/downloads'),
    );
    await run([...boundToUs, '--net', `--root=${target}`, '/bin/sh', '-c', installDownloads]);
  }
}

/** Downloads what a system with that status file of dpkg lacks. This machine's apt knows the way to the mirror. */
export async function downloadPackages(
  names: readonly string[],
  status: string,
  folder: string,
): Promise<void> {
  mkdirSync(join(folder, 'partial'), { recursive: true });
  const settings = [`Dir::State::status=${status}`, `Dir::Cache=${folder}`, `Dir::Cache::archives=${folder}`];
  const lists = `${folder}.lists`;
  try {
    if (isDebian13) settings.push(...(await fetchLists(lists)));
    await aptInstall(['--download-only', ...aptOptions(settings), ...names]);
  } finally {
    rmSync(lists, { recursive: true, force: true });
  }
}

const aptOptions = (settings: readonly string[]): string[] => settings.flatMap((one) => ['-o', one]);

/** For hosts of another release than this machine's. Returns the settings with which apt uses their package lists. */
async function fetchLists(folder: string): Promise<string[]> {
  mkdirSync(join(folder, 'state/partial'), { recursive: true });
  mkdirSync(join(folder, 'sources'));
  writeFileSync(join(folder, 'sources/hosts.list'), `deb ${await mirror()} ${suite} main\n`);
  const settings = [
    'Dir::Etc::sourcelist=/dev/null',
    `Dir::Etc::sourceparts=${folder}/sources`,
    `Dir::State::lists=${folder}/state`,
  ];
  await run(['apt-get', 'update', '-qq', ...aptOptions([...settings, `Dir::Cache=${folder}`])]);
  return settings;
}

function currentFolder(...extras: string[]): string {
  const recipe = createHash('sha256').update(
    JSON.stringify([suite, packages, finish, wrongClock(), ...extras]),
  );
  return join(LabPaths.shared, `base-${recipe.digest('hex').slice(0, 12)}`);
}

const wrongClock = (): string => readFileSync(join(import.meta.dirname, 'wrong-clock.c'), 'utf8');

async function unpackDebootstrap(tools: string): Promise<void> {
  mkdirSync(tools, { recursive: true });
  const download = 'cd "$1" && apt-get -qq download debootstrap && dpkg -x debootstrap_*.deb .';
  const fetched = await attempt(['sh', '-c', download, 'sh', tools]);
  if (fetched.code === 0) return;
  await run(['apt-get', '-qq', 'update']);
  await run(['sh', '-c', download, 'sh', tools]);
}

/** Runs a program that ends, with all it started and mounted, when this process does, however that ends. */
const boundToUs = [
  ...['setpriv', '--pdeathsig', 'KILL', 'unshare', '--fork', '--pid', '--kill-child'],
  ...['--mount', '--mount-proc', '--propagation', 'private'],
];

/** Debian's mirror as this machine's apt knows it. */
async function mirror(): Promise<string> {
  const format = '$(LABEL) $(COMPONENT) $(SITE)';
  const lines = await run(['apt-get', 'indextargets', '--format', format, 'Created-By: Packages']);
  const site = lines
    .split('\n')
    .find((line) => line.startsWith('Debian main '))
    ?.split(' ')[2];
  if (site) return site;
  throw new Error('apt on this machine knows no Debian mirror: the lab needs Debian, and its apt sources');
}

/** Holds a lock that the kernel frees however this process ends. Resolves to what releases it. */
async function lock(file: string): Promise<() => Promise<void>> {
  const holder = spawn('flock', [file, 'sh', '-c', 'echo held; exec cat'], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const held = once(holder.stdout, 'data');
  const ended = once(holder, 'close');
  await Promise.race([held, ended.then(() => Promise.reject(new Error(`cannot lock ${file}`)))]);
  return async () => {
    holder.stdin.end();
    await ended;
  };
}
