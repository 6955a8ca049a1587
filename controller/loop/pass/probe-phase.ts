/**
 * Hashes a group's key to its phase: the point in each probe interval, from 0 to 1, at which it is probed.
 * Phases are spread evenly, so that many groups are not probed at once. FNV-1a
 * (http://www.isthe.com/chongo/tech/comp/fnv/).
 */
export function phaseOf(key: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < key.length; at += 1) hash = Math.imul(hash ^ key.charCodeAt(at), 0x01000193);
  return mixBits(hash) / 2 ** 32;
}

/** The finalizer of MurmurHash3. Without it, keys that differ only in their last letters would get similar phases. */
function mixBits(hash: number): number {
  const once = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  const twice = Math.imul(once ^ (once >>> 13), 0xc2b2ae35);
  return (twice ^ (twice >>> 16)) >>> 0;
}

/** Up to this many groups are probed once per period. More would keep the processor busy when one must fail over. */
const groupsPerPeriod = 500;

/** The probe interval (ms) for this number of groups: `periodMs`, or up to twice that if there are many. */
export function periodOf(groups: number, periodMs: number): number {
  return periodMs * Math.min(2, Math.max(1, groups / groupsPerPeriod));
}

/** How many groups are probed together. A batch of this size delays a failover by a few ms at most. */
const batchSize = 10;
/** The batch size while the CPU is mostly idle. The work queue lets a failed group overtake most of such a batch. */
const idleBatchSize = 50;

/** Rounds a phase so that many groups are probed in batches: a wake-up with cold CPU caches costs more than a probe. */
export function batchedPhase(phase: number, groups: number): number {
  const batches = Math.ceil(groups / (groups <= groupsPerPeriod ? idleBatchSize : batchSize));
  return groups <= batchSize ? phase : Math.floor(phase * batches) / batches;
}

/**
 * How long (ms) a routine probe waits for groups that have just failed: not at all among a few groups, whose
 * probes delay nothing, and at most a second, so that even the shortest lease is renewed in time.
 */
export function maxYieldMs(groups: number, probeMs: number): number {
  return groups <= batchSize ? 0 : Math.min(probeMs, 1_000) * Math.min(1, groups / 1_000);
}

/** A timer may fire early by this part of a period without causing a second probe. */
const tolerance = 0.1;

/** Returns the time (ms) until the phase next comes, at most 1.1 periods. Skips an occurrence within `tolerance`. */
export function untilPhase(phase: number, periodMs: number, now: number): number {
  const ahead = (phase * periodMs - (now % periodMs) + periodMs) % periodMs;
  return ahead > tolerance * periodMs ? ahead : ahead + periodMs;
}
