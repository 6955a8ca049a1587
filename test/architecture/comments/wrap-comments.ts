import { parseSync } from 'oxc-parser';

/** Lines that a program reads, or whose layout has a meaning: markers, tables, examples and code fences. */
const fixed = /^(?:safeguard:|biome-ignore|@ts-|\||```|\s{2,}\S)/;
const listItem = /^(?:[-*]|\d+\.) /;

/** Fills lines with words. A code span stays whole if it fits a line. */
function fill(text: string, width: number, hanging: string): string[] {
  const spans = text.match(/(?:`[^`]*`|\S)+/g) ?? [];
  const words = spans.flatMap((span) => (span.length > width - hanging.length ? span.split(' ') : span));
  const lines: string[] = [];
  for (const word of words) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + 1 + word.length <= width) lines[lines.length - 1] += ` ${word}`;
    else lines.push(last === undefined ? word : hanging + word);
  }
  return lines;
}

/** A line goes on in the next one, unless it ends a sentence and the next word would have fitted. */
function continues(line: string, next: string, width: number): boolean {
  const isItemText = /^ {2,3}\S/.test(next);
  if (line === '' || next === '' || listItem.test(next) || (fixed.test(next) && !isItemText)) return false;
  return !/[.:]$/.test(line) || line.length + 1 + (next.trim().split(' ')[0]?.length ?? 0) > width;
}

/** Refills each paragraph that is too wide or could be shorter, and leaves the others as they are. */
function refill(lines: readonly string[], width: number): string[] {
  const paragraphs: string[][] = [];
  for (const line of lines) {
    const open = paragraphs.at(-1) ?? [];
    const [first = '', last = ''] = [open[0], open.at(-1)];
    const fits = listItem.test(first) || !fixed.test(line);
    if (!fixed.test(first) && fits && continues(last, line, width)) open.push(line);
    else paragraphs.push([line]);
  }
  return paragraphs.flatMap((paragraph) => {
    const [first = ''] = paragraph;
    if (first === '' || fixed.test(first)) return paragraph;
    const filled = fill(paragraph.join(' '), width, ' '.repeat(listItem.exec(first)?.[0].length ?? 0));
    const fits = paragraph.every(({ length }) => length <= width);
    return fits && filled.length >= paragraph.length ? paragraph : filled;
  });
}

interface Run {
  readonly isBlock: boolean;
  readonly indent: string;
  readonly start: number;
  end: number;
}

/** The block comments, and the runs of line comments, that have their lines to themselves. */
function runsIn(source: string): Run[] {
  const runs: Run[] = [];
  for (const { type, start, end } of parseSync('source.ts', source).comments) {
    const indent = source.slice(source.lastIndexOf('\n', start - 1) + 1, start);
    const isBlock = type === 'Block';
    if (indent.trim() !== '' || source[end] !== '\n') continue;
    const last = runs.at(-1);
    if (!isBlock && last?.isBlock === false && source.slice(last.end, start) === `\n${last.indent}`)
      last.end = end;
    else runs.push({ isBlock, indent, start, end });
  }
  return runs;
}

function wrapRun(text: string, { isBlock, indent }: Run, columns: number): string {
  const fits = (comment: string) =>
    `${indent}${comment}`.split('\n').every(({ length }) => length <= columns);
  if (!text.includes('\n') && fits(text)) return text;
  const body = isBlock ? text.replace(/^\/\*+\s*(?:\* )?|\s*\*\/$/g, '') : text;
  const lines = body.split('\n').map((line) => line.replace(isBlock ? /^\s*\* ?/ : /^\s*\/\/ ?/, ''));
  const filled = refill(lines, columns - indent.length - 3);
  const marked = filled.map((line) => `${isBlock ? ' *' : '//'} ${line}`.trimEnd());
  if (!isBlock) return marked.join(`\n${indent}`);
  const opening = text.startsWith('/**') ? '/**' : '/*';
  const oneLine = `${opening} ${filled[0]} */`;
  return filled.length === 1 && fits(oneLine) ? oneLine : [opening, ...marked, ' */'].join(`\n${indent}`);
}

/** Wraps the comments of a TypeScript file, which the formatter leaves alone. No word changes. */
export const wrapComments = (source: string, columns: number): string =>
  runsIn(source).reduceRight(
    (text, run) =>
      text.slice(0, run.start) + wrapRun(text.slice(run.start, run.end), run, columns) + text.slice(run.end),
    source,
  );
