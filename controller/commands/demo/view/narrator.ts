import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Status } from '../../../../crd/status.ts';
import { conditionOf } from '../../../../reconcilers/facts/condition-of.ts';
import { freshRepairs } from '../../../../reconcilers/facts/repairs.ts';
import { botNames, nodeNames, type Stage } from '../stage.ts';
import type { StepResult } from '../step-result.ts';
import type { WriteMeter } from '../write-meter.ts';
import { type DemoEvent, frame, type NodeScene, type Scene, type StepState, sparkColumns } from './frame.ts';
import type { Screen } from './screen.ts';

const redrawMs = 100;
/** How long (ms) a bot counts as working after its log grew. It writes every 10 ms. */
const workingMs = 150;

interface NarratorOptions {
  readonly stage: Stage;
  readonly steps: readonly string[];
  /** Draws the live view. Without it, each event is printed as a plain line. */
  readonly screen: Screen | undefined;
  readonly print: (line: string) => void;
}

/** Reports the demo's progress, as a live view or line by line. */
export class Narrator {
  readonly #options: NarratorOptions;
  readonly #start = performance.now();
  readonly #states: StepState[];
  readonly #events: DemoEvent[] = [];
  readonly #results: StepResult[] = [];
  readonly #logSizes = new Map<string, { size: number; grewAt: number }>();
  readonly #timer: NodeJS.Timeout | undefined;
  meter: WriteMeter | undefined;
  #caption = 'Starting …';
  #status: Status = {};

  constructor(options: NarratorOptions) {
    this.#options = options;
    this.#states = options.steps.map(() => 'todo');
    if (options.screen !== undefined) this.#timer = setInterval(() => this.#draw(), redrawMs);
  }

  setStatus(status: Status): void {
    for (const text of describeChanges(this.#status, status)) this.#event('understudy', text);
    this.#status = status;
  }

  begin(name: string, says: string): void {
    this.#caption = says;
    this.#states[this.#options.steps.indexOf(name)] = 'now';
    if (this.#options.screen === undefined) this.#print(`${name}: ${says}`);
    this.#draw();
    this.#options.screen?.mark(`${name}: before`);
  }

  /** Reports an action of the demo itself. */
  report(text: string): void {
    this.#event('demo', text);
  }

  end(name: string, result?: StepResult): void {
    this.#states[this.#options.steps.indexOf(name)] = 'done';
    if (result !== undefined) this.#results.push(result);
    this.#draw();
    this.#options.screen?.mark(`${name}: after`);
  }

  /** Closes the view and prints the final lines, which stay on the terminal. */
  close(lines: readonly string[]): void {
    clearInterval(this.#timer);
    const { screen, print } = this.#options;
    if (screen === undefined) for (const line of lines) print(line);
    else {
      screen.close(lines);
      screen.mark('results');
    }
  }

  #event(by: DemoEvent['by'], text: string): void {
    this.#events.push({ elapsedMs: this.#elapsed(), by, text });
    if (this.#options.screen === undefined) this.#print(`  ${by}: ${text}`);
  }

  #print(line: string): void {
    this.#options.print(`[${(this.#elapsed() / 1_000).toFixed(1).padStart(5)} s] ${line}`);
  }

  #elapsed(): number {
    return performance.now() - this.#start;
  }

  #draw(): void {
    this.#options.screen?.draw(frame(this.#scene()));
  }

  #scene(): Scene {
    const { stage, steps } = this.#options;
    return {
      elapsedMs: this.#elapsed(),
      page: stage.page.url,
      steps: steps.map((name, index) => ({ name, state: this.#states[index] ?? 'todo' })),
      says: this.#caption,
      status: this.#status,
      nodes: this.#nodes(),
      bots: botNames,
      rates: this.meter?.rates(sparkColumns) ?? [],
      ackedWrites: this.meter?.total ?? 0,
      events: this.#events,
      results: this.#results,
    };
  }

  #nodes(): NodeScene[] {
    const { stage } = this.#options;
    const grown = this.#growingLogs(stage.records);
    return nodeNames.map((name) => ({
      name,
      port: stage.address[name].port,
      working: botNames.filter((bot) => grown.some((file) => file.startsWith(`${bot}@${name}.`))),
    }));
  }

  #growingLogs(folder: string): string[] {
    const now = performance.now();
    return readdirSync(folder).filter((name) => {
      const { size } = statSync(join(folder, name));
      const before = this.#logSizes.get(name);
      const grewAt = size === before?.size ? before.grewAt : now;
      this.#logSizes.set(name, { size, grewAt });
      return now - grewAt < workingMs;
    });
  }
}

function describeChanges(before: Status, after: Status): string[] {
  return [
    ...transitionEvents(before, after),
    ...roleEvents(before, after),
    ...repairEvents(before, after),
    ...restartEvents(before, after),
    ...readyEvents(before, after),
  ];
}

function transitionEvents(before: Status, after: Status): string[] {
  const [was, is] = [before.transition, after.transition];
  if (is !== undefined && is.epoch !== was?.epoch) {
    return [`${is.kind} to ${is.to} started (epoch ${is.epoch}): ${is.cause}`];
  }
  const [last, known] = [after.lastTransition, before.lastTransition];
  if (last === undefined) return [];
  if (last.epoch !== known?.epoch) return [`${last.kind} to ${last.to} complete`];
  const lossLines = last.lostBytes !== known.lostBytes ? [`lost bytes counted: ${last.lostBytes ?? 0}`] : [];
  const snapshotLines =
    last.preserved !== known.preserved ? [`snapshot preserved on ${last.preserved?.split(':')[0]}`] : [];
  return [...lossLines, ...snapshotLines];
}

function roleEvents(before: Status, after: Status): string[] {
  return (after.nodes ?? []).flatMap(({ name, role, reachable, linkStatus }) => {
    const was = before.nodes?.find((node) => node.name === name);
    if (!reachable) return was?.reachable === false ? [] : [`${name} is unreachable`];
    // Any Redis that has just started has the role of a primary.
    const isUnassigned = role === 'primary' && name !== after.currentPrimary && name !== after.transition?.to;
    if (was?.role !== role || !was.reachable)
      return [isUnassigned ? `${name} replicates from no node` : `${name} is ${role}`];
    return role === 'replica' && linkStatus !== was.linkStatus
      ? [`${name}'s replication link is ${linkStatus}`]
      : [];
  });
}

/** Reports only Ready, which sums up the conditions. The functions above report the details. */
function readyEvents(before: Status, after: Status): string[] {
  const ready = (status: Status) => conditionOf(status, 'Ready')?.status;
  if (ready(after) === undefined || ready(after) === ready(before)) return [];
  return [ready(after) === 'True' ? 'the group is ready' : 'the group is not ready'];
}

function repairEvents(before: Status, after: Status): string[] {
  return freshRepairs(before, after)
    .filter(({ kind }) => kind === 'crashedRedis')
    .map(({ node }) => `Redis on ${node} has crashed: starting it`);
}

function restartEvents(before: Status, after: Status): string[] {
  return (after.hungUnits ?? [])
    .filter(
      ({ name, restarts }) =>
        restarts > (before.hungUnits?.find((unit) => unit.name === name)?.restarts ?? 0),
    )
    .map(({ name }) => `${name} has a stale heartbeat: restarting it`);
}
