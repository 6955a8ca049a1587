import type { Status } from '../../../../crd/status.ts';
import type { GroupFacts, NodeFacts } from '../../../../reconcilers/facts/group-facts.ts';
import { restoredSettings } from '../../../../reconcilers/plan/settings/apply-imposed.ts';
import { earlierSettingsOn, withEarlier } from '../../../../reconcilers/plan/settings/earlier-settings.ts';
import { probeForRelease, restoreSettings } from '../../../loop/pass/release-nodes.ts';
import type { GroupChoice } from '../../../ports/group-access.ts';
import { usingGroup } from '../../access/open-group.ts';
import { usingNodes } from '../../operations/connect-nodes.ts';
import type { SetupRecord } from './setup-record.ts';

type SettingsByNode = SetupRecord['settings'];

interface Restored {
  /** The original values that the uninstaller sets again, and corrects in redis.conf. */
  readonly originals: SettingsByNode;
  /** One for each thing that could not be restored. */
  readonly warnings: string[];
}

/** Undoes the stopped controller's CONFIG SETs, for teardown. `atSetup` has the original values that setup recorded. */
export function restoreRedis(choice: GroupChoice, atSetup: SettingsByNode): Promise<Restored> {
  return usingGroup(choice, async (access) => {
    const status = withSetupValues((await access.record()).status, atSetup);
    return usingNodes(access, async (connected) => {
      const nodes = new Map(connected.map((node) => [node.name, node]));
      const group = await probeForRelease({ group: access.group, nodes, status }, Date.now());
      const originals = { ...atSetup };
      for (const node of group.nodes) originals[node.name] = originalsToReset(group, node, status);
      const warnings = await restoreSettings(group, nodes, 'released');
      return { originals, warnings };
    });
  });
}

/** Fills in the original values that status lacks. Where both have a value, that of status wins. */
function withSetupValues(recorded: Status, atSetup: SettingsByNode): Status {
  let status = recorded;
  for (const [node, values] of Object.entries(atSetup))
    status = withEarlier(status, node, { ...values, ...earlierSettingsOn(status, node) });
  return status;
}

/**
 * Returns a node's original values, except for settings that keep another value after the restore. The user
 * may have changed such a setting since, and the uninstaller must not undo that.
 */
function originalsToReset(group: GroupFacts, node: NodeFacts, status: Status): Record<string, string> {
  const afterRestore = { ...node.data?.config, ...restoredSettings(group, node, 'released') };
  const originals = Object.entries(earlierSettingsOn(status, node.name) ?? {});
  return Object.fromEntries(
    originals.filter(([name, original]) => (afterRestore[name] ?? original) === original),
  );
}
