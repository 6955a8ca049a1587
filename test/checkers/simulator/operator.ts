/** An operator who knows only what status prints. */
import type { Remedy } from '../../../crd/status/finding-status.ts';
import type { Status } from '../../../crd/status.ts';
import {
  isNodeCommand,
  isProgramRestart,
  restartProgram,
  runOnNode,
} from '../../support/node/advised-commands.ts';
import type { Stage } from '../../support/node/stage.ts';
import { givenUpMs } from './given-up.ts';
import type { Judge } from './judge.ts';
import type { SimStore } from './sim-store.ts';

export const isAsking = (status: Status): boolean =>
  offered(status).length + urgent(status).length + warming(status).length > 0;

/** The nodes whose data can be accepted by a command that status prints. */
const offered = ({ conditions = [] }: Status): string[] =>
  conditions.flatMap(({ message }) =>
    [...message.matchAll(/accept-data-of (\S+)/g)].map(([, node = '']) => node),
  );

const urgent = ({ findings = [] }: Status): Remedy[] =>
  findings.flatMap(({ severity, remedies = [] }) =>
    severity === 'critical' ? remedies.filter(isNodeCommand) : [],
  );

/** A warm program that has ended before a probe saw it at its gate stays cold until a person restarts it. */
const warming = ({ findings = [], internal }: Status): Remedy[] =>
  internal?.gateFaults === undefined
    ? []
    : findings.flatMap(({ remedies = [] }) => remedies.filter(isProgramRestart));

/** An earlier hand would hide an outage that the controller should have ended. */
const wakesAfterMs = 180_000;

/** Runs what critical findings advise on the nodes, unless a question comes first. The judge excuses nothing for that. */
export function followAdvice(stage: Stage, { status, clocks }: SimStore): Remedy[] {
  const since = Math.max(
    ...(status.conditions ?? []).map(({ lastTransitionTime }) => clocks.trueTime(lastTransitionTime)),
  );
  if (offered(status).length > 0 || stage.now - since < wakesAfterMs) return [];
  return [
    ...urgent(status).filter((remedy) => runOnNode(stage, remedy)),
    ...warming(status).filter((remedy) => restartProgram(stage, remedy)),
  ];
}

/** A careful operator rather waits for another node than give up more of its writes (ms) for a promotion. */
const mostGivenUpMs = 600_000;

/** Where the controller stops and asks, the operator runs the first command that is offered for a running node. */
export function answerQuestions(
  stage: Stage,
  store: SimStore,
  judge: Judge,
  { isCareful = false } = {},
): string | undefined {
  const { status } = store;
  const keep = offered(status)
    .map((name) => stage.server(name))
    .filter((one) => !isCareful || one.role === 'primary' || givenUpMs(stage, one) <= mostGivenUpMs)
    .find(({ process }) => process === 'running');
  return keep && acceptData(stage, store, judge, keep.name);
}

/** `understudy accept-data-of`. Returns the answer if it is new. */
export function acceptData(stage: Stage, store: SimStore, judge: Judge, node: string): string | undefined {
  const { status } = store;
  const answer = `${node}@${status.epoch ?? 0}`;
  if (store.annotations['understudy.dev/accept-data-of'] === answer) {
    // It answered an earlier question: removed now, it is set again when the question still stands.
    if (status.expiredOverrides?.some((lapsed) => lapsed.endsWith(`=${answer}`)) === true) store.annotate({});
    return undefined;
  }
  judge.answering(node);
  judge.operator.did('answer', stage.now);
  judge.operator.accepted(node, status.epoch ?? 0);
  store.annotate({ 'understudy.dev/accept-data-of': answer });
  return answer;
}
