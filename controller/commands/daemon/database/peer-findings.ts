import { createHmac } from 'node:crypto';
import type { FailoverGroup, SecretSource } from '../../../../crd/failover-group.ts';
import { secretSourcesIn } from '../../../../crd/spec/secret-source.ts';
import { runOn, say } from '../../../../reconcilers/facts/advice.ts';
import { worded } from '../../../../reconcilers/facts/wording.ts';
import { type Finding, Reason } from '../../../../reconcilers/reasons.ts';
import { findAgent, notInstalled } from '../../../adapters/hosts/agent/run-agent.ts';
import { covers, type Peer } from '../../../adapters/leadership/succession.ts';
import { resolveSecret } from '../../../adapters/secrets/resolve-secret.ts';
import type { Member } from '../../../adapters/stores/postgres/roster.ts';
import type { StoredGroup } from '../../../ports/store.ts';

interface Controllers {
  readonly own: Member;
  readonly peers: readonly (Member & Peer)[];
  /** Monotonic, in ms. */
  readonly now: number;
}

/** Grace period (ms), so that a restart or a slow probe causes no finding. */
const graceMs = 15_000;

const peerReasons: readonly string[] = [Reason.PeerControllerMissing, Reason.PeerControllerImpaired];

/**
 * The leader's warnings that no peer controller could take over, or that the database or backups depend on one machine.
 */
export class PeerFindings {
  /** The start (ms) of the grace period: when a peer was last fit, that is, had our secrets and reached our nodes. */
  #fitAt: number | undefined;
  #hasSeenReadyPeer = false;

  of(stored: StoredGroup, controllers: Controllers): Finding[] {
    const peers = this.#takeoverFindings(stored, controllers);
    return [
      ...(peers.length > 0 ? peers : fenceFindings(controllers)),
      ...storeFindings(stored, controllers),
    ];
  }

  #takeoverFindings({ group: { spec }, status }: StoredGroup, { own, peers, now }: Controllers): Finding[] {
    const livePeers = peers.filter(({ heardAt }) => now - heardAt < graceMs);
    const fit = livePeers.filter(
      (peer) => covers(peer.reach, own.reach) && secretMismatch(own, peer) === undefined,
    );
    // No peer is blamed while a host is unreachable: other findings report that, and a partition limits its reach too.
    const isHostLost = spec.nodes.some(({ name }) => !own.reach.hosts.includes(name));
    this.#fitAt = Math.max(isHostLost ? now : (this.#fitAt ?? now), ...fit.map(({ heardAt }) => heardAt));
    this.#hasSeenReadyPeer ||= fit.length > 0;
    // The grace period has no findings, except that a new leader repeats its predecessor's until it knows better.
    if (now - this.#fitAt < graceMs)
      return this.#hasSeenReadyPeer || isHostLost
        ? []
        : (status.findings ?? [])
            .filter(({ reason }) => peerReasons.includes(reason))
            .map((one) => one as Finding);
    const [impaired] = livePeers;
    const subject = impaired?.node ?? spec.nodes.find(({ name }) => name !== own.node)?.name ?? '';
    const risk =
      own.node === undefined
        ? 'If the leader dies, there is no failover.'
        : `If ${own.node} loses power, there is no failover, and a healthy primary stops its programs.`;
    const severity = own.node === undefined ? 'warning' : 'critical';
    if (impaired === undefined) {
      return [
        worded({
          reason: Reason.PeerControllerMissing,
          subject,
          severity,
          fact: 'No second controller reports to the database.',
          why: risk,
          step: say`On ${subject}, check the log of the service: ${runOn(subject, 'journalctl', '-n', '20', '-u', 'understudy')}`,
        }),
      ];
    }
    const why =
      impaired.problem ??
      secretMismatch(own, impaired) ??
      'It lacks access to Redis or SSH on a node. Compare /etc/understudy on both machines.';
    return [
      worded({
        reason: Reason.PeerControllerImpaired,
        subject,
        severity,
        fact: `The controller on ${subject} could not take over.`,
        why: `${risk} ${why}`,
        step: say`To give it the leader's secrets, run on ${own.node ?? subject}: ${runOn(own.node ?? subject, 'understudy', 'setup')}`,
      }),
    ];
  }
}

/**
 * Reports a peer that could not use a fence. Only the leader checks fences, so this would show only after a takeover.
 */
function fenceFindings({ peers, now }: Controllers): Finding[] {
  const peer = peers.find(
    ({ fenceProblem, heardAt }) => fenceProblem !== undefined && now - heardAt < graceMs,
  );
  if (peer === undefined) return [];
  const subject = peer.node ?? peer.identity;
  return [
    worded({
      reason: Reason.PeerControllerImpaired,
      subject,
      severity: 'warning',
      fact: `The controller on ${subject} could not power a node off after a takeover.`,
      why: peer.fenceProblem,
    }),
  ];
}

function storeFindings({ group: { spec } }: StoredGroup, { own, peers }: Controllers): Finding[] {
  const databaseNodes = [own, ...peers].flatMap(({ node, hasDatabase }) =>
    hasDatabase === true ? (node ?? []) : [],
  );
  const findings: Finding[] = [...new Set(databaseNodes)].sort().map((subject) =>
    worded({
      reason: Reason.DatabaseOnNode,
      subject,
      fact: `The database runs on ${subject}.`,
      why: 'If that machine loses power, no controller can lead: there is no failover, and the other node stops its programs.',
      step: 'Move the database to a third machine.',
    }),
  );
  const directory = spec.backup?.to.directory;
  if (directory === undefined) return findings;
  const fact = `Backups go to ${directory} on whichever machine leads, so each controller finds only some of them.`;
  const step = 'Use spec.backup.to.ssh or s3.';
  const more = 'If the directory is a shared mount, add this reason to spec.acknowledge.';
  return [
    ...findings,
    worded({ reason: Reason.BackupsOnLeader, subject: 'spec.backup.to.directory', fact, step, more }),
  ];
}

type SecretReport = Pick<Member, 'unreadable' | 'passwordTag' | 'fenceProblem'>;

const readSecret = (source: SecretSource | undefined): Promise<string | undefined> | undefined =>
  source &&
  resolveSecret(source, { field: '' }, { folder: '/', env: process.env }).then(
    (secret) => secret.reveal().trim(),
    () => undefined,
  );

const isFenceField = (field: string): boolean => field.includes('.fence.agent.');

function fenceProblemOf(
  { nodes }: FailoverGroup['spec'],
  unreadable: string | undefined,
): string | undefined {
  const missingAgent = nodes
    .flatMap(({ fence }) => fence?.agent?.name ?? [])
    .find((name) => findAgent(name) === undefined);
  if (missingAgent !== undefined) return notInstalled(missingAgent);
  return unreadable && `It cannot read ${unreadable}. Copy that secret to its machine.`;
}

/**
 * Describes this controller's secrets for its peers. `passwordTag` is an HMAC of the Redis password, keyed with the SSH
 * key, so it reveals nothing to a reader of the database. Its first part shows whether two tags have the same key.
 */
export async function secretReport({ spec }: FailoverGroup): Promise<SecretReport> {
  const sources = secretSourcesIn(spec);
  const values = await Promise.all(sources.map(([, source]) => readSecret(source)));
  const missing = sources.filter((_, at) => values[at] === undefined).map(([field]) => field);
  const unreadable = missing.filter((field) => !isFenceField(field));
  const report = { unreadable, fenceProblem: fenceProblemOf(spec, missing.find(isFenceField)) };
  const [key, password] = await Promise.all([
    readSecret(spec.ssh?.privateKeyFrom),
    readSecret(spec.redis.auth?.passwordFrom),
  ]);
  if (key === undefined || password === undefined) return { ...report, passwordTag: undefined };
  const tag = (text: string): string => createHmac('sha256', key).update(text).digest('hex').slice(0, 16);
  return { ...report, passwordTag: [tag(''), tag(password)] };
}

/** Says how a peer's secrets differ from this controller's. Undefined if no difference is known. */
export function secretMismatch(own: SecretReport, peer: SecretReport): string | undefined {
  const missing = (peer.unreadable ?? []).filter((field) => !own.unreadable?.includes(field));
  if (missing.length > 0) return `It cannot read ${missing.join(', ')}.`;
  const [[ownKey, ownPassword] = [], [key, password] = []] = [own.passwordTag, peer.passwordTag];
  return key !== undefined && key === ownKey && password !== ownPassword
    ? 'Its file for spec.redis.auth.passwordFrom has another password, which it would set on Redis.'
    : undefined;
}
