import type { Stage, StagedServer } from './redis-node.suite.ts';

const notModelled = (): never => {
  throw new Error('this server does not model that');
};

type Modelled = Pick<StagedServer, 'node' | 'write' | 'kill' | 'hang' | 'wake' | 'startLoading'> &
  Partial<StagedServer>;

/** Makes the simulated server b a replica of a. `pass` lets a second go by. */
export async function simulatedStage(
  server: (name: string) => Modelled,
  pass: () => void,
  end = (): void => undefined,
): Promise<Stage> {
  const staged = (host: string): StagedServer => ({
    endpoint: { host, port: 6379 },
    cutConnections: notModelled,
    fillClients: notModelled,
    saveSlowly: notModelled,
    changePassword: notModelled,
    spoilReplicationLogin: notModelled,
    ...server(host),
  });
  const [primary, replica] = [staged('a'), staged('b')];
  for (const one of [primary, replica]) {
    const node = one.node();
    await node.observe();
    await node.claim(0);
    await node.setConfig({ maxmemory: '0' });
    if (one === replica) await node.follow(primary.endpoint);
    node.close();
  }
  const inSync = async (): Promise<void> => {
    for (let round = 0; round < 12; round += 1) pass();
  };
  await inSync();
  return { primary, replica, inSync, withoutConfigFile: notModelled, secrets: [], strike: async () => end() };
}
