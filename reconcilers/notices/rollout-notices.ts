import type { Status } from '../../crd/status.ts';
import { operatorCommand } from '../facts/operator-command.ts';
import type { Situation } from '../facts/situation.ts';
import type { Draft } from './draft.ts';

/** One notification for a rollout that ended between two records of status. It stands for its switchovers, too. */
export function rolloutNotices(
  before: Status,
  after: Status,
  target: Pick<Situation, 'commandOptions'>,
): readonly Omit<Draft, 'to' | 'state'>[] {
  const last = after.rollouts?.last;
  if (last === undefined || last.request === before.rollouts?.last?.request) return [];
  const { outcome, message, node } = last;
  const subject = 'rollout';
  if (outcome === 'Completed')
    return [
      { subject, kind: 'PrimaryChanged', severity: 'info', title: 'The rollout is complete', text: message },
    ];
  const title = outcome === 'Failed' ? `The rollout failed on ${node}` : 'The rollout was stopped';
  const text = `${message}\nThe nodes may now have different versions loaded. Once the cause is fixed, run: ${operatorCommand(target, 'rollout')}`;
  return [{ subject, kind: 'ActionNeeded', severity: 'warning', title, text }];
}
