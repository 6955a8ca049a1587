import { writeSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { isDeepStrictEqual } from 'node:util';
import type { Between } from './effect-seam.ts';
import { seamsThrough } from './effect-seam.ts';
import { openController } from './open-controller.ts';
import { PassGate } from './pass-gate.ts';
import { ReplayedProbes } from './replayed-probes.ts';
import type { ChildOptions, Report } from './reports.ts';
import { passOf } from './rest-detector.ts';
import { withStalledPowerChecks } from './stalled-power-checks.ts';

/** The controller that is killed: a process of its own, which nothing of it survives. */
function run(folder: string): void {
  // Written before anything else happens, unlike what goes through a stream.
  const report = (what: Report): void => void writeSync(1, `${JSON.stringify(what)}\n`);
  const probes = new ReplayedProbes();
  let options: ChildOptions = {};
  let turns = 0;
  const occurrences = new Map<string, number>();
  const gate = new PassGate();
  const between: Between = {
    effect: async (name, act) => {
      const seen = probes.last;
      turns += 1;
      const turn = turns;
      const occurrence = (occurrences.get(name) ?? 0) + 1;
      occurrences.set(name, occurrence);
      const id = { name, occurrence };
      const answer = await act();
      report({ kind: 'effect', id, turn, outcome: answer.kind, looks: seen });
      if (isDeepStrictEqual(id, options.killAfter)) {
        process.kill(process.pid, 'SIGKILL');
        for (;;); // not one step further, however long the signal takes
      }
      if (isDeepStrictEqual(id, options.replayAfter)) probes.replay(seen);
      return answer;
    },
    probe: (witness, ask) => probes.answer(witness, ask),
  };
  const emit = (event: Parameters<Parameters<typeof openController>[1]>[0]): void => {
    const pass = passOf(event);
    if (pass !== undefined) report({ kind: 'pass', pass });
  };
  const seams = seamsThrough(between);
  const { controller, close } = openController(folder, emit, {
    connect: (connect) => seams.connect(withStalledPowerChecks(connect, () => options.stallsPowerChecks)),
    store: (store) => seams.store(gate.before(store)),
  });
  const carryOut = async (line: string): Promise<void> => {
    const command = JSON.parse(line) as ChildOptions & { readonly run: string };
    switch (command.run) {
      case 'start':
        options = command;
        return controller.start();
      case 'hold':
        await gate.close();
        return report({ kind: 'held' });
      case 'goOn':
        return gate.open(folder);
      case 'stop':
        await close();
        return process.exit(0);
    }
  };
  createInterface(process.stdin)
    .on('line', (line) => void carryOut(line))
    // Whoever drives this is gone.
    .on('close', () => process.exit(0));
}

const [, , folder] = process.argv;
if (folder === undefined) throw new Error('usage: controller-child.ts FOLDER');
run(folder);
