/** Finds the reasons whose findings can carry a command, by following the source from the one function that builds commands. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { sourcesOf } from '../../architecture/source-files.ts';

const root = join(import.meta.dirname, '../../..');

/** The top-level declarations of a file, each with the declarations that it names. */
function declarationsOf(path: string) {
  const source = readFileSync(join(root, path), 'utf8').replace(/\/\*\*.*?\*\/|^\s*\/\/[^\n]*/gms, '');
  const imported = new Map(
    [...source.matchAll(/^import \{([^}]*)\} from '(\.[^']*)'/gm)].flatMap(([, names = '', from = '']) =>
      names.split(',').map((name) => [name.trim(), join(dirname(path), from)] as const),
    ),
  );
  return source.split(/^(?=export |const |function |async |class |interface |type )/m).flatMap((text) => {
    const name = /^(?:export )?(?:async )?(?:const|function|class) (\w+)/.exec(text)?.[1];
    const calls = [...text.matchAll(/(?<![\w.]\.|\w)(\w+)\(/g)].map(
      ([, one = '']) => `${imported.get(one) ?? path}#${one}`,
    );
    return name === undefined ? [] : [{ id: `${path}#${name}`, text, calls }];
  });
}

/** The reason of a finding, unless that is a plain message or another finding replaces it. */
const reasonOfAdvice =
  /\b(?:reason:|const reason =) (?:Reason\.(\w+)|'([\w-]+)')(?![\w'])(?!,\s*(?:(?:subject|severity|condition|\.\.\.about)[^,]*,\s*)*message(?::\s*(?:`[^`]*`|'[^']*'|\w+),?)?\s*(?:\}|\.\.\.blocked))/g;

/** A finding in parts that are all plain text. */
const plainParts =
  /worded\(\{(?:\s*(?:reason|subject|severity|condition|fact|why|step|more|\.\.\.about)(?:: (?:`[^`]*`|'[^']*'|"[^"]*"|[\w.]+)(?=[\s,]))?,?)+\s*\}\)/g;

export function advisingReasons(): string[] {
  const all = ['reconcilers', 'controller'].flatMap(sourcesOf).flatMap(({ path }) => declarationsOf(path));
  const advising = new Set(['reconcilers/facts/advice.ts#runOn']);
  // These print a command into the text of a command's output, which is no finding.
  const passesOn = (text: string) => /say`|remedies|: Remedy\b|: Advice\b|Finding\b/.test(text);
  for (const id of advising)
    for (const one of all) if (one.calls.includes(id) && passesOn(one.text)) advising.add(one.id);
  const texts = all.filter(({ id }) => advising.has(id)).map(({ text }) => text);
  const names = texts.flatMap((text) =>
    [...text.replace(plainParts, '').matchAll(reasonOfAdvice)].map(
      ([, name, literal]) => name ?? literal ?? '',
    ),
  );
  return [...new Set(names)].sort();
}
