import type { Terminal } from './terminal.ts';

const tickMs = 100;
const barWidth = 30;

/** Shows progress on stderr while a command waits: a line for every step and, on a terminal, a running clock. */
export class LiveProgress {
  readonly #terminal: Terminal;
  readonly #startedAt = performance.now();
  readonly #timer: NodeJS.Timeout | undefined;
  #lastStep = '';
  #bar = '…';

  constructor(terminal: Terminal) {
    this.#terminal = terminal;
    if (terminal.showsProgress) this.#timer = setInterval(() => this.#draw(), tickMs);
  }

  get seconds(): number {
    return (performance.now() - this.#startedAt) / 1000;
  }

  /** Shows a step that was reached, once. */
  step(text: string): void {
    if (text === this.#lastStep) return;
    this.#lastStep = text;
    this.#clear();
    this.#terminal.err(`${this.#stamp()}  ${text}\n`);
    this.#bar = '…';
  }

  /** Shows how much of the current step is done, from 0 to 1. */
  advance(fraction: number): void {
    const done = Math.min(1, fraction);
    this.#bar = `${'█'.repeat(done * barWidth).padEnd(barWidth, '░')} ${Math.floor(done * 100)}%`;
  }

  end(): void {
    clearInterval(this.#timer);
    this.#clear();
  }

  #stamp(): string {
    return this.#terminal.errPaint.dim(`${this.seconds.toFixed(3).padStart(7)} s`);
  }

  #draw(): void {
    if (this.#lastStep !== '') this.#terminal.raw('stderr', `\r${this.#stamp()}  ${this.#bar}\u001b[K`);
  }

  #clear(): void {
    if (this.#terminal.showsProgress) this.#terminal.raw('stderr', '\r\u001b[K');
  }
}
