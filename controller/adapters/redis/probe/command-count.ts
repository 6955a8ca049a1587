import { type Answer, type Command, errorOf } from '../answers.ts';

/** How many commands a server has, which shows those that `rename-command` disables. Asked once for each connection. */
export class CommandCount {
  static readonly question: Command = ['command', 'COUNT'];

  #commands: number | undefined;
  #answeredOn: object | undefined;

  /** Empty if the user may not ask. */
  get found(): { readonly commands?: number } {
    return this.#commands === undefined ? {} : { commands: this.#commands };
  }

  isDue(connection: object): boolean {
    return this.#answeredOn !== connection;
  }

  take(connection: object, answer: Answer | undefined): void {
    if (answer === undefined || /^(LOADING|BUSY)\b/.test(errorOf(answer))) return;
    this.#commands = 'error' in answer ? undefined : Number(answer.value) || undefined;
    this.#answeredOn = connection;
  }
}
