import { commandOf, type Figure, figures, passages, timesOf } from './figures.ts';
import type { Measurements } from './record.ts';

type ReadPage = (page: string) => string;

const headlineSection = (readme: string): string =>
  readme.split(/^## /m).find((text) => text.startsWith('Headline figures')) ?? '';

const time = String.raw`(\d[\d.,]* m?s\b(?: \([\d.,]+\))?)`;
const cores = /one machine with (\d+) cores/;
const source = 'test/bench/headline/figures.ts';

export const patternOf = (text: string): RegExp => new RegExp(text.split('#').map(RegExp.escape).join(time));

function inUnit(ms: number, unit: string): string {
  if (unit === 'ms') return Math.round(ms).toLocaleString('en');
  return ms < 1_000 ? (ms / 1_000).toPrecision(2) : (Math.round(ms / 100) / 10).toFixed(1);
}

/** In the unit that the page has chosen, and with the worst run if it gives that. */
function written({ p50, worst }: { p50: number; worst: number }, like: string): string {
  const [, unit = '', worstRun] = like.split(' ');
  const median = `${inUnit(p50, unit)} ${unit}`;
  return worstRun === undefined ? median : `${median} (${inUnit(worst, unit)})`;
}

interface Quote {
  readonly page: string;
  readonly text: string;
  readonly figure: Figure;
  /** undefined: the page lacks the passage. */
  readonly quoted: string | undefined;
}

/** What each page says for each figure. */
export const quotesOf = (read: ReadPage): Quote[] =>
  Object.entries(passages).flatMap(([page, ofPage]) =>
    ofPage.flatMap(([text, ...ofPassage]) => {
      const found = patternOf(text).exec(page === 'README.md' ? headlineSection(read(page)) : read(page));
      return ofPassage.map((figure, index) => ({ page, text, figure, quoted: found?.[index + 1] }));
    }),
  );

function quoteProblem(
  { page, text, figure, quoted }: Quote,
  measurements: Measurements,
  version: string,
): string | undefined {
  if (quoted === undefined)
    return `The headline figures of ${page} lack "${text}". If that is meant, edit ${source}.`;
  const measured = measurements[figure.bench];
  if (measured?.version !== version) return undefined;
  const times = timesOf(figure, measured.result);
  const again = commandOf(figure.bench);
  if (times === undefined) return `The record of ${figure.bench} lacks ${figure.path}. Run: ${again}`;
  const right = written(times, quoted);
  if (right === quoted) return undefined;
  return `${page} says ${quoted} for ${figure.path}, in ${JSON.stringify(text)}. Write ${right} there, or run: ${again}`;
}

function uncoveredNumbers(section: string): string[] {
  const covered = [cores, ...passages['README.md'].map(([text]) => patternOf(text))];
  const rest = covered.reduce((text, pattern) => text.replace(pattern, ''), section);
  const withoutLinks = rest.replace(/\]\([^)]*\)/g, ']');
  return withoutLinks.match(/\d(?:[\d.,/]*\d)?(?: m?s\b)?/g) ?? [];
}

/** Every way in which the quoted headline figures are not those that were measured for this version. */
export function headlineDrift(read: ReadPage, measurements: Measurements, version: string): string[] {
  const problems: string[] = [];
  const section = headlineSection(read('README.md'));
  const quotedCores = cores.exec(section)?.[1];
  for (const bench of new Set(figures.map((figure) => figure.bench))) {
    const measured = measurements[bench];
    if (measured?.version !== version)
      problems.push(`The figures of ${bench} were not measured for ${version}. Run: ${commandOf(bench)}`);
    else if (quotedCores !== undefined && Number(quotedCores) !== measured.cores)
      problems.push(
        `README.md says ${quotedCores} cores, but ${bench} was measured on ${measured.cores}. Correct it, or run: ${commandOf(bench)}`,
      );
  }
  problems.push(
    ...new Set(quotesOf(read).flatMap((quote) => quoteProblem(quote, measurements, version) ?? [])),
  );
  for (const number of uncoveredNumbers(section))
    problems.push(
      `No record covers the headline figure ${number} of README.md. Remove it, or add it to ${source}.`,
    );
  return problems;
}
