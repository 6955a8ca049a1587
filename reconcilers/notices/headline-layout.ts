/** Fits a finding into one line. It takes whole parts of the message, and leaves the others for below. */

import type { ReportedFinding } from '../../crd/status/finding-status.ts';
import {
  finalCommand,
  isShortLine,
  type Parts,
  paragraph,
  withoutWording,
  wordingOf,
} from '../facts/wording.ts';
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

/** The ways to go on after the fact and reach a step, the fullest first. */
function waysToStep({ reason }: ReportedFinding, { fact, why, step, more }: Parts): Line[] {
  const { advice, step: usualStep } = traitsOf(reason);
  if (step === undefined) {
    if (more !== undefined) return [];
    const usual = fact?.remedies === undefined ? usualStep : undefined;
    return why === undefined ? [[usual]] : [[why], [usual ?? pointer]];
  }
  // A command that takes judgement is never shown without the cautions before it. Reading a log takes none.
  const [program] = finalCommand(step)?.args ?? [];
  const isCautious = program !== undefined && advice !== 'safe' && !['journalctl', 'tail'].includes(program);
  return isCautious ? [[why, step]] : [[why, step], [step]];
}

/** A command that gives up data stays below, with its alternatives. */
function fits(line: Advice | undefined): boolean {
  if (line === undefined || !isShortLine(line, maxWords)) return false;
  const [, verb] = finalCommand(line)?.args ?? [];
  return verb !== 'accept-data-of';
}

const placeOf = ({ subject }: ReportedFinding): string => (subject === wholeGroup ? '' : `(${subject})`);

/** Stands in for a fact that is too long, as when it quotes an error. */
const titleOf = (one: ReportedFinding): string =>
  `${[traitsOf(one.reason).title ?? topicOf(one).title, placeOf(one)].filter(Boolean).join(' ')}.`;

const combined = (beginnings: readonly Line[], endings: readonly Line[]): Line[] =>
  beginnings.flatMap((beginning) => endings.map((ending) => [...beginning, ...ending]));

/**
 * Joins the first of `leads` that leaves room, the fact of `fault` if there is one, and the parts of
 * `finding` up to its step.
 */
export function layOut(
  leads: readonly string[],
  finding: ReportedFinding,
  fault?: ReportedFinding,
): Headline {
  const [parts, faultParts] = [wordingOf(finding), wordingOf(fault ?? {})];
  const [toStep, toPointer] = [waysToStep(finding, parts), [[parts.why, pointer], [pointer]]];
  const withFact: Line[] = leads.map((lead) => [lead, faultParts.fact, parts.fact]);
  // In an outage, the step matters more than the primary's fault, which then stands below.
  if (fault !== undefined) withFact.push([leads.at(-1), parts.fact]);
  const withTitle = leads.map((lead) => [lead, faultParts.fact, titleOf(finding)]);
  const line = [
    ...combined(withFact, toStep),
    ...combined(withFact, toPointer),
    ...combined(withTitle, [...toStep.filter((one) => one.some(Boolean)), ...toPointer]),
  ].find((one) => fits(paragraph(...one))) ?? [leads.at(-1), titleOf(finding), pointer];
  const below = (one: ReportedFinding, all: Parts): ReportedFinding => ({
    ...withoutWording(one),
    message: paragraph(...Object.values(all).filter((part) => !line.includes(part)))?.message ?? '',
    ...(one.remedies && { remedies: one.remedies }),
  });
  const details = [...(fault ? [below(fault, faultParts)] : []), below(finding, parts)];
  const short = details.map((one) => `${one.reason}${placeOf(one)}`).join(',');
  return { ...(paragraph(...line) ?? { message: pointer }), short, details };
}
