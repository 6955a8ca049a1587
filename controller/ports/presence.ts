/** A controller's connection to a Redis server. */
export interface ControllerConnection {
  readonly group: string;
  /** host:port, as the server sees it. */
  readonly address: string;
  readonly idleSeconds: number;
  /** Its age relative to the connection that asked. */
  readonly rank: 'older' | 'own' | 'newer';
}

/** A controller whose connections are idle this long is frozen or gone. Epochs fence what it still sends. */
export const expiredSeconds = 5;

export const isLive = ({ idleSeconds }: ControllerConnection): boolean => idleSeconds < expiredSeconds;

/** Shows which controllers use a Redis server. Lists are undefined when the server is unreachable. */
export interface PresencePort {
  /**
   * Lists them over the controller's own connection, which the others can see. Among many clients, a newcomer is listed
   * only once it has claimed an epoch, unless we have just arrived ourselves.
   */
  list(hasArrived?: boolean): Promise<readonly ControllerConnection[] | undefined>;
  /** Lists them over a temporary connection that does not count as a controller's. */
  peek(): Promise<readonly ControllerConnection[] | undefined>;
  /** Resets the idle time of the controller's own connection. Resolves with whether the server answered. */
  touch(): Promise<boolean>;
}
