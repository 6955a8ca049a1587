import type { Status } from '../../../crd/status.ts';
import { seamsThrough } from './effect-seam.ts';
import { openController } from './open-controller.ts';
import type { Observations } from './replayed-probes.ts';
import { ReplayedProbes } from './replayed-probes.ts';
import { passOf, RestDetector } from './rest-detector.ts';

/**
 * Runs a controller in this process until it has nothing left to do. Used to prepare a group, and as the successor of a killed
 * controller. `old`: answers that replace those of its first probe. `arrived`: resolves when the result shows at
 * the servers.
 */
export async function settle(
  folder: string,
  goal: (status: Status) => boolean,
  act: { readonly old?: Observations; readonly arrived?: () => Promise<void> } = {},
): Promise<void> {
  const rest = new RestDetector();
  const probes = new ReplayedProbes(act.old);
  const seams = seamsThrough({
    effect: (_name, carryOut) => carryOut(),
    probe: (witness, ask) => probes.answer(witness, ask),
  });
  const { controller, close } = openController(
    folder,
    (event) => {
      const pass = passOf(event);
      if (pass !== undefined) rest.note(pass);
    },
    seams,
  );
  try {
    await controller.start();
    await act.arrived?.();
    await rest.atRest(goal);
  } finally {
    await close();
    rest.close();
  }
}
