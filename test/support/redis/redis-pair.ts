import type { RedisServer, RedisServerOptions } from './redis-server.ts';
import { RedisStage } from './redis-stage.ts';

/** A primary and its replica, in sync. The names say who was what at the start, not later. */
export interface RedisPair {
  readonly primary: RedisServer;
  readonly replica: RedisServer;
  /** Where its peer and its manager reach a server. Absent: at its own address. */
  routeTo?(server: RedisServer): RedisServer['endpoint'];
  stop(): Promise<void>;
}

export const pairOf = (stage: RedisStage): RedisPair => ({
  primary: stage.a,
  replica: stage.b,
  stop: () => stage.stop(),
});

/** A stage for tests that need only its two servers. */
export async function startPair(server: RedisServerOptions = {}): Promise<RedisPair> {
  const stage = new RedisStage({ server });
  await stage.startServers({ inSync: true });
  return pairOf(stage);
}
