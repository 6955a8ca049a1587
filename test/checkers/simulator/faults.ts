import { type CommandKind, commands } from './commands.ts';
import type { ControllerFaultKind } from './controller-faults.ts';
import { controllerFaults } from './controller-faults.ts';
import { type DataFaultKind, dataFaults } from './data-faults.ts';
import type { DifferenceKind } from './differences.ts';
import { differences } from './differences.ts';
import type { EditKind } from './edits.ts';
import { edits } from './edits.ts';
import type { Fault, FaultContext } from './fault-context.ts';
import { type FenceFaultKind, fenceFaults } from './fence-faults.ts';
import type { MaintenanceKind } from './maintenance.ts';
import { maintenance } from './maintenance.ts';
import type { NodeFaultKind } from './node-faults.ts';
import { nodeFaults } from './node-faults.ts';
import { type PlacementFaultKind, placementFaults } from './placement-faults.ts';
import { type RoutineKind, routines } from './routines.ts';
import type { SuccessionKind } from './successions.ts';
import { successions } from './successions.ts';
import type { WireFaultKind } from './wire-faults.ts';
import { wireFaults } from './wire-faults.ts';
import { type WriteFenceFaultKind, writeFenceFaults } from './write-fence-faults.ts';

export type FaultKind =
  | DataFaultKind
  | DifferenceKind
  | SuccessionKind
  | MaintenanceKind
  | NodeFaultKind
  | WireFaultKind
  | ControllerFaultKind
  | PlacementFaultKind
  | FenceFaultKind
  | RoutineKind
  | WriteFenceFaultKind
  | CommandKind
  | EditKind;

export function faultsUnder(context: FaultContext): Readonly<Record<FaultKind, Fault>> {
  return {
    ...differences(context),
    ...successions(context),
    ...maintenance(context),
    ...nodeFaults(context),
    ...wireFaults(context),
    ...controllerFaults(context),
    ...edits(context),
    ...dataFaults(context),
    ...placementFaults(context),
    ...fenceFaults(context),
    ...routines(context),
    ...writeFenceFaults(context),
    ...commands(context),
  };
}
