/** Fits a finding into one line. It takes whole parts of the message, and leaves the others for below. */

import type { ReportedFinding } from '../../crd/status/finding-status.ts';
import { printed } from '../facts/advice.ts';
import { finalCommand, paragraph, withoutWording, wordingOf } from '../facts/wording.ts';
import { wholeGroup } from '../findings/reported.ts';
import { type Advice, traitsOf } from '../reasons.ts';
import { topicOf } from './alerts.ts';

export interface Headline extends Advice {
  /** The form for a table cell: the reasons that it names, with their subjects. */
  readonly short: string;
  /** The findings that it names, each with the parts of its message that the headline leaves out. */
  readonly details: readonly ReportedFinding[];
}

/** The most words in a headline, not counting its command. */
const maxWords = 32;

const pointer = 'More below.';

type Line = readonly (Advice | string | undefined)[];

/** The ways to go on after the fact. Those that reach a step come first, and among them the fullest. */
function endingsOf(finding: ReportedFinding): { readonly withStep: Line[]; readonly without: Line[] } {
  const { fact, why, step, more } = wordingOf(finding);
  const { advice, step: usualStep } = traitsOf(finding.reason);
  const without = [[why, pointer], [pointer]];
  if (step === undefined) {
    if (more !== undefined) return { withStep: [], without };
    const usual = fact?.remedies === undefined ? usualStep : undefined;
    return { withStep: why === undefined ? [[usual]] : [[why], [usual ?? pointer]], without };
  }
  // A command that takes judgement is never shown without the cautions before it. Reading a log takes none.
  const [program] = finalCommand(step)?.args ?? [];
  const isCautious = program !== undefined && advice !== 'safe' && !['journalctl', 'tail'].includes(program);
  return { withStep: isCautious ? [[why, step]] : [[why, step], [step]], without };
}

/** True for one line of at most `maxWords`, whose only command is at its end and gives up no data. */
function fits(line: Advice): boolean {
  const { message, remedies = [] } = line;
  const command = finalCommand(line);
  if (remedies.length > (command ? 1 : 0) || command?.args.includes('accept-data-of')) return false;
  const wordsIn = (text: string): number => text.split(' ').length;
  return !message.includes('\n') && wordsIn(message) - (command ? wordsIn(printed(command)) : 0) <= maxWords;
}

const placeOf = ({ subject }: ReportedFinding): string => (subject === wholeGroup ? '' : `(${subject})`);

/** Stands in for a fact that is too long, as when it quotes an error. */
const titleOf = (one: ReportedFinding): string =>
  `${[traitsOf(one.reason).title ?? topicOf(one).title, placeOf(one)].filter(Boolean).join(' ')}.`;

/**
 * Joins the first of `leads` that leaves room, the fact of `fault` if there is one, and the parts of
 * `finding` up to its step.
 */
export function layOut(
  leads: readonly string[],
  finding: ReportedFinding,
  fault?: ReportedFinding,
): Headline {
  const { withStep, without } = endingsOf(finding);
  const { fact } = wordingOf(finding);
  const cause = fault && wordingOf(fault).fact;
  const starts = (first: Advice | string | undefined): Line[] => leads.map((lead) => [lead, cause, first]);
  const combined = (beginnings: readonly Line[], endings: readonly Line[]): Line[] =>
    beginnings.flatMap((beginning) => endings.map((ending) => [...beginning, ...ending]));
  // In an outage, the step matters more than the primary's fault, which then stands below.
  const shorter = fault === undefined ? [] : [[leads.at(-1), fact]];
  const shortest = [leads.at(-1), titleOf(finding), pointer];
  const line =
    [
      ...combined([...starts(fact), ...shorter], withStep),
      ...combined([...starts(fact), ...shorter], without),
      ...combined(starts(titleOf(finding)), [...withStep.filter((one) => one.some(Boolean)), ...without]),
    ].find((one) => fits(paragraph(...one) ?? { message: '' })) ?? shortest;
  const isShown = (part?: Advice): boolean =>
    line.some((one) => typeof one === 'object' && one.message === part?.message);
  const named = fault === undefined ? [finding] : [fault, finding];
  return {
    ...(paragraph(...line) ?? { message: pointer }),
    short: named.map((one) => `${one.reason}${placeOf(one)}`).join(','),
    details: named.map((one) => {
      const rest = paragraph(...Object.values(wordingOf(one)).filter((part) => !isShown(part)));
      return {
        ...withoutWording(one),
        message: rest?.message ?? '',
        ...(one.remedies && { remedies: one.remedies }),
      };
    }),
  };
}
