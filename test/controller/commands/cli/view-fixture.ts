import { probeReport } from '../../../../controller/commands/cli/status/status-command.ts';
import { memoryFromStatus } from '../../../../controller/commands/operations/probe.ts';
import { fileAdvice } from '../../../../controller/serve/render/controller-advice.ts';
import type { GroupView } from '../../../../controller/serve/render/group-view.ts';
import { plainPaint } from '../../../../controller/serve/render/paint.ts';
import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import { parseFailoverGroup } from '../../../../crd/parse.ts';
import type { Status } from '../../../../crd/status.ts';
import type {
  HostView,
  NodeObservation,
  PrimaryView,
  ReplicaView,
  UnitState,
} from '../../../../reconcilers/facts/observation.ts';
import type { Situation } from '../../../../reconcilers/facts/situation.ts';
import { agreedWall } from '../../../../reconcilers/facts/time/wall-clock.ts';
import { reconcile } from '../../../../reconcilers/reconcile.ts';
import { plainUnit } from '../../../support/node/plain-unit.ts';

/** The time of every view in this fixture. */
export const now = Date.parse('2026-11-22T03:11:07.250Z');

const groupText = `apiVersion: understudy.dev/v1alpha1
kind: FailoverGroup
metadata: { name: quantshift }
spec:
  primary: ct100
  nodes:
    - { name: ct100, redis: { host: 10.92.3.27 }, local: { directory: /units/ct100 } }
    - { name: ct101, redis: { host: 10.92.3.28 }, local: { directory: /units/ct101 } }
  units: [{ name: equity.service }, { name: crypto.service }]
`;

const data = {
  state: 'answers' as const,
  runId: 'run',
  replicationId: 'id-1',
  offset: 52_000,
  keys: 200,
  usedMemoryBytes: 1_234_567,
  diskFailing: false,
  config: { 'repl-ping-replica-period': '1' },
  otherAgent: false,
  priority: 100,
};

export const primary: PrimaryView = { ...data, role: 'primary', replicas: [], aofBytes: 4_096 };

/** A healthy replica of the node with that address. */
export function replicaOf(host: string): ReplicaView {
  return { ...data, role: 'replica', of: { host, port: 6379 }, link: 'up', lastIoSeconds: 0 };
}

export function machine(state: UnitState): HostView {
  const units = ['equity.service', 'crypto.service'].map((name) => plainUnit(name, state));
  return { state: 'answers', bootId: 'boot', units, epoch: 7 };
}

function group(change: Partial<FailoverGroup['spec']> = {}): FailoverGroup {
  const parsed = parseFailoverGroup(groupText, 'quantshift.yaml');
  if (!parsed.ok) throw new Error('the fixture is no valid group');
  return { ...parsed.group, spec: { ...parsed.group.spec, ...change } };
}

export interface ViewOptions {
  readonly spec?: Partial<FailoverGroup['spec']>;
  readonly status?: Status;
  readonly nodes?: readonly NodeObservation[];
  readonly controllerRunning?: boolean;
  readonly controllers?: readonly string[];
}

export const healthyNodes: readonly NodeObservation[] = [
  { name: 'ct100', redis: primary, host: machine('running') },
  { name: 'ct101', redis: replicaOf('10.92.3.27'), host: machine('stopped') },
];

/** A record of a group that has been well. */
export const settledStatus: Status = {
  observedGeneration: 3,
  epoch: 7,
  currentPrimary: 'ct100',
  lastRequestedPrimary: 'ct100',
  primaryReplicationId: 'id-1',
  nodes: [
    { name: 'ct100', role: 'primary', reachable: true },
    { name: 'ct101', role: 'replica', reachable: true, inSync: true },
  ],
};

/** The view of that group that the command would get. */
export function groupView(options: ViewOptions = {}): GroupView {
  const { spec, status = settledStatus, nodes = healthyNodes, controllerRunning = true } = options;
  const document = {
    location: '/etc/fg.yaml',
    commandOptions: undefined,
    controllerAdvice: fileAdvice('/etc/fg.yaml'),
    group: group(spec),
  };
  const { controllers = controllerRunning ? ['10.92.3.9:40112'] : [] } = options;
  const situation: Situation = {
    spec: document.group.spec,
    generation: 3,
    overrides: {},
    status,
    observation: { nodes },
    memory: memoryFromStatus(status, { observation: { nodes }, now, wall: agreedWall }),
    now,
    wall: agreedWall,
    isUnattended: !controllerRunning && controllers.length === 0,
  };
  return {
    document,
    controllerRunning,
    controllers,
    recorded: status,
    situation,
    decision: reconcile(situation),
  };
}

/** The headline and `ready` of `status --json`. */
export function verdictOf(view: GroupView): { readonly headline: string; readonly ready: unknown } {
  const { headline, ready } = probeReport(view, { columns: 80, paint: plainPaint }).document;
  return { headline: String(headline), ready };
}

export const ago = (seconds: number): string => new Date(now - seconds * 1000).toISOString();
