/** A healthy watch is never silent for more than 25 s: then the server ends it, and a new one begins. */
const longestHealthyMs = 30_000;
const longestSilenceMs = 60_000;

/** Whether a mirror of this age (ms) may tell clients which node is primary. Older than that, another controller knows better. */
export const mayNamePrimary = (staleMs: number | undefined): boolean =>
  staleMs !== undefined && staleMs <= longestHealthyMs;

/** Why a replica is not ready when its mirror of the groups is this old (ms); undefined when it is ready. */
export function whyNotReady(staleMs: number | undefined): string | undefined {
  if (staleMs === undefined) return 'the groups have not been listed yet';
  if (staleMs <= longestSilenceMs) return undefined;
  return `the API server has said nothing about the groups for ${Math.round(staleMs / 1000)} s`;
}
