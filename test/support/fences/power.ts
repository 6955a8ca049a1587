/** The power of one machine, as a fence device switches it. A device acknowledges a command without waiting for it. */
export interface Power {
  isOn(): boolean;
  off(): Promise<void>;
  on(): Promise<void>;
}

/** A machine that is nothing but its power, and keeps the commands that it got. */
export class PowerSwitch implements Power {
  readonly commands: string[] = [];
  #isOn = true;

  isOn(): boolean {
    return this.#isOn;
  }

  async off(): Promise<void> {
    this.commands.push('off');
    this.#isOn = false;
  }

  async on(): Promise<void> {
    this.commands.push('on');
    this.#isOn = true;
  }
}
