import { spawn } from 'node:child_process';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { reapOnExit } from '../../../controller/commands/demo/reap-on-exit.ts';
import { freePort } from '../../support/redis/free-port.ts';
import { redisBinary } from '../../support/redis/redis-binary.ts';
import type { ChaosStage } from './chaos-stage.ts';

/** A replica that no spec names attaches to the node for a while. It connects directly, bypassing partitions. */
export async function attachReplica(stage: ChaosStage, node: string, forMs: number): Promise<void> {
  const folder = join(stage.folder, 'guest');
  const { port, password } = stage.address(node);
  await mkdir(folder, { recursive: true });
  const file = join(folder, 'redis.conf');
  const lines = [
    'bind 127.0.0.1',
    `port ${await freePort()}`,
    `dir ${folder}`,
    'save ""',
    'set-proc-title no',
    `masterauth ${password}`,
    `replicaof 127.0.0.1 ${port}`,
  ];
  await writeFile(file, `${lines.join('\n')}\n`, { mode: 0o600 });
  const guest = spawn(redisBinary(), [file], { stdio: 'ignore' });
  reapOnExit(guest);
  const exited = new Promise((resolve) => guest.once('exit', resolve));
  await delay(forMs);
  guest.kill('SIGKILL');
  await exited;
  await rm(folder, { recursive: true, force: true });
}
