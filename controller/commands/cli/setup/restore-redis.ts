import { restoredSettings } from '../../../../reconcilers/plan/settings/apply-imposed.ts';
import { earlierSettingsOn, withEarlier } from '../../../../reconcilers/plan/settings/earlier-settings.ts';
import { probeForRelease, restoreSettings } from '../../../loop/pass/release-nodes.ts';
import type { GroupChoice } from '../../../ports/group-access.ts';
import { usingGroup } from '../../access/open-group.ts';
import { usingNodes } from '../../operations/connect-nodes.ts';
import type { SetupRecord } from './setup-record.ts';

type Settings = SetupRecord['settings'];

/**
 * Undoes the stopped controller's CONFIG SETs, for teardown. `atSetup` has the original values, in case status lacks
 * them. `left` has warnings about what was not restored. `resets` has the originals that the uninstaller sets again and
 * corrects in redis.conf. It omits a setting that keeps another value, such as one that the user has set since.
 */
export function restoreRedis(
  choice: GroupChoice,
  atSetup: Settings,
): Promise<{ resets: Settings; left: string[] }> {
  return usingGroup(choice, async (access) => {
    let { status } = await access.record();
    for (const [node, values] of Object.entries(atSetup))
      status = withEarlier(status, node, { ...values, ...earlierSettingsOn(status, node) });
    return usingNodes(access, async (connected) => {
      const nodes = new Map(connected.map((node) => [node.name, node]));
      const group = await probeForRelease({ group: access.group, nodes, status }, Date.now());
      const resets = group.nodes.map((node) => {
        const restoredConfig = { ...node.data?.config, ...restoredSettings(group, node, 'released') };
        const earlier = Object.entries(earlierSettingsOn(status, node.name) ?? {});
        return [
          node.name,
          Object.fromEntries(earlier.filter(([name, value]) => (restoredConfig[name] ?? value) === value)),
        ];
      });
      const left = await restoreSettings(group, nodes, 'released');
      return { resets: { ...atSetup, ...Object.fromEntries(resets) }, left };
    });
  });
}
