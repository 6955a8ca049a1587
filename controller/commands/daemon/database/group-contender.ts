import { randomBytes } from 'node:crypto';
import { hostname } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import type { Finding } from '../../../../reconcilers/reasons.ts';
import {
  Election,
  type ElectionEvent,
  logElection,
  type Term,
} from '../../../adapters/leadership/election.ts';
import { LastObservations } from '../../../adapters/leadership/last-observations.ts';
import {
  nodeElectionTimes,
  type Reach,
  reachOf,
  Succession,
} from '../../../adapters/leadership/succession.ts';
import type { Log } from '../../../adapters/log/log.ts';
import { FileSecrets } from '../../../adapters/secrets/file-secrets.ts';
import type { DatabaseFault } from '../../../adapters/stores/postgres/database.ts';
import { foldersIn } from '../../../adapters/stores/postgres/database-folder.ts';
import type { Mirror } from '../../../adapters/stores/postgres/mirror.ts';
import { PostgresStore } from '../../../adapters/stores/postgres/postgres-store.ts';
import { type Member, Roster } from '../../../adapters/stores/postgres/roster.ts';
import { RowLease } from '../../../adapters/stores/postgres/row-lease.ts';
import { commandTimeoutMs, connectGroups, controllerPrefix } from '../../../loop/connect/connect-group.ts';
import type { ConnectGroup } from '../../../loop/pass/connected-groups.ts';
import type { ControllerEvent, ControllerOptions } from '../../../loop/pass/controller.ts';
import { ownNode } from '../../../loop/pass/own-machine.ts';
import type { FindingSource } from '../../../ports/finding-source.ts';
import type { FindDocument, GroupView } from '../../../serve/render/group-view.ts';
import { describeFault, EventLog } from '../../../serve/telemetry/event-log.ts';
import { performTask } from '../../operations/tasks/perform-task.ts';
import { FollowerProbe } from '../follower-probe.ts';
import { runTerm } from '../run-term.ts';
import { expectUnreachable, reuseSshLogins } from './leader-nodes.ts';
import { PeerFindings, secretMismatch, secretReport } from './peer-findings.ts';

export interface ContenderOptions extends Pick<ControllerOptions, 'probeMs' | 'namesOf' | 'specSource'> {
  readonly mirror: Mirror;
  readonly store: PostgresStore;
  readonly find: FindDocument;
  readonly log: Log;
  /** The name of this controller. Default: its node, or else its host name. */
  readonly identity?: string | undefined;
  /** Wraps the function that connects to the nodes. Outside tests, the wrapper refuses `local` hosts. */
  readonly over: (connect: ConnectGroup) => ConnectGroup;
  readonly loginBackoffs: FileSecrets['loginBackoffs'];
  readonly findingSources: readonly FindingSource[];
  readonly portFindings: () => readonly Finding[];
  readonly hasDatabase: () => boolean;
  /** Returns why database faults keep ending this controller's leadership, or undefined if they do not. */
  readonly flapping: () => string | undefined;
  /** Receives the events of the reconcile loop, and `waiting` when this controller stops leading. */
  readonly note: (event: ControllerEvent) => void;
  readonly onView: (key: string, view: GroupView) => void;
  readonly onElection: (event: ElectionEvent<DatabaseFault>) => void;
}

const reportMs = 1_000;
const secretCheckMs = 4_000;
const handoverCheckMs = 100;
const noReach: Reach = { redis: [], hosts: [] };

/**
 * Competes for the leadership of one group in the database. As the leader it runs the reconcile loop. As a follower it
 * only probes, so that its faults show before it is needed. Both report the nodes they reach to their peers (`Roster`).
 */
export class GroupContender {
  readonly #key: string;
  readonly #options: ContenderOptions;
  readonly #secrets: FileSecrets;
  readonly #probe: FollowerProbe;
  readonly #lastSeen = new LastObservations();
  readonly #roster: Roster;
  readonly #stopping = new AbortController();
  readonly #running: Promise<void>;
  #member: Member = { identity: '', reach: noReach };
  #view: GroupView | undefined;
  #leadership: 'leading' | 'following' | 'none' = 'none';

  /** Starts to compete at once. */
  constructor(key: string, options: ContenderOptions) {
    this.#key = key;
    this.#options = options;
    const { env } = process;
    this.#secrets = new FileSecrets(
      { folder: '/', env, masker: options.log.masker },
      env.RUNTIME_DIRECTORY,
      options.loginBackoffs,
    );
    this.#probe = new FollowerProbe({ secrets: this.#secrets, hasPeers: true });
    this.#roster = new Roster(options.mirror, key);
    this.#running = this.#run(this.#stopping.signal);
  }

  get isLeading(): boolean {
    return this.#leadership === 'leading';
  }

  /** Resolves when the lease has been released. */
  stop(): Promise<void> {
    this.#stopping.abort();
    return this.#running;
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { mirror, log, onElection } = this.#options;
    const name = this.#options.identity ?? (await this.#ownNode()) ?? hostname();
    const identity = `${name}_${randomBytes(8).toString('hex')}`;
    this.#member = { identity, reach: noReach };
    // `mayBeat` says whether the lease may be renewed without rewriting its row (docs/design/database.md#beats).
    const election = new Election(new RowLease(mirror, this.#key, () => this.#roster.mayBeat), {
      identity,
      times: nodeElectionTimes,
      emit: (event) => {
        logElection(log, event, { group: this.#key });
        if (!this.isLeading && event.kind !== 'leading')
          this.#leadership = event.kind === 'following' ? 'following' : 'none';
        onElection(event);
      },
    });
    await Promise.all([election.run(signal, (term) => this.#lead(term)), this.#keepReporting(name, signal)]);
    await this.#roster.report(name, { ...this.#member, hasLeft: true });
    this.#roster.stop();
    this.#secrets.close();
  }

  async #ownNode(): Promise<string | undefined> {
    const group = this.#options.store.get(this.#key)?.group;
    return group && (await ownNode(group))?.name;
  }

  async #keepReporting(name: string, signal: AbortSignal): Promise<void> {
    for (let spec: unknown, checkedAt = 0; !signal.aborted;) {
      const nextReport = delay(reportMs, undefined, { signal }).catch(() => undefined);
      const group = this.#options.store.get(this.#key)?.group;
      if (group !== undefined && (group.spec !== spec || performance.now() - checkedAt > secretCheckMs)) {
        [spec, checkedAt] = [group.spec, performance.now()];
        this.#secrets.keepOnly([group]);
        const ownState = { node: await this.#ownNode(), ...(await secretReport(group)) };
        this.#member = { ...this.#member, ...ownState };
      }
      if (this.isLeading) this.#probe.close();
      else await this.#probeAsFollower();
      const { hasDatabase, flapping } = this.#options;
      this.#member = { ...this.#member, hasDatabase: hasDatabase(), flapping: flapping() };
      await this.#roster.report(name, this.#member);
      await nextReport;
    }
    this.#probe.close();
  }

  async #probeAsFollower(): Promise<void> {
    const { store, find, onView, note } = this.#options;
    const [stored, document] = [store.get(this.#key), find(this.#key)];
    if (stored === undefined || document === undefined)
      return this.#noteReach(noReach, 'Its release cannot read the spec.');
    try {
      const view = await this.#probe.probe(document, stored, this.#leadership === 'following');
      if (this.isLeading) return;
      this.#view = view;
      this.#lastSeen.note(view.situation);
      this.#noteReach(reachOf(view.situation.observation));
      onView(this.#key, view);
    } catch (cause) {
      if (this.isLeading) return;
      this.#view = undefined;
      this.#noteReach(noReach, describeFault(cause).split('\n')[0]);
      note({ kind: 'fault', key: this.#key, cause, findings: stored.status.findings });
    }
  }

  #noteReach(reach: Reach, problem?: string): void {
    this.#member = { ...this.#member, reach, problem };
  }

  /** Runs the reconcile loop for one term as leader, and hands over to a peer when `Succession` prefers it. */
  async #lead(term: Term): Promise<void> {
    const { mirror, log, probeMs, over, note, findingSources, portFindings, specSource } = this.#options;
    const [key, secrets, { identity }] = [this.#key, this.#secrets, this.#member];
    const lastObserved = this.#view?.situation.observation.nodes ?? [];
    [this.#leadership, this.#view] = ['leading', undefined];
    const shared = { hasPeers: true, databaseFolder: foldersIn(mirror.table.database) };
    const logins = reuseSshLogins(
      connectGroups({ secrets, commandTimeoutMs, ...shared, connectionPrefix: controllerPrefix }),
      this.#probe.release(),
      lastObserved,
    );
    const [eventLog, findings, succession] = [new EventLog(log), new PeerFindings(), new Succession()];
    const controllers = () => ({
      own: this.#member,
      peers: this.#roster.peers(identity),
      now: performance.now(),
    });
    // Hand over only once this term has tried a probe, and not while a rival owns the servers: a peer would
    // wait as well.
    let probeState: 'pending' | 'made' | 'impossible' = 'pending';
    const timer = setInterval(() => {
      const stored = this.#options.store.get(key);
      if (stored === undefined || probeState !== 'made' || term.signal.aborted) return;
      const { own, peers, now } = controllers();
      const eligible = peers.filter((peer) => secretMismatch(own, peer) === undefined);
      const next = succession.decide({
        own,
        peers: eligible,
        now,
        spec: stored.group.spec,
        status: stored.status,
      });
      if (next === undefined) return;
      log.write('info', 'handing over', { group: key, detail: `to ${next.to.identity}: ${next.why}` });
      term.handOver(next.to.identity);
    }, handoverCheckMs);
    await runTerm(term, {
      ...{ secrets, commandTimeoutMs, probeMs, log, identity, specSource, namesOf: this.#options.namesOf },
      store: new PostgresStore(mirror, { group: key, identity }),
      firstMemory: (now) => this.#lastSeen.memory(now),
      connect: expectUnreachable(over(logins.connect), lastObserved),
      performTask: (task, context) => performTask(task, context, { over, portFindings, ...shared }),
      findingSources: [(stored) => findings.of(stored, controllers()), ...findingSources],
      emit: (event) => {
        // Routing is updated first, since clients wait for it.
        note(event);
        eventLog.note(event);
        if (event.kind === 'decided') {
          this.#lastSeen.note(event.situation);
          this.#noteReach(reachOf(event.situation.observation));
          probeState = 'made';
        } else if (event.kind === 'waiting') probeState = 'impossible';
        else if (event.kind === 'fault' && probeState === 'pending') {
          this.#noteReach(noReach);
          probeState = 'made';
        }
      },
    });
    clearInterval(timer);
    logins.close();
    this.#leadership = 'none';
    note({ kind: 'waiting', key });
  }
}
