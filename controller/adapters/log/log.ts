import { fstatSync, write, writeSync } from 'node:fs';
import { type Logger, pino, stdTimeFunctions } from 'pino';
import { Masker } from '../../ports/secret.ts';
import { terminalText } from '../../ports/terminal-text.ts';

export const logLevels = ['debug', 'info', 'warn', 'error', 'fatal', 'silent'] as const;
export type LogLevel = (typeof logLevels)[number];
export const logFormats = ['json', 'text'] as const;
export type LogFormat = (typeof logFormats)[number];
type Level = Exclude<LogLevel, 'silent'>;

/** The fields of a log line. There are no others, so no secret gets into the log. */
export interface LogFields {
  readonly group?: string;
  readonly reconcileId?: string;
  readonly action?: string;
  readonly node?: string;
  readonly epoch?: number;
  readonly outcome?: string;
  readonly reason?: string;
  /** The fact and the next step, in text that the controller wrote itself. */
  readonly detail?: string;
  readonly ms?: number;
}

/** The controller's logger. An entry is a constant message plus fields. */
export interface Log {
  write(level: Level, message: string, fields?: LogFields): void;
  /** Writes a sentence as it is. Only the text format has this method. */
  say?(level: Level, group: string | undefined, sentence: string): void;
  keeps(level: Level): boolean;
  flush(): void;
  /** Redacts secrets from every line. Status and the web UI use it too. */
  readonly masker: Masker;
}

export function stderrLog(level: LogLevel, format: LogFormat = 'json'): Log {
  const stderr = new LineSink();
  stderr.masker.addArguments(process.argv);
  if (format === 'text') return textLog(level, stderr);
  const logger: Logger = pino({ level, base: null, timestamp: stdTimeFunctions.isoTime }, stderr);
  return {
    write: (at, message, fields = {}) => logger[at](fields, message),
    keeps: (at) => logger.isLevelEnabled(at),
    flush: () => stderr.flush(),
    masker: stderr.masker,
  };
}

/** The prefixes of sd-daemon(3), from which journald takes a line's priority. */
const priorities: Readonly<Record<Level, number>> = { debug: 7, info: 6, warn: 4, error: 3, fatal: 2 };

function textLog(minLevel: LogLevel, stderr: LineSink): Log {
  // Children of a service inherit the variable, so it counts only if it names our stderr (systemd.exec(5)).
  const { dev, ino } = fstatSync(2, { bigint: true });
  const isJournal = process.env.JOURNAL_STREAM === `${dev}:${ino}`;
  const keeps = (level: Level): boolean => logLevels.indexOf(level) >= logLevels.indexOf(minLevel);
  const say = (level: Level, group: string | undefined, sentence: string): void => {
    if (!keeps(level)) return;
    const prefix = isJournal ? `<${priorities[level]}>` : `${new Date().toISOString()} ${level.padEnd(5)} `;
    // Mask first, since a secret may span lines. Join lines with ` # `, so that a command at a line's end can
    // be pasted.
    const text = stderr.masker.mask(group === undefined ? sentence : `${group}: ${sentence}`);
    stderr.write(`${prefix}${terminalText(text.replaceAll('\n', ' # '))}\n`);
  };
  const write: Log['write'] = (level, message, { group, action, node, reason, detail } = {}) => {
    const facts = [action, node, reason].filter((fact) => fact !== undefined).join(', ');
    const head = `${message.charAt(0).toUpperCase()}${message.slice(1)}${facts === '' ? '' : ` (${facts})`}`;
    say(level, group, detail === undefined ? `${head}.` : `${head}: ${detail}`);
  };
  return { write, say, keeps, flush: () => stderr.flush(), masker: stderr.masker };
}

/** Lines are dropped beyond this many unread bytes, so that a stalled reader does not stall a failover. */
const maxUnreadBytes = 1_048_576;
/** Retry delay (ms) while the pipe to the reader is full. */
const retryMs = 100;

/**
 * Buffers lines for stderr, and drops them if they cannot be written because the reader is gone or the disk
 * is full. In that case pino's own destination would retry for ever when the process exits.
 */
class LineSink {
  readonly masker: Masker = new Masker();
  #buffered = '';
  #isWriting = false;

  write(line: string): void {
    if (this.#buffered.length < maxUnreadBytes) this.#buffered += this.masker.mask(line);
    this.#writeNext();
  }

  flush(): void {
    const rest = Buffer.from(this.#buffered);
    this.#buffered = '';
    try {
      for (let from = 0; from < rest.length;) from += writeSync(2, rest, from);
    } catch {
      // stderr is not writable, so the lines are dropped.
    }
  }

  #writeNext(): void {
    if (this.#isWriting || this.#buffered === '') return;
    const chunk = Buffer.from(this.#buffered);
    this.#buffered = '';
    this.#isWriting = true;
    this.#send(chunk);
  }

  #send(chunk: Buffer): void {
    write(2, chunk, (error, written) => {
      if (error?.code === 'EAGAIN') return void setTimeout(() => this.#send(chunk), retryMs).unref();
      if (error === null && written < chunk.length) return this.#send(chunk.subarray(written));
      this.#isWriting = false;
      this.#writeNext();
    });
  }
}
