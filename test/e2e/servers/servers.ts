import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { redisBinary } from '../../support/redis/redis-binary.ts';

export const serverNames = ['redis-6.2', 'redis-7.0', 'redis-8', 'valkey-9'] as const;
export type ServerName = (typeof serverNames)[number];

export interface Server {
  readonly binary: string;
  readonly version: string;
}

/** Finds the server and checks its version. Redis 7.0 is Debian 12's; the others come from conda-forge. */
export function findServer(name: ServerName): Server {
  const isDebians = name === 'redis-7.0';
  const binary = isDebians
    ? redisBinary()
    : join(import.meta.dirname, '../../../.cache/conda', name, 'bin/redis-server');
  if (!existsSync(binary)) throw new Error(`${name} is not installed. Run: sh deploy/bootstrap.sh ${name}`);
  const version =
    / v=(\S+)/.exec(execFileSync(binary, ['--version'], { encoding: 'utf8' }))?.[1] ?? 'unknown';
  if (!version.startsWith(`${name.split('-')[1]}.`))
    throw new Error(
      `${binary} is version ${version}, not ${name}. Put that server first on PATH, or choose others with --only.`,
    );
  return { binary, version };
}
