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
   * Lists the controllers over our own connection, which they can see. A full CLIENT LIST is slow with many clients, so
   * there a newer controller shows only once it claims an epoch. `hasArrived` (we just connected) asks for them all.
   */
  list(hasArrived?: boolean): Promise<readonly ControllerConnection[] | undefined>;
  /** Lists the controllers over a temporary connection, which they do not take for a controller's. */
  peek(): Promise<readonly ControllerConnection[] | undefined>;
  /** Resets the idle time of the controller's own connection. Resolves with whether the server answered. */
  touch(): Promise<boolean>;
}
