import { forCount } from '../../../../crd/plural.ts';
import type { Status } from '../../../../crd/status.ts';
import { wrap } from '../../../serve/render/wrap.ts';
import type { StepResult } from '../step-result.ts';
import { fit, formatMs, paint } from './styled.ts';

export type StepState = 'todo' | 'now' | 'done';

/** Everything that one frame of the demo shows; the view is a pure function of it. */
export interface Scene {
  readonly elapsedMs: number;
  /** The URL of the web UI. */
  readonly page: string;
  readonly steps: readonly { readonly name: string; readonly state: StepState }[];
  /** What is being shown now, in a sentence or two. */
  readonly says: string;
  readonly status: Status;
  readonly nodes: readonly NodeScene[];
  readonly bots: readonly string[];
  /** Acknowledged writes per second, oldest first. */
  readonly rates: readonly number[];
  readonly ackedWrites: number;
  readonly events: readonly DemoEvent[];
  readonly results: readonly StepResult[];
}

export interface NodeScene {
  readonly name: string;
  readonly port: number;
  /** The bots that are working on this node, judged by the growth of their logs. */
  readonly working: readonly string[];
}

export interface DemoEvent {
  readonly elapsedMs: number;
  readonly by: 'demo' | 'understudy';
  readonly text: string;
}

/** A frame fits a terminal of 80x24 with a column and a line to spare. */
export const frameColumns = 79;
export const frameLines = 23;
export const sparkColumns = 60;
const captionHeight = 3;
const indent = ' ';

const marks: Readonly<Record<StepState, string>> = { todo: '○', now: '●', done: '✓' };

/** Renders the scene as exactly `frameLines` lines, none wider than `frameColumns`. */
export function frame(scene: Scene): string[] {
  const head = [
    headline(scene),
    paint.dim('─'.repeat(frameColumns)),
    indent + scene.steps.map(stepMark).join('  '),
    '',
    ...captionLines(scene),
    '',
    ...nodeTable(scene),
    '',
    ...trafficLines(scene),
    '',
  ];
  return [...head, ...eventLines(scene.events, frameLines - head.length)];
}

function headline({ elapsedMs, page }: Scene): string {
  const title = ` Understudy demo · web UI: ${page}`;
  return paint.bold(fit(title, frameColumns - 8)) + paint.dim(seconds(elapsedMs).padStart(8));
}

function stepMark({ name, state }: Scene['steps'][number]): string {
  const text = `${marks[state]} ${name}`;
  if (state === 'now') return paint.bold(paint.cyan(text));
  return state === 'done' ? paint.green(text) : paint.dim(text);
}

function captionLines(scene: Scene): string[] {
  const lines = wrap(scene.says, frameColumns - 2).slice(0, captionHeight);
  return Array.from({ length: captionHeight }, (_, index) => indent + (lines[index] ?? ''));
}

function nodeTable(scene: Scene): string[] {
  const head = ['node', 'port', 'role', 'link', ...scene.bots];
  const widths = [8, 8, 11, 13, ...scene.bots.map(() => 18)];
  const row = (cells: readonly string[]) => cells.map((cell, index) => fit(cell, widths[index] ?? 10));
  return [
    indent + paint.dim(row(head).join('')),
    ...scene.nodes.map((node) => {
      const [name, port, role, link, ...bots] = row(nodeCells(scene, node));
      const isPrimary = role?.startsWith('PRIMARY') === true;
      const colour = isPrimary ? paint.green : role?.startsWith('replica') ? paint.cyan : paint.red;
      const runs = bots.map((cell) => (cell.startsWith('●') ? paint.green(cell) : paint.dim(cell)));
      return `${indent}${paint.bold(name ?? '')}${paint.dim(port ?? '')}${colour(role ?? '')}${link ?? ''}${runs.join('')}`;
    }),
  ];
}

function nodeCells(scene: Scene, { name, port, working }: NodeScene): string[] {
  const node = scene.status.nodes?.find((candidate) => candidate.name === name);
  const bots = scene.bots.map((bot) => (working.includes(bot) ? '● running' : '○ idle'));
  if (node === undefined) return [name, String(port), '…', '', ...bots];
  const role = node.role === 'primary' ? 'PRIMARY' : node.reachable ? node.role : 'down';
  const link = node.role !== 'replica' ? '' : `link ${node.linkStatus ?? '?'}`;
  return [name, String(port), role, link, ...bots];
}

function trafficLines({ rates, ackedWrites, results }: Scene): string[] {
  const now = rates.at(-1) ?? 0;
  const last = results.at(-1);
  const cost =
    last === undefined
      ? ''
      : ` · ${last.name}: downtime ${formatMs(last.writeGapMs)}, lost ${last.lostWrites.toLocaleString('en')}`;
  const line = sparkline(rates.slice(-sparkColumns)).padStart(sparkColumns);
  return [
    `${indent}${paint.yellow(line)} ${fit(`${Math.round(now).toLocaleString('en')} writes/s`, frameColumns - sparkColumns - 2)}`,
    indent +
      paint.dim(
        fit(
          `4 clients, ${ackedWrites.toLocaleString('en')} ${forCount(ackedWrites, 'write', 'writes')} confirmed${cost}`,
          frameColumns - 1,
        ),
      ),
  ];
}

function eventLines(all: readonly DemoEvent[], count: number): string[] {
  const shown = all.slice(-count).map(({ elapsedMs, by, text }) => {
    const from = by === 'demo' ? paint.magenta(fit('demo', 11)) : paint.cyan(fit('understudy', 11));
    return `${indent}${paint.dim(seconds(elapsedMs).padStart(7))}  ${from}${fit(text, frameColumns - 21).trimEnd()}`;
  });
  return Array.from({ length: count }, (_, index) => shown[index] ?? '');
}

function seconds(milliseconds: number): string {
  return `${(milliseconds / 1_000).toFixed(1)} s`;
}

const bars = '▁▂▃▄▅▆▇█';

/** One bar per value, scaled to the largest. 0 is a blank, so that it stands out. */
export function sparkline(values: readonly number[]): string {
  const maxValue = Math.max(1, ...values);
  return values
    .map((value) => (value === 0 ? ' ' : (bars[Math.ceil((value / maxValue) * bars.length) - 1] ?? ' ')))
    .join('');
}
