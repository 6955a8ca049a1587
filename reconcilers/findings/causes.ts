/** Links a finding to the one that causes it. A check sees only its own symptom, so only the cause keeps its advice. */
import { withoutWording } from '../facts/wording.ts';
import { type Finding, Reason } from '../reasons.ts';
import { type Found, findingId } from './reported.ts';

/** A finding with one of the `reasons` is a consequence of another if `follows(other, its own subject)` is true. */
interface Rule {
  readonly reasons: readonly Reason[];
  readonly follows: (cause: Found, subject: string) => boolean;
  /** The consequence's message without its advice. */
  readonly fact: (subject: string) => string;
}

const onSameNode =
  (...reasons: readonly Reason[]): Rule['follows'] =>
  (cause, subject) =>
    cause.subject === subject && reasons.includes(cause.reason);

/** Whether the finding leaves open which node is the primary. A failing disk does not. */
const leavesPrimaryInDoubt = ({ condition, reason }: Found): boolean =>
  condition === 'PrimaryAvailable' && reason !== Reason.PrimaryDiskFailing;

const settingOf = (subject = ''): string => subject.split('/')[1] ?? '';

const rules: readonly Rule[] = [
  {
    reasons: [Reason.PrimaryRefusesWrites, Reason.WritesPaused],
    follows: (cause) => leavesPrimaryInDoubt(cause) || cause.reason === Reason.SplitBrain,
    fact: (node) => `${node} accepts no writes meanwhile.`,
  },
  {
    reasons: [Reason.OldPrimaryHostSilent, Reason.FencingMissing],
    follows: onSameNode(Reason.PrimaryHostDown, Reason.PrimaryUnreachable),
    fact: (node) => `The host of ${node} cannot confirm that nothing runs there.`,
  },
  {
    reasons: [Reason.LoginWrong],
    follows: onSameNode(Reason.PrimaryUnverified),
    fact: (node) => `${node} gets its replication login afterwards.`,
  },
  {
    reasons: [Reason.CandidateUnreachable],
    follows: onSameNode(Reason.ForeignServer, Reason.LoginWrong),
    fact: (node) => `${node} cannot take over.`,
  },
  {
    reasons: [
      Reason.CandidateSyncing,
      Reason.CandidateLinkDown,
      Reason.CandidateNeverInSync,
      Reason.CandidateHistoryUnknown,
      Reason.CandidateTooFarBehind,
      Reason.CandidateDataIncomplete,
      Reason.ReplicaLagging,
    ],
    follows: (cause, node) => cause.until === undefined && onSameNode(Reason.ResyncFailing)(cause, node),
    fact: (node) => `${node} cannot take over before a full resync succeeds.`,
  },
  {
    reasons: [Reason.ConnectionsRejected],
    follows: onSameNode(Reason.MaxClientsNear),
    fact: (node) => `Redis on ${node} has rejected connections.`,
  },
  {
    reasons: [Reason.SettingsDiffer],
    follows: ({ reason, subject }, ownSubject) =>
      reason === Reason.SettingLeftOver
        ? settingOf(subject) === settingOf(ownSubject)
        : reason === Reason.CandidateTooSmall && ownSubject === `${subject}/maxmemory`,
    fact: (subject) => `${settingOf(subject)} differs between the nodes.`,
  },
  {
    reasons: [Reason.PeerControllerMissing],
    follows: onSameNode(Reason.PrimaryHostDown, Reason.NodeSwitchedOff, Reason.NodeFoundOff),
    fact: (node) => `No second controller runs while ${node} is away.`,
  },
];

/** Links each consequence to its cause and drops its advice. PrimaryAvailable findings keep their advice. */
export const withCauses = (findings: readonly Found[]): Found[] =>
  findings.map((one) => {
    const { reason, subject, condition } = one;
    const rule = rules.find(({ reasons }) => reasons.includes(reason));
    if (rule === undefined || subject === undefined || condition === 'PrimaryAvailable') return one;
    const cause = findings.find((other) => rule.follows(other, subject));
    if (cause === undefined) return one.cause === undefined ? one : { ...one, cause: undefined };
    return { ...withoutWording(one), cause: findingId(cause), message: rule.fact(subject) };
  });

const redundantWith: Partial<Record<Reason, Rule['follows']>> = {
  FencingMissing: onSameNode(
    Reason.CandidateUnreachable,
    Reason.NodeSwitchedOff,
    Reason.NodeFoundOff,
    Reason.NodeDrained,
  ),
  CandidateHostSilent: onSameNode(Reason.HostUnusable),
  OldPrimaryHostSilent: onSameNode(Reason.HostUnusable),
};

/** Drops a finding altogether if another on the same node implies it. `withCauses` only drops advice. */
export const withoutRedundant = (all: readonly Finding[]): Finding[] =>
  all.filter(({ reason, subject = '' }) => !all.some((cause) => redundantWith[reason]?.(cause, subject)));
