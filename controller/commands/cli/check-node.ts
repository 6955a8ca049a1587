import type { FailoverGroup } from '../../../crd/failover-group.ts';
import { didYouMean } from '../../../crd/nearest-name.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';

export function checkNode({ spec }: FailoverGroup, node: string): void {
  const names = spec.nodes.map(({ name }) => name);
  if (names.includes(node)) return;
  // No suggestion for one or two letters: all such names are similar.
  const hint = node.length < 3 ? '' : didYouMean(node, names);
  throw new UnderstudyError('BadUsage', `There is no node ${node}, only ${names.join(', ')}.${hint}`);
}
