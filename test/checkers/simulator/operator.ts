import type { Status } from '../../../crd/status.ts';
import { missingFrom } from '../../support/node/history.ts';
import type { Stage } from '../../support/node/stage.ts';
import type { Judge } from './judge.ts';
import type { SimStore } from './sim-store.ts';

export const isAsking = (status: Status): boolean => offered(status).length > 0;

/** The nodes whose data can be accepted by a command that status prints. */
const offered = ({ conditions = [] }: Status): string[] =>
  conditions.flatMap(({ message }) =>
    [...message.matchAll(/accept-data-of (\S+)/g)].map(([, node = '']) => node),
  );

/** Where the controller stops and asks, the operator runs one of the commands offered: the one that keeps most data. */
export function answerQuestions(stage: Stage, store: SimStore, judge: Judge): string | undefined {
  const { status } = store;
  const choice = offered(status);
  const servers = [...stage.servers.values()].filter(
    ({ name, process }) => process === 'running' && choice.includes(name),
  );
  const current = servers.find(({ name, role }) => name === status.currentPrimary && role === 'primary');
  const [first, ...rest] = servers;
  if (first === undefined) return undefined;
  const richest = rest.reduce(
    (best, server) =>
      missingFrom(best.data, server.data) > missingFrom(server.data, best.data) ? server : best,
    first,
  );
  const available = status.conditions?.some(
    ({ type, status: is }) => type === 'PrimaryAvailable' && is === 'True',
  );
  const keep = available === true && current !== undefined ? current : richest;
  const answer = `${keep.name}@${status.epoch ?? 0}`;
  if (store.annotations['understudy.dev/accept-data-of'] === answer) {
    // It answered an earlier question: removed now, it is set again when the question still stands.
    if (status.expiredOverrides?.some((lapsed) => lapsed.endsWith(`=${answer}`)) === true) store.annotate({});
    return undefined;
  }
  judge.answering(keep.name);
  judge.operator.did('answer', stage.now);
  judge.operator.accepted(keep.name, status.epoch ?? 0);
  store.annotate({ 'understudy.dev/accept-data-of': answer });
  return answer;
}
