/** A connection of some controller of this group that has announced an epoch. */
export interface AnnouncedClaim {
  readonly clientId: number;
  readonly epoch: number;
  /** Where it comes from: host:port. */
  readonly address: string;
}

/** The name under which a connection announces its epoch. */
export function claimName(connectionName: string, epoch: number): string {
  return `${connectionName}:${epoch}`;
}

/** The claims in a CLIENT LIST. */
export function announcedClaims(clientList: string, connectionName: string): AnnouncedClaim[] {
  const prefix = `${connectionName}:`;
  return clientsIn(clientList).flatMap(({ id, name, address }) => {
    const epoch = name.startsWith(prefix) ? name.slice(prefix.length) : '';
    return id === '' || !/^\d+$/.test(epoch) ? [] : [{ clientId: Number(id), epoch: Number(epoch), address }];
  });
}

/**
 * A CLIENT LIST (https://redis.io/docs/latest/commands/client-list/) has a line for each connection, `id=3 addr=…
 * name=… …`. A name holds no spaces.
 */
export function clientsIn(clientList: string): Record<'id' | 'name' | 'address' | 'idle', string>[] {
  return clientList.split('\n').map((line) => {
    const fields = line.split(' ');
    const field = (name: string) => fields.find((one) => one.startsWith(`${name}=`))?.slice(name.length + 1);
    return {
      id: field('id') ?? '',
      name: field('name') ?? '',
      address: field('addr') ?? '',
      idle: field('idle') ?? '',
    };
  });
}
