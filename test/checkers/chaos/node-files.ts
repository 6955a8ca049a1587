import { existsSync } from 'node:fs';
import { join } from 'node:path';

interface RedisTerms {
  /** Where it listens, and where the others reach it. */
  readonly redis: number;
  readonly door: number;
  /** The address that it connects to others from. */
  readonly source: string;
  readonly folder: string;
  readonly data: string;
  readonly password: string;
  /** Without an append-only file. */
  readonly isVolatile: boolean;
}

export function redisConf(terms: RedisTerms): string {
  const { redis, door, source, folder, data, password, isVolatile } = terms;
  return `bind 127.0.0.1
bind-source-addr ${source}
replica-announce-ip 127.0.0.1
replica-announce-port ${door}
port ${redis}
dir ${data}
logfile ${join(folder, 'redis.log')}
daemonize no
# Keeps the path of this file in the process list, by which the stage finds what is its own.
set-proc-title no
requirepass ${password}
masterauth ${password}
${persistenceConf(isVolatile)}`;
}

export function persistenceConf(isVolatile: boolean): string {
  return `save ${isVolatile ? '3600 1' : '""'}
appendonly ${isVolatile ? 'no' : 'yes'}
enable-debug-command local
# A server that loads slowly says so all the same.
loading-process-events-interval-bytes 1024
# No fault clears the page cache, not even a power loss in the lab.
appendfsync no
`;
}

const setpriv = '/usr/bin/setpriv';

/** Root may write where nobody may. Without that right, a folder without write permission is one for root as well. */
export const asOrdinaryUser = (): readonly string[] =>
  process.getuid?.() === 0 && existsSync(setpriv)
    ? [setpriv, '--bounding-set=-dac_override', '--inh-caps=-dac_override']
    : [];

export function unitFile(command: readonly string[], restart: 'no' | 'always'): string {
  return `[Service]\nExecStart=${command.join(' ')}\nRestart=${restart}\nRestartSec=0.2\nTimeoutStopSec=2\n`;
}
