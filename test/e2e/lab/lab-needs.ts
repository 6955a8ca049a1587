import { attempt, isInstalled, run } from './command.ts';

/** Programs that the lab uses on this machine, and the package of each; most are on every Debian. */
const needs: Readonly<Record<string, string>> = {
  ssh: 'openssh-client',
  'ssh-keygen': 'openssh-client',
  ip: 'iproute2',
  bridge: 'iproute2',
  nsenter: 'util-linux',
  unshare: 'util-linux',
  flock: 'util-linux',
  setpriv: 'util-linux',
  chroot: 'coreutils',
};

/** Installs what the lab lacks on this machine, and says so. Throws where the lab cannot work at all. */
export async function meetNeeds(say: (line: string) => void): Promise<void> {
  if (process.platform !== 'linux' || process.getuid?.() !== 0)
    throw new Error('the lab needs root on Linux: it makes network namespaces and boots hosts');
  const missing = Object.entries(needs).filter(([program]) => !isInstalled(program));
  if (missing.length === 0) return;
  await installPackages([...new Set(missing.map(([, name]) => name))], say);
}

/** Installs packages of Debian. */
export async function installPackages(
  packages: readonly string[],
  say: (line: string) => void,
): Promise<void> {
  say(`installing ${packages.join(' ')} with apt-get …`);
  await aptInstall(packages);
}

/** Runs `apt-get install`, and once more with fresh package lists if that fails. */
export async function aptInstall(args: readonly string[]): Promise<void> {
  const install = ['apt-get', 'install', '-y', '-qq', '--no-install-recommends', ...args];
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  if ((await attempt(install, { env })).code === 0) return;
  await run(['apt-get', 'update', '-qq']);
  await run(install, { env });
}
