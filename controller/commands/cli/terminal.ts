import { Masker } from '../../ports/secret.ts';
import { terminalOutput } from '../../ports/terminal-text.ts';
import { type Paint, paintFor } from '../../serve/render/paint.ts';

/** A command's output. Writing never fails: `isClosed` becomes true when the reader of stdout is gone. */
export interface Terminal {
  /** Escapes control characters and masks secrets, as `err` does. User data is not masked: it must round-trip. */
  out(text: string, isData?: boolean): void;
  err(text: string): void;
  /** For cursor and screen control: escapes nothing. */
  raw(stream: 'stdout' | 'stderr', text: string): void;
  /** Resolves when all output is flushed, or its reader is gone. */
  drain(): Promise<void>;
  readonly masker: Masker;
  readonly isClosed: boolean;
  readonly columns: number;
  readonly rows: number;
  /** stdout and stdin are TTYs. */
  readonly isInteractive: boolean;
  /** stderr is a TTY. */
  readonly showsProgress: boolean;
  readonly paint: Paint;
  readonly errPaint: Paint;
}

const defaultColumns = 80;
const defaultRows = 24;

export function processTerminal(): Terminal {
  const { stdout, stderr, stdin, env } = process;
  const masker = new Masker();
  let isClosed = false;
  stdout.on('error', () => {
    isClosed = true;
  });
  stderr.on('error', () => undefined);
  return {
    out: (text, isData = false) => {
      if (!isClosed) stdout.write(terminalOutput(isData ? text : masker.mask(text), stdout.isTTY === true));
    },
    err: (text) => {
      stderr.write(terminalOutput(masker.mask(text), stderr.isTTY === true));
    },
    raw: (stream, text) => {
      process[stream].write(text);
    },
    drain: async () => {
      await Promise.all([drained(stdout), drained(stderr)]);
    },
    masker,
    get isClosed() {
      return isClosed;
    },
    get columns() {
      // A terminal that does not know its size says 0.
      return stdout.columns || defaultColumns;
    },
    get rows() {
      return stdout.rows || defaultRows;
    },
    isInteractive: stdout.isTTY === true && stdin.isTTY === true,
    showsProgress: stderr.isTTY === true,
    paint: paintFor(stdout.isTTY === true, env),
    errPaint: paintFor(stderr.isTTY === true, env),
  };
}

function drained(stream: NodeJS.WriteStream): Promise<void> {
  return new Promise((resolve) => {
    if (stream.destroyed || stream.writableLength === 0) resolve();
    else stream.write('', () => resolve());
  });
}
