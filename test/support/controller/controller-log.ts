import type { LogFields } from '../../../controller/adapters/log/log.ts';

/** One line of the log, as controller/adapters/log/log.ts writes it. */
export interface LogLine extends LogFields {
  readonly level: number;
  readonly time: string;
  readonly msg: string;
}

export type LineFilter = (line: LogLine) => boolean;

/** Matches the line that reports an action's outcome. */
export function acted(action: string, outcome = 'done'): LineFilter {
  return (line) => line.msg === 'acted' && line.action === action && line.outcome === outcome;
}

/** Text that is not JSON, such as a stack trace, becomes the `msg` of a line with level 0. */
export function parseLogLine(text: string): LogLine {
  const plain = { level: 0, time: '', msg: text };
  try {
    return text.startsWith('{') ? (JSON.parse(text) as LogLine) : plain;
  } catch {
    return plain;
  }
}
