import type { Status } from '../../../crd/status.ts';
import type { Situation } from '../../../reconcilers/facts/situation.ts';
import type { Decision } from '../../../reconcilers/reconcile.ts';
import type { GroupAccess, RecordedStatus } from '../../ports/group-access.ts';
import type { StorePort } from '../../ports/store.ts';

/** A group, and how messages refer to it. */
export type GroupDocument = Pick<GroupAccess, 'location' | 'group' | 'commandOptions' | 'controllerAdvice'>;

export type FindDocument = (key: string) => GroupDocument | undefined;

/** Finds the groups of a controller's store. `placeOf` gives what depends on the kind of store. */
export const documentsIn =
  (
    store: Pick<StorePort, 'get'>,
    placeOf: (key: string) => Pick<GroupDocument, 'location' | 'controllerAdvice'> | undefined,
  ): FindDocument =>
  (key) => {
    const [stored, place] = [store.get(key), placeOf(key)];
    return stored && place && { ...place, group: stored.group, commandOptions: stored.commandOptions };
  };

/** A view of a group at one moment: its spec, its recorded status, its probed nodes, and the resulting decision. */
export interface GroupView extends Pick<RecordedStatus, 'leader' | 'leaderProblem'> {
  readonly document: GroupDocument;
  /** A controller works on this very document. */
  readonly controllerRunning: boolean;
  /** The source address (host:port) of each connected controller that manages a group of this name, on any machine. */
  readonly controllers: readonly string[];
  /** The status that the controller last wrote. */
  readonly recorded: Status;
  readonly recordProblem?: string;
  readonly situation: Situation;
  /** The planner's decision. A CLI command computes it from `recorded`, without the controller's memory. */
  readonly decision: Decision;
  /** The decision is the controller's own, so it is at least as new as `recorded`. */
  readonly isOwnPass?: boolean;
}

/** The recorded status of a group whose nodes cannot be probed from here. */
export interface LastRecord extends Omit<GroupDocument, 'group'> {
  readonly controllerRunning: boolean;
  readonly status: Status;
}
