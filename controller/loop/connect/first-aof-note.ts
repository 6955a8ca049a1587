import type { Status } from '../../../crd/status.ts';
import { awaitsFirstAof } from '../../../reconcilers/plan/settings/first-aof.ts';
import type { GroupNode } from '../../ports/group-nodes.ts';

type Note = Required<Pick<GroupNode, 'noteRecord' | 'awaitsFirstAof'>>;

/** Keeps whether the latest status lists the node in `firstAofs`, for each action that saves its settings. */
export function firstAofNote(node: string, status: Status = {}): Note {
  let isListed = awaitsFirstAof(status, node);
  return {
    noteRecord: (latest) => {
      isListed = awaitsFirstAof(latest, node);
    },
    awaitsFirstAof: () => isListed,
  };
}
