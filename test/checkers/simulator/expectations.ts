import { takesWrites } from '../../support/node/server.ts';
import type { Stage } from '../../support/node/stage.ts';
import { isPastGate } from '../../support/node/unit.ts';
import type { ControllerSeat } from './controller-seat.ts';
import type { Judge } from './judge.ts';
import type { Expected } from './scenario.ts';
import type { SimTime } from './sim-time.ts';

const sampleMs = 100;

interface Parts {
  readonly time: SimTime;
  readonly stage: Stage;
  readonly judge: Judge;
  readonly seats: readonly ControllerSeat[];
}

/** Checks what a scenario expects of its window: the rules `ledFrom`, `downtime`, `stall`, `moved` and `flapping`. */
export function expect(expected: Expected, { time, stage, judge, seats }: Parts): void {
  const { from, until, ledFrom, programsDown, writesDown, promotions, handOvers } = expected;
  const end = time.now + until * 1000;
  let before = judge.tally;
  let programsDownMs = 0;
  let writesDownMs = 0;
  const sample = (): void => {
    const { tally } = judge;
    const runs = [...stage.machines.values()].some(({ units }) => [...units.values()].every(isPastGate));
    if (!runs) programsDownMs += sampleMs;
    if (![...stage.servers.values()].some((server) => takesWrites(server, time.now)))
      writesDownMs += sampleMs;
    if (programsDownMs > programsDown * 1000)
      judge.accuse('downtime', `the programs ran nowhere for more than ${programsDown} s`);
    if (writesDownMs > writesDown * 1000)
      judge.accuse('stall', `no node accepted writes for more than ${writesDown} s`);
    if (tally.promotions - before.promotions > promotions)
      judge.accuse('moved', `there were more than ${promotions} promotions`);
    if (tally.handOvers - before.handOvers > handOvers)
      judge.accuse('flapping', `the lease was handed over more than ${handOvers} times`);
    if (time.now < end) time.after(sampleMs, sample);
  };
  time.after(from * 1000, () => {
    before = { ...judge.tally };
    const leader = seats.find(({ leads }) => leads)?.node;
    if (leader !== ledFrom) judge.accuse('ledFrom', `the leader runs on ${leader}, not on ${ledFrom}`);
    sample();
  });
}
