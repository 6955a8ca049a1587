import type { Outcome } from '../../reconcilers/action.ts';

/** A device that can switch a node off: a hypervisor, a BMC, a power strip. Each call ends within `fence.timeoutSeconds`. */
export interface FencePort {
  /**
   * Sends one command to switch the node off, and waits for the confirmation. done: the device says that the node is off.
   * `switchedOff`: whether this command caused that. A VM that was saved is off too, and a start resumes it.
   * refused: the command has no effect, because it was never sent or the device rejected it. unknown: it may have been sent,
   * and may yet act. Safe to repeat. Sends no command once `leftMs` has reached 0. That is a function, since a leader's
   * term is renewed while a slow device is logged in to.
   */
  powerOff(leftMs?: () => number): Promise<Outcome>;
  /**
   * Nothing is switched. done: the device says that the node is off. Refused with `FenceNotConfirmed`: it says that
   * the node is on. Any other outcome: it gave no usable answer. `routine`: nothing waits for the answer, so it may
   * come over a connection that is kept between calls.
   */
  isOff(purpose?: 'routine'): Promise<Outcome>;
  /** Switches the node on again. done: the command succeeded; the node boots. */
  powerOn(): Promise<Outcome>;
  close(): void;
}

/** The methods that change nothing on the node. Only a leader may call the others. */
export const fenceReads = ['isOff', 'close'] as const satisfies readonly (keyof FencePort)[];
