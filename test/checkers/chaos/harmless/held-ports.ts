import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Endpoint } from '../../../../controller/ports/redis-node.ts';
import type { ChaosStage } from '../chaos-stage.ts';

/** A listening socket on which this process never accepts. */
export interface HeldPort {
  readonly fd: number;
  close(): void;
}

/** It sends the bare handle, since the receiver of a server would begin to accept. */
const opener = `const server = require('node:net').createServer();
server.listen(JSON.parse(process.argv[1]), () => process.send('', server._handle, () => process.exit()));`;

/** Plays systemd's file descriptor store: the port is open at the controller's address, whether or not a controller runs. */
export async function holdPort(stage: ChaosStage, endpoint: Endpoint): Promise<HeldPort> {
  const [program = '', ...args] = stage.enter([process.execPath, '-e', opener, JSON.stringify(endpoint)]);
  const child = spawn(program, args, { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
  const [, held] = await Promise.race([once(child, 'message'), once(child, 'close')]);
  if (typeof held?.fd !== 'number') throw new Error(`port ${endpoint.port} could not be opened`);
  return held;
}
