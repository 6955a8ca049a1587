import type { Outcome } from '../../reconcilers/action.ts';

/**
 * A device that can switch a node off: a hypervisor, a BMC or a power strip.
 *
 * Each call ends within `fence.timeoutSeconds`. A timeout is an unknown outcome and cancels nothing, so the
 * machine may still go off later. The device reports on whatever machine it points at: the planner checks
 * each answer against a later probe before it counts as a proof.
 */
export interface FencePort {
  /**
   * Powers the node off, and waits for the device to confirm it. Safe to repeat. The outcomes:
   * - done: the node is off. `switchedOff`: this command caused that. A saved VM is off too, and a start resumes it.
   * - refused: the command has no effect, because it was never sent or the device rejected it.
   * - unknown: it may have been sent, and may yet act.
   * Sends nothing once `leftMs` returns 0. It is a function because the leader's lease is renewed during a slow login.
   */
  powerOff(leftMs?: () => number): Promise<Outcome>;
  /**
   * Reads the power state. done: the node is off. Refused with `FenceNotConfirmed`: it is on. Any other
   * outcome: no usable answer. `routine`: nothing waits for the answer, so the call may reuse a connection.
   */
  isOff(purpose?: 'routine'): Promise<Outcome>;
  /** Switches the node on again. done: the command succeeded; the node boots. */
  powerOn(): Promise<Outcome>;
  close(): void;
}

/** The methods that change nothing on the node. Only a leader may call the others. */
export const fenceReads = ['isOff', 'close'] as const satisfies readonly (keyof FencePort)[];
