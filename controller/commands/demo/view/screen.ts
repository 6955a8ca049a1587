import { appendFileSync, writeFileSync } from 'node:fs';
import { frameColumns, frameLines } from './frame.ts';

const csi = '\x1b[';
// With synchronised output, a terminal shows a frame only when it is complete. Other terminals ignore both codes.
const [beginFrame, endFrame] = [`${csi}?2026h`, `${csi}?2026l`];
const [enter, leave] = [`${csi}?1049h${csi}?25l${csi}2J`, `${csi}?25h${csi}?1049l`];

/** Draws frames in place on the terminal's alternate screen, so that the main screen keeps its content. */
export class Screen {
  readonly #terminal: NodeJS.WriteStream | undefined;
  readonly #recorder: CastRecorder | undefined;
  #open = false;

  constructor(terminal: NodeJS.WriteStream | undefined, recorder: CastRecorder | undefined) {
    this.#terminal = terminal;
    this.#recorder = recorder;
  }

  static fits(stream: NodeJS.WriteStream): boolean {
    return stream.isTTY === true && stream.columns > frameColumns && stream.rows > frameLines;
  }

  draw(lines: readonly string[]): void {
    const opening = this.#open ? '' : enter;
    this.#open = true;
    // Overwrite each line and then clear its rest, to avoid flicker.
    const body = lines.map((line) => `${line}${csi}K`).join('\r\n');
    this.#write(`${opening}${beginFrame}${csi}H${body}${csi}J${endFrame}`);
  }

  /** Returns to the main screen, and prints `lines` there. */
  close(lines: readonly string[] = []): void {
    const closing = this.#open ? leave : '';
    this.#open = false;
    this.#write(`${closing}${lines.map((line) => `${line}\r\n`).join('')}`);
  }

  mark(label: string): void {
    this.#recorder?.record('m', label);
  }

  #write(text: string): void {
    if (text === '') return;
    this.#terminal?.write(text);
    this.#recorder?.record('o', text);
  }
}

/** Records terminal output as an asciinema v2 cast: a header line, then one line per event. */
export class CastRecorder {
  readonly #file: string;
  readonly #start = performance.now();

  constructor(file: string, columns: number, lines: number) {
    this.#file = file;
    const header = { version: 2, width: columns, height: lines, title: 'understudy demo' };
    writeFileSync(file, `${JSON.stringify(header)}\n`);
  }

  /**
   * Adds output (`o`) or a named marker (`m`). Players can jump to a marker, and the renderer takes a screenshot there.
   */
  record(code: 'o' | 'm', data: string): void {
    const seconds = Number(((performance.now() - this.#start) / 1_000).toFixed(6));
    appendFileSync(this.#file, `${JSON.stringify([seconds, code, data])}\n`);
  }
}
