import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseDocument, stringify } from 'yaml';
import { describeStatus, StatusWatch } from '../../../controller/commands/demo/status-watch.ts';
import { keysOf } from '../../../controller/commands/demo/traffic/acked-keys.ts';
import { Traffic } from '../../../controller/commands/demo/traffic/traffic.ts';
import type { Condition, Status } from '../../../crd/status.ts';
import type { ConditionType } from '../../../reconcilers/reasons.ts';
import type { LineFilter, LogLine } from '../../support/controller/controller-log.ts';
import {
  ControllerProcess,
  runCommand,
  shippedCommand,
} from '../../support/controller/controller-process.ts';
import { type BotRecord, readBotRecords } from '../lab/bot-log.ts';
import type { Lab } from '../lab/lab.ts';
import { writeAddressUnit } from './address-unit.ts';
import {
  address,
  type GroupOptions,
  groupDocument,
  groupName,
  nodeNames,
  redisUnit,
  units,
} from './group-document.ts';
import { conditionOf, Installation, leadsWith } from './installation.ts';
import type { Ending, Observed } from './verdict.ts';
import { WhoAnswers } from './who-answers.ts';

const programs = join(import.meta.dirname, '../../../.cache/bin');
const patienceMs = 40_000;
/** The actions that change who leads, or where bots run. */
const moves = ['promote', 'handOver', 'repoint', 'fence', 'startUnits', 'stopUnits', 'preserve'];
/** Whether an action, as `actionText` has it, is one of those. */
export const isMove = (action: string): boolean => moves.some((move) => action.startsWith(move));

/** `promote ct101`, with the outcome unless it is `done`. */
function actionText({ action = '', node, outcome, reason }: LogLine): string {
  const subject = node === undefined ? action : `${action} ${node}`;
  return outcome === 'done' ? subject : `${subject} (${outcome}: ${reason})`;
}

/** A little more than two probes. */
export const twoProbesMs = 2_200;

/** What an understudy command said: its exit code, and the document of --json. */
export interface CommandAnswer {
  readonly code: number | null;
  readonly document: Readonly<Record<string, unknown>>;
}

/** The checkout's controller as a child process, with its log, and external writers that follow the primary. */
export class Stage extends Installation {
  readonly units: readonly string[] = units;
  /** Holds everything needed to investigate a failed scenario. */
  readonly folder: string;
  readonly #log: LogLine[] = [];
  readonly #listeners = new Set<(line: LogLine) => void>();
  readonly #watch: StatusWatch;
  #controller: ControllerProcess | undefined;
  #traffic: Traffic | undefined;
  #whoAnswers: readonly WhoAnswers[] = [];

  constructor(lab: Lab, folder: string, options: GroupOptions = {}) {
    super(lab);
    this.folder = folder;
    mkdirSync(folder, { recursive: true });
    writeFileSync(this.groupFile, stringify(groupDocument(lab, options)));
    this.#watch = new StatusWatch(this.statusFile);
  }

  get groupFile(): string {
    return join(this.folder, 'group.yaml');
  }

  get statusFile(): string {
    return join(this.folder, 'group.status.json');
  }

  /** The last that the controller has written. */
  get status(): Status {
    return this.#watch.latest;
  }

  /** Everything the controllers have done so far, but for records of status. */
  get actions(): string[] {
    return this.#acted()
      .filter(({ action }) => action !== 'record')
      .map(actionText);
  }

  get traffic(): Traffic | undefined {
    return this.#traffic;
  }

  /** Lets both hosts hold the clients' address, and records from now on who answers for it. */
  async prepareAddress(): Promise<void> {
    await Promise.all(nodeNames.map((node) => writeAddressUnit(this.lab, node)));
    const ips = [address.ip, ...address.also].map((ip) => ip.replace(/\/.*/, ''));
    this.#whoAnswers = ips.map((ip) => new WhoAnswers(this.lab, ip));
  }

  /** Starts the controller with these extra arguments. */
  startController(...args: readonly string[]): void {
    this.#controller = new ControllerProcess(['run', '--file', this.groupFile, ...args], {
      ...this.#launch,
      // As systemd provides it: a folder that outlives a restart.
      env: { RUNTIME_DIRECTORY: this.folder },
      spawn: { detached: true },
      logFile: join(this.folder, 'controller.log'),
      onLine: (line) => {
        this.#log.push(line);
        for (const listener of [...this.#listeners]) listener(line);
      },
    });
  }

  /** Starts it, and waits until it has logged that. */
  async startControllerAndWait(): Promise<void> {
    const started = this.logged('the start', ({ msg }) => msg === 'started');
    this.startController();
    await started;
  }

  /** Its node process: what is entered and launched becomes it. */
  get controllerPid(): number {
    if (this.#controller === undefined) throw new Error('no controller was started');
    return this.#controller.pid;
  }

  async killController(): Promise<void> {
    await this.#controller?.kill();
  }

  async stopController(): Promise<void> {
    await this.#controller?.stop(5_000);
  }

  /** SIGKILLs the controller the moment that it logs such a line, or so much later, and resolves then. */
  async killControllerAt(what: string, isIt: LineFilter, laterMs = 0): Promise<void> {
    const controller = this.#controller;
    const kill = () => void controller?.kill();
    await this.logged(what, isIt, () => (laterMs === 0 ? kill() : setTimeout(kill, laterMs)));
    await controller?.ended;
  }

  /** Resolves with the next line of the log that passes; `atOnce` is called before anything else happens. */
  logged(what: string, isIt: LineFilter, atOnce?: () => void): Promise<LogLine> {
    return new Promise((resolve, reject) => {
      const impatience = setTimeout(() => {
        this.#listeners.delete(check);
        reject(new Error(`waited ${patienceMs} ms in vain for ${what} in the log`));
      }, patienceMs);
      const check = (line: LogLine) => {
        if (!isIt(line)) return;
        atOnce?.();
        clearTimeout(impatience);
        this.#listeners.delete(check);
        resolve(line);
      };
      this.#listeners.add(check);
    });
  }

  /** Writers outside, at the controller's place, that follow the primary. Resolves with the first acknowledgement. */
  async startWriters(): Promise<void> {
    this.#traffic = await Traffic.start({
      endpoints: nodeNames.map((node) => ({ host: this.lab.address(node), port: 6379 })),
      password: readFileSync(this.lab.passwordFile, 'utf8'),
      behind: this.lab.enter([]),
      writers: 3,
      restMs: 2,
      client: { connectTimeoutMs: 500, commandTimeoutMs: 1_000 },
    });
  }

  condition(type: ConditionType, status: Status = this.status): Condition | undefined {
    return conditionOf(status, type);
  }

  /** Resolves with the first status that passes, the present one included. */
  async until(what: string, passes: (status: Status) => boolean, timeoutMs = patienceMs): Promise<Status> {
    try {
      return await this.#watch.until(passes, AbortSignal.timeout(timeoutMs));
    } catch (cause) {
      const seen = describeStatus(this.status);
      throw new Error(`waited ${timeoutMs} ms in vain until ${what}; status: ${seen}`, { cause });
    }
  }

  settled(primary: string, timeoutMs = patienceMs): Promise<Status> {
    return this.until(`${primary} is primary and the group is Ready`, leadsWith(primary, 'Ready'), timeoutMs);
  }

  /** Resolves when writers outside were acknowledged so many more writes. */
  async written(more = 200): Promise<void> {
    const report = await this.#traffic?.report();
    await this.#traffic?.acked((report?.ackedWrites ?? 0) + more);
  }

  /** Plays on for a while in which nothing may move: no role, no unit. Throws when something did. */
  async nothingMoves(ms: number): Promise<void> {
    const moved = (await this.doneWithin(ms)).filter(isMove);
    if (moved.length > 0) throw new Error(`moved what had to stay: ${moved.join(', ')}`);
  }

  /** What the controllers did in the next while: where nothing may happen, there is nothing else to await. */
  async doneWithin(ms: number): Promise<string[]> {
    const before = this.#acted().length;
    await delay(ms);
    return this.#acted().slice(before).map(actionText);
  }

  /** Runs an understudy command where the controller is, as its operator does. */
  async understudy(...args: string[]): Promise<CommandAnswer> {
    const { code, out, err } = await runCommand(['--file', this.groupFile, ...args, '--json'], this.#launch);
    try {
      return { code, document: JSON.parse(out.trimEnd().split('\n').at(-1) ?? '') };
    } catch {
      return { code, document: { message: err.trim() } };
    }
  }

  async command<T>(...args: string[]): Promise<T> {
    const { code, document } = await this.understudy(...args);
    if (code !== 0)
      throw new Error(`understudy ${args.join(' ')}: exit ${code}: ${JSON.stringify(document)}`);
    return document as T;
  }

  /** Edits the group's file as an editor does: a new file, renamed over the old. */
  edit(path: readonly string[], value: unknown): void {
    const document = parseDocument(readFileSync(this.groupFile, 'utf8'));
    document.setIn(path, value);
    const draft = join(this.folder, '.group.yaml.edited');
    writeFileSync(draft, document.toString());
    renameSync(draft, this.groupFile);
  }

  /** Runs a shell command on a host, as from its console. Resolves to what it printed. */
  async on(node: string, command: string): Promise<string> {
    const { code, stdout, stderr } = await this.lab.console(node, ['sh', '-c', command]);
    if (code !== 0) throw new Error(`${command} on ${node}: exit ${code}: ${stderr.trim()}`);
    return stdout.trim();
  }

  /** Redis's unit as `setup` leaves it: after a crash only the controller starts it, not systemd. */
  async keepRedisDown(): Promise<void> {
    await Promise.all(nodeNames.map((node) => this.dropIn(node, redisUnit, '[Service]\nRestart=no\n')));
  }

  /** `understudy node install`, for each node: the controller's login can then run nothing but the node's script. */
  async install(): Promise<void> {
    for (const node of nodeNames)
      await this.command('node', 'install', '--node', node, '--identity', this.lab.privateKeyFile);
  }

  async dropIn(node: string, unit: string, text: string): Promise<void> {
    const folder = `/etc/systemd/system/${unit}.d`;
    await this.on(
      node,
      `mkdir -p ${folder} && printf '${text.replaceAll('\n', '\\n')}' >${folder}/scenario.conf && systemctl daemon-reload`,
    );
  }

  records(): BotRecord[] {
    return readBotRecords(this.lab, nodeNames);
  }

  async log(): Promise<string> {
    return readFileSync(join(this.folder, 'controller.log'), 'utf8');
  }

  async observe(_: Ending, isLast: boolean): Promise<Observed> {
    const laterActions = await this.#untilIdle();
    if (isLast) await this.#traffic?.stop();
    const outside = await this.#traffic?.report();
    const endedWatchdogs: string[] = [];
    for (const node of nodeNames.filter((name) => this.lab.isOn(name)))
      if (Number(await this.on(node, `systemctl show -P NRestarts understudy-lease-${groupName}`)) > 0)
        endedWatchdogs.push(node);
    return {
      ...{ status: this.status, actions: this.actions, laterActions, endedWatches: endedWatchdogs },
      ackedOutside: [...keysOf(outside?.acked ?? [])],
      writeGapMs: outside?.gap.gapMs ?? 0,
      addresses: this.#whoAnswers.map(({ record }) => record),
    };
  }

  /** Ends everything that this process started. */
  async close(): Promise<void> {
    await this.stopController();
    await this.#traffic?.close();
    for (const one of this.#whoAnswers) one.end();
    this.#watch.close();
  }

  protected unitsRunningOn(node: string): readonly string[] {
    return node === this.status.currentPrimary ? units : [];
  }

  /** Settings follow the roles a few probes later. Returns the moves meanwhile, or all actions if they never end. */
  async #untilIdle(): Promise<string[]> {
    const done: string[] = [];
    for (let round = 0; round < 4; round += 1) {
      const now = await this.doneWithin(twoProbesMs);
      if (now.length === 0) return done.filter(isMove);
      done.push(...now);
    }
    return done;
  }

  get #launch() {
    // Backups are loaded by the server that deploy/bootstrap.sh has installed.
    const env = { PATH: [process.env.PATH, programs].join(delimiter) };
    return { command: [shippedCommand], wrap: (argv: readonly string[]) => this.lab.enter(argv), env };
  }

  #acted(): LogLine[] {
    return this.#log.filter(({ msg }) => msg === 'acted');
  }
}
