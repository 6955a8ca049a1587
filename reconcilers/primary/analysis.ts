import type { FailoverGroupSpec } from '../../crd/failover-group.ts';
import { maxProbeGapMs } from '../facts/memory.ts';
import { unheardAfterSeconds } from '../facts/replication/replication-link.ts';
import { Reason } from '../reasons.ts';
import type { AnalysisText } from './analysis-wording.ts';
import type { Evidence } from './evidence.ts';

/** How the old primary must be fenced before another node may accept writes. */
type FenceNeed =
  /** Its process is proved dead, or it is about to be demoted like any replica. */
  | 'none'
  /** Stop its Redis through its host. */
  | 'stopRedis'
  /** Its Redis is loading, or its port and replicas show that it has exited. Its systemd units may still run. */
  | 'units'
  /** Nothing is proved: it may be alive and accepting writes. */
  | 'everything';

type Policy = FailoverGroupSpec['failover'];

/**
 * How long (s) evidence must last. A server that reports why it cannot serve gets half the time of an unresponsive one.
 */
const timeouts = {
  unreachableAfterSeconds: (policy: Policy) => policy.unreachableAfterSeconds,
  stoppedGraceSeconds: (policy: Policy) => policy.stoppedGraceSeconds,
  blockedAfterSeconds: (policy: Policy) => policy.blockedAfterSeconds,
  halfOfBlockedAfterSeconds: (policy: Policy) => policy.blockedAfterSeconds / 2,
  longerOfUnreachableAndGrace: (policy: Policy) =>
    Math.max(policy.unreachableAfterSeconds, policy.stoppedGraceSeconds),
} as const;

export interface Row {
  readonly reason: Reason;
  readonly port: readonly Evidence['port'][];
  readonly host: readonly Evidence['host'][] | 'any';
  readonly links: readonly Evidence['links'][] | 'any';
  /** Further evidence that the row asks for. */
  readonly only?: 'unverified' | 'stale' | 'diskFailing';
  readonly verdict: 'alive' | 'dead' | 'wait';
  /** How long all of the row's evidence must have lasted before the verdict counts. */
  readonly after?: keyof typeof timeouts;
  /** Replaces `after` if the failover would promote the node that an operator has requested. */
  readonly afterRequest?: keyof typeof timeouts;
  /** The row stops matching once the port has been down for about the time of this setting. */
  readonly until?: 'unreachableAfterSeconds';
  readonly fence?: FenceNeed;
  /** Its entry in analysis-wording.ts. */
  readonly says: AnalysisText;
}

const closedPort = ['refused'] as const;
const unreachable = ['silent'] as const;
const noHost = ['silent', 'none'] as const;

/**
 * Decides whether the primary is dead, from three witnesses: its Redis port, its host, and its replicas' links. The
 * first matching row wins. If Redis gives no reply, two of the three must agree on a failure (docs/design/failover.md).
 */
export const analysisTable: readonly Row[] = [
  {
    reason: Reason.PrimaryUnverified,
    port: ['primary', 'replica'],
    host: 'any',
    links: 'any',
    only: 'unverified',
    verdict: 'wait',
    says: 'unverified',
  },
  {
    reason: Reason.PrimaryRestartedStale,
    port: ['primary'],
    host: 'any',
    links: 'any',
    only: 'stale',
    verdict: 'dead',
    fence: 'none',
    says: 'restartedStale',
  },
  {
    reason: Reason.PrimaryDiskFailing,
    port: ['primary'],
    host: 'any',
    links: 'any',
    only: 'diskFailing',
    verdict: 'alive',
    says: 'diskFailing',
  },
  {
    reason: Reason.PrimaryAlive,
    port: ['primary'],
    host: 'any',
    links: 'any',
    verdict: 'alive',
    says: 'alive',
  },
  {
    reason: Reason.PrimaryDemoted,
    port: ['replica'],
    host: 'any',
    links: 'any',
    verdict: 'dead',
    fence: 'none',
    says: 'demoted',
  },
  {
    reason: Reason.PrimaryLoading,
    port: ['loading'],
    host: 'any',
    links: 'any',
    verdict: 'dead' /* safeguard: endless-load */,
    after: 'halfOfBlockedAfterSeconds',
    afterRequest: 'unreachableAfterSeconds',
    fence: 'units',
    says: 'loading',
  },
  {
    reason: Reason.PrimaryBlocked,
    port: ['busy'],
    host: ['crashed', 'stoppedCleanly', 'stopping', 'processThere', 'processWorks'],
    links: 'any',
    verdict: 'dead' /* safeguard: endless-script */,
    after: 'halfOfBlockedAfterSeconds',
    fence: 'stopRedis',
    says: 'busyScript',
  },
  {
    reason: Reason.PrimaryBlocked,
    port: ['busy'],
    host: noHost,
    links: 'any',
    verdict: 'dead',
    after: 'halfOfBlockedAfterSeconds',
    fence: 'everything',
    says: 'busyScriptWithoutHost',
  },
  {
    reason: Reason.PrimaryUnauthorised,
    port: ['unauthorised'],
    host: 'any',
    links: 'any',
    verdict: 'wait',
    says: 'unauthorised',
  },
  {
    reason: Reason.PrimaryHostDown,
    port: ['dropped'],
    host: noHost,
    links: ['down'],
    verdict: 'dead',
    // Redis may be restarting behind a tunnel, or running behind a broken one.
    after: 'longerOfUnreachableAndGrace',
    fence: 'everything',
    says: 'dropsConnections',
  },
  {
    reason: Reason.PrimaryUnusable,
    port: ['unusable', 'dropped'],
    host: 'any',
    links: 'any',
    verdict: 'wait',
    says: 'unusable',
  },
  {
    reason: Reason.PrimaryNotAnswering,
    port: [...closedPort, ...unreachable],
    host: 'any',
    links: ['up'],
    until: 'unreachableAfterSeconds' /* safeguard: heard-limit */,
    verdict: 'wait' /* safeguard: heard-is-alive */,
    says: 'justLost',
  },
  {
    reason: Reason.PrimaryIsolatedFromController,
    port: [...closedPort, ...unreachable],
    host: 'any',
    links: ['up'],
    verdict: 'wait',
    says: 'isolatedFromController',
  },
  {
    reason: Reason.PrimaryProcessDead,
    port: [...closedPort, ...unreachable],
    host: ['crashed'],
    links: ['down'],
    verdict: 'dead',
    fence: 'none' /* safeguard: no-needless-fence */,
    says: 'crashed',
  },
  {
    reason: Reason.PrimaryStopped,
    port: [...closedPort, ...unreachable],
    host: ['stoppedCleanly'],
    links: ['down'],
    verdict: 'dead',
    after: 'stoppedGraceSeconds',
    fence: 'none',
    says: 'stopped',
  },
  {
    reason: Reason.PrimaryStopped,
    port: [...closedPort, ...unreachable],
    host: ['stopping'],
    links: ['down'],
    verdict: 'dead',
    after: 'stoppedGraceSeconds',
    // A Redis that cannot save its data does not stop after all, and accepts writes again.
    fence: 'stopRedis',
    says: 'stopping',
  },
  {
    reason: Reason.PrimaryProcessDead,
    port: closedPort,
    host: noHost,
    links: ['down'],
    verdict: 'dead',
    // Without the host's report, a crash cannot be distinguished from a restart.
    after: 'stoppedGraceSeconds' /* safeguard: restart-grace */,
    fence: 'units',
    says: 'exited',
  },
  {
    reason: Reason.PrimaryPortClosed,
    port: closedPort,
    host: ['processThere', 'processWorks'],
    links: ['down'],
    verdict: 'dead',
    after: 'unreachableAfterSeconds',
    fence: 'stopRedis',
    says: 'portClosed',
  },
  {
    reason: Reason.PrimaryBlocked,
    port: unreachable,
    host: ['processWorks'],
    links: ['down'],
    verdict: 'dead',
    after: 'blockedAfterSeconds',
    fence: 'stopRedis',
    says: 'busyCommand',
  },
  {
    reason: Reason.PrimaryHung,
    port: unreachable,
    host: ['processThere'],
    links: ['down'],
    verdict: 'dead',
    after: 'unreachableAfterSeconds',
    fence: 'stopRedis' /* safeguard: stop-hung */,
    says: 'hung',
  },
  {
    reason: Reason.PrimaryHostDown,
    port: unreachable,
    host: noHost,
    links: ['down'],
    verdict: 'dead',
    after: 'unreachableAfterSeconds',
    fence: 'everything',
    says: 'hostDown',
  },
  {
    reason: Reason.PrimaryUnreachable,
    port: [...closedPort, ...unreachable],
    host: 'any',
    links: ['unknown'],
    verdict: 'wait',
    says: 'allUnreachable',
  },
];

export interface Analysis extends Pick<Row, 'reason' | 'verdict'> {
  readonly fence: FenceNeed;
  /** How long (ms) the evidence must still last before the verdict turns to dead. */
  readonly decidesInMs?: number;
}

/** Decides if the primary is alive or dead. `isAsked`: an operator asks for the node that a failover would promote. */
export function analyse(evidence: Evidence, policy: Policy, isAsked = false): Analysis & Pick<Row, 'says'> {
  const row = analysisTable.find((candidate) => rowMatches(candidate, evidence, policy));
  if (row === undefined) throw new Error(`no row of the analysis table fits ${JSON.stringify(evidence)}`);
  const { reason, says } = row;
  const fence = row.fence ?? 'none';
  const after = (isAsked ? row.afterRequest : undefined) ?? row.after;
  const waitMs = after === undefined ? 0 : timeouts[after](policy) * 1000 - lastedMs(row, evidence);
  if (row.verdict === 'dead' && waitMs > 0)
    return { reason, verdict: 'wait', fence, says, decidesInMs: waitMs };
  return { reason, verdict: row.verdict, fence, says };
}

/** How long all evidence of the row has lasted: hours of timeouts do not count if the process stopped just now. */
function lastedMs({ host, links }: Row, { lastedMs: lasted }: Evidence): number {
  // safeguard: newest-evidence
  return Math.min(
    lasted.port,
    host === 'any' ? Number.POSITIVE_INFINITY : lasted.host,
    links === 'any' ? Number.POSITIVE_INFINITY : lasted.links,
  );
}

/** How long the replicas of a dead node may seem to hear it, counted from the last probe that it answered. */
const maxStillHeardMs = (policy: Policy): number => unheardAfterSeconds(policy) * 1000 + maxProbeGapMs;

function rowMatches(row: Row, evidence: Evidence, policy: Policy): boolean {
  if (row.until !== undefined && evidence.lastedMs.port >= maxStillHeardMs(policy)) return false;
  if (!row.port.includes(evidence.port)) return false;
  if (row.host !== 'any' && !row.host.includes(evidence.host)) return false;
  if (row.links !== 'any' && !row.links.includes(evidence.links)) return false;
  return row.only === undefined || evidence[row.only] === true;
}
