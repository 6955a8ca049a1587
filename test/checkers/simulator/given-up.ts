import { missingFrom } from '../../support/node/history.ts';
import { isThere, type Server } from '../../support/node/server.ts';
import type { Stage } from '../../support/node/stage.ts';
import { writingMs } from './bench.ts';

/** The writes (ms) that this server lacks, and another still has in memory or on its disk. */
export function givenUpMs(stage: Stage, server: Server): number {
  const held = [...stage.servers.values()].map((one) => (isThere(one) ? one.data : one.snapshot));
  return writingMs(stage, Math.max(...held.map((data) => missingFrom(server.data, data))));
}
