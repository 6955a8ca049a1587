import { parseDocument } from 'yaml';
import type { Status } from '../../../../crd/status.ts';
import type { CommandResult } from '../../lab/command.ts';
import type { Lab } from '../../lab/lab.ts';
import type { Services } from './services.ts';

/** Fields of `spec`, as a user writes them. `failover/mode` names a nested one. */
export type SpecFields = Readonly<Record<string, unknown>>;

/** The group's YAML with those fields replaced. */
export function withFields(yaml: string, fields: SpecFields): string {
  const document = parseDocument(yaml);
  for (const [name, value] of Object.entries(fields))
    document.setIn(
      ['spec', ...name.split('/')],
      document.createNode(value, { aliasDuplicateObjects: false }),
    );
  return String(document);
}

/** Everything that is switched on beyond what `adopt` generates. */
export interface Features {
  /** Values by name. */
  readonly secrets: Readonly<Record<string, string>>;
  /** Each replaces the field of that name. */
  readonly spec: SpecFields;
}

/** One way to ship the controller. It manages the group `quantshift` on ct100 and ct101, where Redis and the bots already run. */
export interface Target {
  /** `spec.backup.to`. */
  readonly backupStore: object;
  /** The lab's hosts that have the package. */
  readonly machines: readonly string[];
  /** The address of the web UI (8080) and the Sentinel port (26379) that works while that node is up. */
  addressFor(node: string): string;
  /** How the spec refers to one of `Features.secrets`. */
  secretSource(name: string): object;

  /** Builds and installs the artifact, adopts the hosts and resumes the group. */
  install(): Promise<void>;
  /** Stores the secrets, edits the spec, opens both ports and updates the nodes. */
  enable(features: Features): Promise<void>;
  /** The group as its store has it. */
  groupYaml?(): Promise<string>;
  /** Replaces fields of the spec. Call `updateNodes` if they concern the nodes' installation. */
  editSpec(fields: SpecFields): Promise<void>;
  /** Brings the nodes' installation in line with the spec, as documented. */
  updateNodes(): Promise<void>;
  /** Installs what a further node needs besides Redis and the bots. */
  prepareNode?(node: string): Promise<void>;
  /** Runs the shipped command on the group. */
  understudy(...args: string[]): Promise<CommandResult>;
  /** The stored status. It is polled, so it must be cheap. */
  status(): Promise<Status>;
  /** The password in the controller's secret. */
  redisPassword(): Promise<string>;
  /** Kills the controller's process and has it started again. */
  restartController(): Promise<void>;
  /** Cuts the power of the controller's own machine. */
  powerOff?(): Promise<void>;
  powerOn?(): Promise<void>;
  /** Destroys the controller with its local state, and rebuilds it as documented. */
  rebuildController(): Promise<void>;
  /** Uninstalls as documented, from the nodes too. */
  remove(): Promise<void>;
  /** After `remove`: installs the chart of the release in that folder (a checkout with dependencies). Either node may be primary. */
  installReleasedChart?(checkout: string, features: Features): Promise<void>;
  /** Upgrades that installation to the artifact, as documented. */
  upgradeChart?(): Promise<void>;
  /** Like `install`, with the package of the release in that folder. */
  installReleasedPackage?(checkout: string): Promise<void>;
  /** Replaces that package with the artifact, on the only machine or the named one. The nodes keep their scripts until `updateNodes`. */
  upgradePackage?(machine?: string): Promise<void>;
  /** The controller's log. */
  log(): Promise<string>;
  /** Stops what the target has started outside the lab's hosts. */
  close?(): Promise<void>;
}

export interface TargetKind {
  /** With 3, ct102 is booted for the controller. */
  readonly hosts: 2 | 3;
  /** The lab is up. With `--keep`, it may hold the installation of an earlier run. */
  open(lab: Lab, services: Services): Promise<Target>;
}
