import type { Outcome } from '../../reconcilers/action.ts';

/** Another machine that can switch a node off: a hypervisor, a power strip. */
export interface FencePort {
  /**
   * Switches the node off and waits for the confirmation, for a limited time. done: the confirming command says that the
   * node is off. refused: the command or the confirmation said no. unknown: the node may be on or off. Safe to repeat. Sends
   * no command after `withinMs`.
   */
  powerOff(withinMs?: number): Promise<Outcome>;
  /** done: the node is off already. Nothing is switched. */
  isOff(): Promise<Outcome>;
  /** Switches the node on again. done: the command succeeded; the node boots. */
  powerOn(): Promise<Outcome>;
  close(): void;
}

/** The methods that change nothing on the node. Only a leader may call the others. */
export const fenceReads = ['isOff', 'close'] as const satisfies readonly (keyof FencePort)[];
