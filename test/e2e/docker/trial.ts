/** The Compose file on the engine of main.ts, in a copy that tests may edit. */
import { execFile } from 'node:child_process';
import { cpSync, existsSync, globSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Status } from '../../../crd/status.ts';
import { until } from '../../support/redis/until.ts';
import { repository } from '../../support/repository.ts';

export const clone = '/run/clone';
export const composeFolder = join(clone, 'deploy/compose');
/** The password of a released Compose file, which generates none. */
export const publishedPassword = 'only-for-a-trial';
const passwordFile = '/var/lib/docker/volumes/understudy_password/_data/redis';
export const proxy = {
  host: '127.0.0.1',
  port: 6380,
  get password(): string {
    return existsSync(passwordFile) ? readFileSync(passwordFile, 'utf8').trim() : publishedPassword;
  },
};
export const nodes = ['redis-a', 'redis-b'] as const;
export const containerOf = (service: string): string => `understudy-${service}-1`;

/** Runs a script that must succeed, and returns its output. */
export async function sh(script: string, cwd = composeFolder, variables: object = {}): Promise<string> {
  const env = { ...process.env, ...variables };
  return (await promisify(execFile)('sh', ['-ec', script], { cwd, env, timeout: 180_000 })).stdout.trim();
}

export function freshClone(): void {
  if (process.env.UNDERSTUDY_TEST_ENGINE === undefined)
    throw new Error('start this with test/e2e/docker/main.ts');
  rmSync(clone, { recursive: true, force: true });
  cpSync(join(repository, 'deploy/compose'), composeFolder, { recursive: true });
}

export const removeAll = (): Promise<string> =>
  sh('docker ps -aq | xargs -r docker rm -f; docker volume prune -f; docker network prune -f');

export const addressOf = (container: string): Promise<string> =>
  sh(`docker inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' ${container}`);

/** Whether the controller on this volume last recorded these conditions as True. */
export function isReadyIn(volume: string, conditions = ['Ready', 'FailoverReady']): boolean {
  const [file] = globSync(`/var/lib/docker/volumes/${volume}/_data/**/*.status.json`);
  const status: Status | undefined = file && JSON.parse(readFileSync(file, 'utf8')).status;
  return conditions.every((name) =>
    status?.conditions?.some(({ type, status }) => type === name && status === 'True'),
  );
}

const passes = (node: string, check: string): Promise<boolean> =>
  fetch(`http://127.0.0.1:8080/trial/${node}/${check}`, { signal: AbortSignal.timeout(2_000) }).then(
    async (response) => (await response.text()) !== '' && response.ok,
    () => false,
  );

/** Waits until the controller calls one of these nodes writable, and returns it. */
export const writableAmong = (names: readonly string[]): Promise<string> =>
  until(
    `a writable primary among ${names.join(', ')}`,
    async () => {
      for (const name of names) if (await passes(name, 'writable')) return name;
      return undefined;
    },
    { everyMs: 200 },
  );

export const otherThan = (node: string): string => nodes.find((one) => one !== node) ?? '';

/** Waits until the trial has a primary and a standby that could take over, and returns the primary. */
export const settled = (): Promise<string> =>
  until(
    'a primary with a ready standby',
    async () => {
      const primary = await writableAmong(nodes);
      return (await passes(otherThan(primary), 'linked')) && isReadyIn('understudy_controller') && primary;
    },
    { everyMs: 200, timeoutMs: 120_000 },
  );
