import { type ChildProcess, spawn } from 'node:child_process';
import { globSync, openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { reapOnExit } from '../../../../controller/commands/demo/reap-on-exit.ts';
import { guide } from '../../../e2e/lab/page-blocks.ts';
import { groupName } from './twin-stage.ts';

const unpacked = join(import.meta.dirname, '../../../../.cache/debian/usr');

/** Starts HAProxy with the configuration in docs/clients.md. The lab has the guide's addresses, so only names change. */
export function startHaproxy(folder: string): ChildProcess {
  const printed = /```haproxy\n([\s\S]*?)```/.exec(guide('clients'))?.[1];
  if (printed === undefined) throw new Error('docs/clients.md has no haproxy block');
  const file = join(folder, 'haproxy.cfg');
  writeFileSync(
    file,
    printed.replaceAll('quantshift', groupName).replaceAll('ct100', 'a').replaceAll('ct101', 'b'),
  );
  const log = openSync(join(folder, 'haproxy.log'), 'a');
  const child = spawn(join(unpacked, 'sbin/haproxy'), ['-db', '-f', file], {
    env: { LD_LIBRARY_PATH: globSync(join(unpacked, 'lib/*-linux-gnu')).join(':') },
    stdio: ['ignore', log, log],
    detached: true,
  });
  reapOnExit(child);
  return child;
}
