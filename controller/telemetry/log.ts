import { type Logger, pino, stdTimeFunctions } from 'pino';
import type { Masker } from '../ports/secret.ts';
import { LineSink } from './line-sink.ts';

export const logLevels = ['debug', 'info', 'warn', 'error', 'fatal', 'silent'] as const;
export type LogLevel = (typeof logLevels)[number];

/** The fields of a log line. There are no others, so no secret gets into the log. */
export interface LogFields {
  readonly group?: string;
  /** The id of a pass of the loop. */
  readonly reconcileId?: string;
  readonly action?: string;
  readonly node?: string;
  readonly epoch?: number;
  readonly outcome?: string;
  readonly reason?: string;
  /** The fact and the next step, in our own words. */
  readonly detail?: string;
  readonly ms?: number;
}

/** One line: a constant message and its fields. */
export interface Log {
  write(level: Exclude<LogLevel, 'silent'>, message: string, fields?: LogFields): void;
  /** Whether lines of that level are kept. */
  keeps(level: Exclude<LogLevel, 'silent'>): boolean;
  /** Writes out all lines before it returns. */
  flush(): void;
  /** Masks every line. Status and the web UI use it too. */
  readonly masker: Masker;
}

/** JSON lines on stderr. */
export function stderrLog(level: LogLevel): Log {
  const stderr = new LineSink(2);
  stderr.masker.addArguments(process.argv);
  const logger: Logger = pino({ level, base: null, timestamp: stdTimeFunctions.isoTime }, stderr);
  return {
    write: (at, message, fields = {}) => logger[at](fields, message),
    keeps: (at) => logger.isLevelEnabled(at),
    flush: () => stderr.flush(),
    masker: stderr.masker,
  };
}
