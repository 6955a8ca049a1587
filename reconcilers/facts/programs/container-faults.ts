/** Explains why a host may be unable to stop the container of a program, or to keep it stopped. */

/**
 * engine: it does not answer. remote: it is on another machine. shared: the unit runs its command in a container that
 * is not its own. redis: it runs a Redis that may be the group's. unclear: it may be the program or a database.
 * script: the installed node script cannot ask the engine.
 */
export const containerFaultKinds = ['engine', 'remote', 'shared', 'redis', 'unclear', 'script'] as const;

export type ContainerFault = StopFault | StoppedContainer;

interface StopFault {
  readonly unit: string;
  readonly kind: (typeof containerFaultKinds)[number];
}

/** A stopped container that still has a restart policy, by which its engine may start it. */
export interface StoppedContainer {
  readonly unit: string;
  readonly kind: 'stopped';
  readonly container: string;
  /** The engine's client, and the options that select the engine. */
  readonly client: readonly string[];
  /** False if it may also be a service that the unit only uses, or the group's Redis. */
  readonly isOwn: boolean;
}

export const containerGuide = 'docs/programs.md#programs-in-containers';

export const nameTheContainer =
  "Add the line ExecStop=-docker stop NAME to that unit on every node, with your engine and the name of the program's container. Then run systemctl daemon-reload on each.";

/** The cause of each fault and its remedy, in whole sentences. */
export const containerCauses: Readonly<Record<StopFault['kind'], string>> = {
  engine:
    'Its engine does not answer, so the program would wait instead of moving. Start the engine, or repair its socket.',
  remote:
    'Its engine is on another machine, where the watchdog cannot kill it. If this node is lost, the program waits.',
  shared:
    'The unit uses "exec" in an existing container, so the program would wait instead of moving. Give it a container of its own.',
  redis:
    "It runs a Redis that may be the group's and is never stopped, so the program would wait instead of moving. If it is the group's, start it from another unit. Otherwise put it into the unit's slice.",
  unclear: `The unit's commands do not show which running container is the program and which is a database, so the program would wait if this node is lost. ${nameTheContainer}`,
  script:
    'The installed node script cannot stop it, so the program could run on two nodes. Update that script.',
};
