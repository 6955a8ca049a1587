/** Builds a message from its parts, so that a headline can take whole parts and leave out the others. */
import type { MessageParts, Remedy } from '../../crd/status/finding-status.ts';
import { withFields } from '../fields.ts';
import type { Advice } from '../reasons.ts';
import { joined, printed } from './advice.ts';

type Text = string | Advice | undefined;

/**
 * Each part is made of whole sentences. `fact` is one short sentence. `why` has what an operator must know
 * before `step`. A command that gives up data belongs in `more`, since no headline shows that part.
 */
export type Wording = { readonly [Part in keyof MessageParts]?: Text };

export type Parts = { readonly [Part in keyof MessageParts]?: Advice | undefined };
type Worded<Fields> = Omit<Fields, keyof Advice> & Advice;

/** The command that ends the text, if one does. */
export const finalCommand = ({ message, remedies = [] }: Advice): Remedy | undefined =>
  remedies.find((one) => message.endsWith(printed(one)));

/** Joins sentences. A command ends its line, or the next sentence would be pasted with it. */
export function paragraph(...texts: readonly Text[]): Advice | undefined {
  const [first, ...others] = texts.flatMap((text) => (text ? joined([text]) : []));
  if (first === undefined) return undefined;
  const startsLine = (next: Advice, before: Advice): boolean =>
    finalCommand(before) !== undefined || next.message.includes('\n');
  return others.reduce((all, next) => joined([all, next], startsLine(next, all) ? '\n' : ' '), first);
}

/** Returns the parts, each with its own commands. A message without parts counts as the part `whole`. */
export function wordingOf(source: Wording, whole: keyof Parts = 'fact'): Parts {
  const { message, remedies = [] } = source as Partial<Advice>;
  const withCommands = (text: Text): Advice | undefined => {
    if (typeof text !== 'string') return text;
    const own = [...new Set(remedies)].filter((one) => text.includes(printed(one)));
    return text === '' ? undefined : { message: text, ...(own.length > 0 && { remedies: own }) };
  };
  const [fact, why, step, more] = [source.fact, source.why, source.step, source.more].map(withCommands);
  return (fact ?? why ?? step ?? more) ? { fact, why, step, more } : { [whole]: withCommands(message) };
}

/** The addition supplies the step if there is none yet. Otherwise all of it is an alternative. */
function extended(own: Parts, addition: Advice): Parts {
  if (own.step !== undefined) return { ...own, more: paragraph(own.more, addition) };
  const { fact, why, step, more } = wordingOf(addition, 'step');
  return { fact: own.fact, why: paragraph(own.why, fact, why), step, more: paragraph(more, own.more) };
}

/**
 * Adds `message` and `remedies` to fields that have the parts of a message, and passes other fields through.
 * `additions` are the wording of a cause or a remedy, which continues the message.
 */
export function worded<const Fields extends Wording>(
  fields: Fields,
  ...additions: readonly (Advice | undefined)[]
): Worded<Fields> {
  const { fact, why, step, more } = additions
    .filter((one) => one !== undefined)
    .reduce(extended, wordingOf(fields));
  const { message, remedies } = paragraph(fact, why, step, more) ?? { message: '' };
  const isPlain = message === fact?.message;
  const texts = { fact: fact?.message, why: why?.message, step: step?.message, more: more?.message };
  return withFields({ ...withoutWording(fields), message }, {
    remedies,
    ...(isPlain ? {} : texts),
  } as object);
}

/** Returns the other fields, for a finding whose message is replaced. */
export function withoutWording<Fields extends Wording>(fields: Fields): Omit<Fields, keyof Advice> {
  const { message, remedies, fact, why, step, more, ...others } = fields as Fields & Advice;
  return others;
}

/** Ends text from another program with a full stop, so that a sentence can follow it. */
export const asSentence = (text: string): string => text.trim().replace(/\.?$/, '.');

/** True for one line of at most `maxWords`, not counting the one command that may end it. */
export function isShortLine(line: Advice, maxWords: number): boolean {
  const { message, remedies = [] } = line;
  const command = finalCommand(line);
  if (message.includes('\n') || remedies.length > (command ? 1 : 0)) return false;
  const wordsIn = (text: string): number => text.split(' ').length;
  return wordsIn(message) - (command ? wordsIn(printed(command)) : 0) <= maxWords;
}

/** Lets a title continue a sentence. */
export const asClause = (title: string | undefined): string | undefined =>
  title?.replace(/^./, (first) => first.toLowerCase());
