import type { Status } from '../../../../crd/status.ts';
import type { GroupFacts, NodeFacts } from '../../../../reconcilers/facts/group-facts.ts';
import { restoredSettings } from '../../../../reconcilers/plan/settings/apply-imposed.ts';
import { earlierSettingsOn, withEarlier } from '../../../../reconcilers/plan/settings/earlier-settings.ts';
import { probeForRelease, restoreSettings } from '../../../loop/pass/release-nodes.ts';
import { removeAllWatchdogs } from '../../../loop/pass/retire.ts';
import type { GroupChoice } from '../../../ports/group-access.ts';
import { usingGroup } from '../../access/open-group.ts';
import { usingNodes } from '../../operations/connect-nodes.ts';
import type { SetupRecord } from './setup-record.ts';

type Settings = Record<string, string>;
type SettingsByNode = SetupRecord['settings'];

interface Restored {
  /** The original values that the uninstaller sets again, and corrects in redis.conf. */
  readonly originals: SettingsByNode;
  /** One for each thing that could not be restored. */
  readonly warnings: string[];
}

/**
 * Undoes the stopped controller's CONFIG SETs, for teardown. A setting's original value is the one that it had before
 * the controller changed it. Status records these values, and `atSetup` has those that setup recorded.
 */
export function restoreRedis(choice: GroupChoice, atSetup: SettingsByNode): Promise<Restored> {
  return usingGroup(choice, async (access) => {
    const record = await access.record();
    const status = withOriginalsFromSetup(record.status, atSetup);
    return usingNodes(access, async (connected) => {
      const nodes = new Map(connected.map((node) => [node.name, node]));
      const group = await probeForRelease({ group: access.group, nodes, status }, Date.now());
      const originals = originalsForUninstaller(group, status, atSetup);
      // An idle primary's lease rests on our frequent pings, and would expire before the uninstaller has its turn.
      await removeAllWatchdogs(connected, status.epoch ?? 0);
      const warnings = await restoreSettings(group, nodes, 'released');
      return { originals, warnings };
    });
  });
}

/** Fills in the original values that status lacks. Where both have a value, that of status wins. */
function withOriginalsFromSetup(recorded: Status, atSetup: SettingsByNode): Status {
  let status = recorded;
  for (const [node, fromSetup] of Object.entries(atSetup)) {
    const fromStatus = earlierSettingsOn(status, node);
    status = withEarlier(status, node, { ...fromSetup, ...fromStatus });
  }
  return status;
}

/** A node that has left the group is not probed, so it keeps the values that setup recorded. */
function originalsForUninstaller(group: GroupFacts, status: Status, atSetup: SettingsByNode): SettingsByNode {
  const byNode = { ...atSetup };
  for (const node of group.nodes) {
    const originals = earlierSettingsOn(status, node.name) ?? {};
    byNode[node.name] = withoutUserChanges(originals, settingsAfterRestore(group, node));
  }
  return byNode;
}

/** The settings that the node's Redis will have once ours are undone. */
function settingsAfterRestore(group: GroupFacts, node: NodeFacts): Partial<Settings> {
  return { ...node.data?.config, ...restoredSettings(group, node, 'released') };
}

/**
 * Leaves out each setting that keeps another value than its original after the restore. The user may have changed it
 * since, and the uninstaller must not undo that.
 */
function withoutUserChanges(originals: Settings, afterRestore: Partial<Settings>): Settings {
  const unchanged = Object.entries(originals).filter(([name, original]) => {
    const value = afterRestore[name];
    return value === undefined || value === original;
  });
  return Object.fromEntries(unchanged);
}
