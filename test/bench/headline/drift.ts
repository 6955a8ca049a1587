import { commandOf, type Figure, figures, medianMs, passages } from './figures.ts';
import type { Measurements } from './record.ts';

export const headlineSection = (readme: string): string =>
  readme.split(/^## /m).find((text) => text.startsWith('Headline figures')) ?? '';

const time = String.raw`(\d[\d.,]* m?s)\b`;
const cores = /one machine with (\d+) cores/;
const source = 'test/bench/headline/figures.ts';

const patternOf = (text: string): RegExp =>
  new RegExp(text.replace(/[|().*+?[\]]/g, '\\$&').replaceAll('#', time));

/** In the unit that the README has chosen. */
function written(ms: number, like: string): string {
  if (like.endsWith(' ms')) return `${Math.round(ms).toLocaleString('en')} ms`;
  return `${ms < 1_000 ? (ms / 1_000).toPrecision(2) : (Math.round(ms / 100) / 10).toFixed(1)} s`;
}

/** Every way in which the README's headline figures are not those that were measured for this version. */
export function headlineDrift(readme: string, measurements: Measurements, version: string): string[] {
  const problems: string[] = [];
  let rest = headlineSection(readme);
  const take = (pattern: RegExp): string[] | undefined => {
    const found = pattern.exec(rest);
    rest = rest.replace(pattern, '');
    return found?.slice(1);
  };

  const [quotedCores] = take(cores) ?? [];
  for (const bench of new Set(figures.map((figure) => figure.bench))) {
    const measured = measurements[bench];
    if (measured?.version !== version)
      problems.push(`The figures of ${bench} were not measured for ${version}. Run: ${commandOf(bench)}`);
    else if (quotedCores !== undefined && Number(quotedCores) !== measured.cores)
      problems.push(
        `README.md says ${quotedCores} cores, but ${bench} was measured on ${measured.cores}. Correct it, or run: ${commandOf(bench)}`,
      );
  }

  const compare = (figure: Figure, quoted: string, text: string): void => {
    const measured = measurements[figure.bench];
    if (measured?.version !== version) return;
    const ms = medianMs(figure, measured.result);
    const again = commandOf(figure.bench);
    if (ms === undefined) problems.push(`The record of ${figure.bench} lacks ${figure.path}. Run: ${again}`);
    else if (written(ms, quoted) !== quoted)
      problems.push(
        `README.md says ${quoted} for ${figure.path}, in "${text}". Write ${written(ms, quoted)} there and in docs/performance.md, or run: ${again}`,
      );
  };
  for (const [text, ...ofPassage] of passages) {
    const quoted = take(patternOf(text));
    if (quoted === undefined)
      problems.push(`The headline figures of README.md lack "${text}". If that is meant, edit ${source}.`);
    else for (const [index, figure] of ofPassage.entries()) compare(figure, quoted[index] ?? '', text);
  }

  const withoutLinks = rest.replace(/\]\([^)]*\)/g, ']');
  for (const number of withoutLinks.match(/\d(?:[\d.,/]*\d)?(?: m?s\b)?/g) ?? [])
    problems.push(
      `No record covers the headline figure ${number} of README.md. Remove it, or add it to ${source}.`,
    );
  return problems;
}
