import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const folder = join(import.meta.dirname, 'recordings');

/** The figures of a real controller while something happened to a real group. */
export interface Recording {
  /** How often (s) they were read. */
  readonly everySeconds: number;
  /** By series; null where it was not there. Times are seconds since the beginning. JSON has no NaN. */
  readonly series: Readonly<Record<string, readonly (number | 'NaN' | null)[]>>;
}

export function readRecording(name: string): Recording {
  return JSON.parse(readFileSync(join(folder, `${name}.json`), 'utf8')) as Recording;
}

export const recordingNames = (): readonly string[] =>
  readdirSync(folder)
    .map((file) => file.replace(/\.json$/, ''))
    .sort();

export function writeRecording(name: string, { everySeconds, series }: Recording): void {
  const lines = Object.entries(series).map(
    ([key, values]) => `    ${JSON.stringify(key)}: ${JSON.stringify(values)}`,
  );
  const text = `{\n  "everySeconds": ${everySeconds},\n  "series": {\n${lines.join(',\n')}\n  }\n}\n`;
  writeFileSync(join(folder, `${name}.json`), text);
}

/** The samples of one answer of /metrics. */
export function samplesIn(text: string): ReadonlyMap<string, number> {
  return new Map(
    text.split('\n').flatMap((line): [string, number][] => {
      if (line === '' || line.startsWith('#')) return [];
      const at = line.lastIndexOf(' ');
      return [[line.slice(0, at), Number(line.slice(at + 1).replace(/^nan$/i, 'NaN'))]];
    }),
  );
}
