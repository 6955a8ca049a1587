import { endProcess } from '../support/node/server.ts';
import type { SimGroup } from '../support/world/sim-group.ts';
import { settledGroup } from '../support/world/sim-steps.ts';

/** Lets so many seconds pass, with one probe and `writes` writes in each; gives how often status was written. */
export async function seconds(group: SimGroup, count: number, writes = 0): Promise<number> {
  const before = group.statusWrites;
  for (let second = 0; second < count; second += 1) {
    for (let write = 0; write < writes; write += 1) group.world.write();
    while ((await group.pass()) === 'acted') group.world.advance(1);
    group.world.advance(1000);
  }
  return group.statusWrites - before;
}

/** Its standby is off, and the primary a goes on alone. */
export async function alone(): Promise<SimGroup> {
  const group = await settledGroup(['a', 'b']);
  endProcess(group.world.get('b'), 'stopped', group.world.now);
  await seconds(group, 5);
  return group;
}
