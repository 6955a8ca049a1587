import type { Server } from '../node/server.ts';

const dayMs = 86_400_000;

/** A full disk, or a CLIENT PAUSE on a primary that nobody ends. */
export function blockWrites(redis: Server, fault: 'fillDisk' | 'forgetPause', now: number): void {
  if (redis.process !== 'running') return;
  if (fault === 'fillDisk') redis.isDiskBlocking = true;
  else if (redis.role === 'primary') redis.pausedUntil = now + dayMs;
}
