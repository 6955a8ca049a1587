/** What the Redis chart adds to a node without a host (deploy/helm/understudy-redis/files). */
import type { PullCommand, PulledSnapshotsPort } from '../../../controller/ports/host.ts';
import { type Outcome, refused } from '../../../reconcilers/action.ts';
import { fenceValues } from '../../../reconcilers/facts/closed-to-writes.ts';
import type { SnapshotDisk } from '../../../reconcilers/facts/observation.ts';
import { reportedOffset } from '../../support/node/history.ts';
import { keepCopy } from '../../support/node/machine.ts';
import { done } from '../../support/node/outcomes.ts';
import { isThere, type Server } from '../../support/node/server.ts';
import type { Stage } from '../../support/node/stage.ts';
import type { HostOptions } from './sim-host-port.ts';

/** start.sh: the next Redis starts with the write fence and, once it is guarded, with a primary as a replica of itself. */
export function prepareStarts({ servers }: Stage): void {
  for (const server of servers.values()) {
    if (isThere(server)) continue;
    server.savedConfig['min-replicas-to-write'] = fenceValues.fenced;
    if (server.savedGuard?.isOn === true && server.savedRole.role === 'primary')
      server.savedRole = { role: 'replica', of: server.name };
  }
}

/** hooks.sh: the pod is the primary, or the primary refuses writes without it, or its handover may be taken back. */
export function isNeeded(
  stage: Stage,
  { process, role, link, of = '' }: Server,
  wasPrimary: boolean,
): boolean {
  if (process !== 'running') return process === 'hung';
  if (role === 'primary') return true;
  if (link !== 'up') return link === 'down' && wasPrimary;
  return stage.server(of).config['min-replicas-to-write'] !== fenceValues.off;
}

/** The controller fetches a snapshot through the pod's Redis port, and the sidecar stores it on the pod's volume. */
export class SimSidecar implements PulledSnapshotsPort {
  readonly #options: HostOptions;
  #copying: SnapshotDisk['copying'];
  #isClosed = false;

  constructor(options: HostOptions) {
    this.#options = options;
  }

  view(): SnapshotDisk {
    const { network, node } = this.#options;
    const copies = network.stage.machine(node).copies.map(({ file }) => file);
    return { ...(copies.length > 0 && { copies }), ...(this.#copying && { copying: this.#copying }) };
  }

  async pull({ epoch, runId }: PullCommand): Promise<Outcome> {
    if (this.#copying?.state === 'running') return refused('HostBusy', 'Another snapshot is being stored.');
    const { network, node, process } = this.#options;
    const { stage, time } = network;
    const [server, machine] = [stage.server(node), stage.machine(node)];
    const { data } = server;
    const answers = (): boolean =>
      server.process === 'running' &&
      `${node}#${server.incarnation}` === runId &&
      network.reaches(process.name, node);
    const hasBegun = answers();
    this.#copying = { state: 'running' };
    time.after(hasBegun ? server.saveMs : network.wayMs(), () => {
      if (this.#isClosed || !process.isAlive) return;
      this.#copying = hasBegun && answers() ? undefined : { state: 'failed', message: 'no answer' };
      if (this.#copying !== undefined) return;
      const path = `volume:/data/preserved/${Math.floor(time.now)}-epoch${epoch}-dump.rdb`;
      const position = { path, epoch, replicationId: data.segment.id, offset: reportedOffset(data) };
      const copy = { data, order: position, file: { ...position, bytes: data.offset } };
      const deleted = keepCopy(machine, copy).map((old) => old.data);
      stage.watcher.preserved?.(node, data, deleted);
    });
    return done;
  }

  readCopy(path: string): AsyncIterable<Buffer> {
    throw new Error(`${path} has no simulated content`);
  }

  async removeCopy(path: string): Promise<Outcome> {
    const machine = this.#options.network.stage.machine(this.#options.node);
    machine.copies = machine.copies.filter(({ file }) => file.path !== path);
    return done;
  }

  close(): void {
    this.#isClosed = true;
  }
}
