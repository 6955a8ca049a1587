import { keyOf } from './canonical-key.ts';
import type { Convergence } from './convergence.ts';
import { EventCount } from './event-kinds.ts';
import { applied, eventsOf } from './model-event.ts';
import type { Disturbance, Passed, PassTrace } from './model-pass.ts';
import { afterPass, runPass } from './model-pass.ts';
import type { ModelScope, ModelState } from './model-state.ts';
import { cloneState } from './model-state.ts';
import { tickMs } from './model-world.ts';
import type { ModelEvent } from './possible-event.ts';

export interface Violation {
  readonly invariant: string;
  readonly message: string;
  /** What happened, from the root on, the shortest way. */
  readonly path: readonly string[];
}

export interface Exploration {
  readonly states: number;
  readonly transitions: number;
  readonly perCost: readonly number[];
  readonly violations: readonly Violation[];
  readonly complete: boolean;
  /** Where it was when it gave up: what grows without end shows there. */
  readonly givenUp: readonly string[];
  /** How often each kind of event was taken. */
  readonly kinds: Readonly<Record<string, number>>;
  /** The states themselves, by hash: what several runs found is counted once. */
  readonly hashes: Float64Array;
}

interface Found {
  readonly state: ModelState;
  readonly key: number;
  readonly index: number;
  readonly cost: number;
}

interface Step {
  readonly label: string;
  readonly cost: number;
  readonly state: ModelState;
  /** What the controller's process did, where it is its pass. */
  readonly trace?: PassTrace;
}

/** When to give up, so that a checker that explodes says so instead of filling the machine. */
export interface Limits {
  readonly states: number;
  readonly violations: number;
  /** Explore only one in this many of the states that a fault or an edit leads to, for a quick survey. */
  readonly oneIn?: number;
  /** The search stops once this rule is broken. */
  readonly soughtFor?: string;
  readonly progress?: (far: Progress) => void;
}

export interface Progress {
  readonly states: number;
  readonly transitions: number;
  /** Seen and not yet followed. */
  readonly frontier: number;
  /** Events on the paths that are followed now. */
  readonly cost: number;
}

/** First in, first out, in constant time; what was taken is let go of. */
class Queue {
  readonly #items: (Found | undefined)[] = [];
  #head = 0;

  get length(): number {
    return this.#items.length - this.#head;
  }

  put(found: Found): void {
    this.#items.push(found);
  }

  take(): Found | undefined {
    const found = this.#items[this.#head];
    if (found === undefined) return undefined;
    this.#items[this.#head] = undefined;
    this.#head += 1;
    return found;
  }
}

/** Breadth first over distinct states, those that took the fewest events first. */
export class Explorer {
  readonly #scope: ModelScope;
  readonly #convergence: Convergence;
  readonly #events: readonly ModelEvent[];
  readonly #seen = new Set<number>();
  readonly #parents: number[] = [];
  readonly #labels: number[] = [];
  readonly #names = new Map<string, number>();
  readonly #layers: Queue[] = [];
  readonly #violations: Violation[] = [];
  readonly #broken = new Set<string>();
  readonly #taken = new EventCount();
  readonly #perCost: number[] = [];
  /** A hunt judges each state as soon as it is found; else that waits for the pass that is played from there anyway. */
  #isHunt = false;
  #transitions = 0;
  #givenUp: readonly string[] = [];

  constructor(scope: ModelScope, convergence: Convergence) {
    this.#scope = scope;
    this.#convergence = convergence;
    this.#events = eventsOf(scope);
  }

  async run(roots: readonly { name: string; state: ModelState }[], limits: Limits): Promise<Exploration> {
    this.#isHunt = limits.soughtFor !== undefined;
    for (const { name, state } of roots) await this.#visit({ label: name, cost: 0, state }, -1);
    let complete = true;
    for (let cost = 0; cost <= this.#scope.events && complete; cost += 1) {
      const layer = this.#layer(cost);
      for (let next = layer.take(); next !== undefined; next = layer.take()) {
        if (this.#isEnough(limits)) {
          complete = false;
          this.#givenUp = this.#pathTo(next.index);
          break;
        }
        await this.#expand(next, limits.oneIn ?? 1);
        limits.progress?.(this.#progress(cost));
      }
    }
    return {
      states: this.#seen.size,
      transitions: this.#transitions,
      perCost: this.#perCost,
      violations: this.#violations,
      complete,
      givenUp: this.#givenUp,
      kinds: this.#taken.counts(),
      hashes: Float64Array.from(this.#seen),
    };
  }

  #isEnough({ states, violations, soughtFor }: Limits): boolean {
    if (this.#seen.size >= states || this.#violations.length >= violations) return true;
    return soughtFor !== undefined && this.#violations.some(({ invariant }) => invariant === soughtFor);
  }

  #layer(cost: number): Queue {
    const layer = this.#layers[cost] ?? new Queue();
    this.#layers[cost] = layer;
    return layer;
  }

  #progress(cost: number): Progress {
    const frontier = this.#layers.reduce((sum, layer) => sum + layer.length, 0);
    return { states: this.#seen.size, transitions: this.#transitions, frontier, cost };
  }

  async #expand(found: Found, oneIn: number): Promise<void> {
    const possible = await whatMayHappen(this.#scope, found.state, {
      events: this.#events,
      left: this.#scope.events - found.cost,
    });
    if (!this.#isHunt) await this.#judge(found, possible.passed);
    for await (const step of successors(this.#scope, found.state, possible)) {
      this.#transitions += 1;
      this.#taken.label(step.label);
      if (step.trace !== undefined) this.#taken.pass(step.trace);
      if (step.label === 'tick') this.#taken.tick(found.state, step.state);
      await this.#visit({ ...step, cost: found.cost + step.cost }, found.index, step.cost > 0 ? oneIn : 1);
    }
  }

  async #visit(step: Step, parent: number, oneIn = 1): Promise<void> {
    const { state } = step;
    const key = keyOf(this.#scope, state);
    const isNew = key % oneIn === 0 && !this.#seen.has(key);
    if (!isNew && state.world.violations.length === 0) return;
    const index = this.#parents.push(parent) - 1;
    this.#labels.push(this.#nameOf(step.label));
    for (const message of state.world.violations) this.#violate(message, index);
    if (!isNew) return;
    this.#seen.add(key);
    this.#perCost[step.cost] = (this.#perCost[step.cost] ?? 0) + 1;
    // A state that broke a rule is reported, and not explored further.
    if (state.world.violations.length > 0) return;
    const found = { state, key, index, cost: step.cost };
    if (this.#isHunt) await this.#judge(found);
    this.#layer(step.cost).put(found);
  }

  async #judge({ state, key, index }: Found, passed?: Passed): Promise<void> {
    const known = passed === undefined ? undefined : { key, passed };
    for (const message of await this.#convergence.judge(state, known)) this.#violate(message, index);
  }

  #nameOf(label: string): number {
    const known = this.#names.get(label) ?? this.#names.size;
    this.#names.set(label, known);
    return known;
  }

  /** Each kind of violation once, by its shortest path. */
  #violate(message: string, index: number): void {
    if (this.#broken.has(message)) return;
    this.#broken.add(message);
    const invariant = message.split(':')[0] ?? '';
    this.#violations.push({ invariant, message, path: this.#pathTo(index) });
  }

  #pathTo(index: number): string[] {
    const names = [...this.#names.keys()];
    const path: string[] = [];
    for (let at = index; at >= 0; at = this.#parents[at] ?? -1)
      path.unshift(names[this.#labels[at] ?? 0] ?? '');
    return path;
  }
}

/** What may happen next: events, and the controller's pass. */
interface Possible {
  readonly events: readonly ModelEvent[];
  /** How many faults and edits may still happen. */
  readonly left: number;
  /** The pass from here, undisturbed. */
  readonly passed: Passed;
}

export async function whatMayHappen(
  scope: ModelScope,
  state: ModelState,
  { events, left }: Pick<Possible, 'events' | 'left'>,
): Promise<Possible> {
  const affordable = events.filter(({ cost }) => cost <= left);
  const ask = scope.amidst === 'anything' ? affordable.filter(({ amidst }) => amidst) : [];
  return { events: affordable, left, passed: await afterPass(scope, state, { ask }) };
}

/** Every state that may follow. */
export async function* successors(
  scope: ModelScope,
  state: ModelState,
  { events, left, passed }: Possible,
): AsyncGenerator<Step> {
  for (const { event, next } of applied(state, events))
    yield { label: event.name, cost: event.cost, state: next };
  if (scope.waits === true) yield { label: 'long wait', cost: 0, state: await afterLongWait(scope, state) };
  const { trace } = passed;
  yield { label: 'pass', cost: 0, ...passed };
  if (!hasEffects(trace) || scope.amidst === 'nothing') return;
  const requests = events.filter(({ name }) => name.startsWith('request'));
  const probes = trace.points.findIndex(({ kind }) => kind === 'effect');
  for (const { label, cost, disturbance } of disturbancesOf(trace, requests, left)) {
    const decided = disturbance.at < probes ? undefined : trace.decision;
    const disturbed = await afterPass(scope, state, { disturbance, decided });
    yield { label, cost, ...disturbed };
  }
}

/** Longer than repl-timeout and than any bound of the planner's. */
const longWaitMs = 75_000;

async function afterLongWait(scope: ModelScope, state: ModelState): Promise<ModelState> {
  const next = cloneState(state);
  for (let passed = 0; passed < longWaitMs && next.world.violations.length === 0; passed += tickMs) {
    next.world.advance(tickMs);
    await runPass(scope, next);
  }
  return next;
}

const hasEffects = (trace: PassTrace): boolean => trace.points.some(({ kind }) => kind === 'effect');

interface Choice {
  readonly label: string;
  readonly cost: number;
  readonly disturbance: Disturbance;
}

function* disturbancesOf(trace: PassTrace, requests: readonly ModelEvent[], left: number): Generator<Choice> {
  for (const [at, { kind, what, possible }] of trace.points.entries()) {
    const where = `pass, before ${what} (${at})`;
    for (const event of possible)
      yield {
        label: `${where}: ${event.name}`,
        cost: event.cost,
        disturbance: { at, kind: 'event', event },
      };
    if (kind === 'look' || left < 1) continue;
    yield { label: `${where}: kill controller`, cost: 1, disturbance: { at, kind: 'kill' } };
    for (const applied of [true, false])
      yield {
        label: `${where}: answer lost, ${applied ? 'applied' : 'not applied'}`,
        cost: 1,
        disturbance: { at, kind: 'lost', applied },
      };
    yield { label: `${where}: deposed`, cost: 1, disturbance: { at, kind: 'deposed' } };
    if (left < 2) continue;
    for (const event of requests)
      yield {
        label: `${where}: deposed after ${event.name}`,
        cost: 2,
        disturbance: { at, kind: 'deposed', event },
      };
  }
}
