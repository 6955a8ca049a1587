import type { FailoverGroup } from '../../../../crd/failover-group.ts';
import { isTimer } from '../../../../crd/spec/unit-spec.ts';
import { commandLine, shellWord } from '../../../../reconcilers/facts/shell-word.ts';
import { asRoot } from './admin-logins.ts';
import type { Change } from './changes.ts';
import { isProgram, type NodeState, programsOf } from './node-changes.ts';
import type { SetupRecord } from './setup-record.ts';

/**
 * Prints `stop UNIT` or `disable UNIT` for each dropped unit that runs or is enabled. Skips aliases and timer
 * jobs of units in the spec, and units of other groups. A warm program that waits at its gate is left for the
 * installer to stop.
 */
const inspectScript = (group: FailoverGroup, recorded: readonly string[]): string => `set -f
  group=${shellWord(group.metadata.name)}
  with_jobs() { for unit; do systemctl show -P Id -- "$unit"; case $unit in *.timer) systemctl show -P Unit -- "$unit" ;; esac; done; }
  kept=$(with_jobs ${commandLine(programsOf(group))})
  guarded=$(grep -rlF --include=understudy.conf "=/run/understudy/$group/permits/" /etc/systemd/system | sed 's,\\.d/[^/]*$,,; s,.*/,,')
  for unit in $(with_jobs $guarded ${commandLine(recorded)} | sort -u | grep -vxF -- "$kept"); do
    ! grep -s /permits/ "/etc/systemd/system/$unit.d/understudy.conf" | grep -qvF "/understudy/$group/permits/" || continue
    [ "$(systemctl show -P UnitFileState -- "$unit")" != enabled ] || printf 'disable %s\\n' "$unit"
    [ ! -p "/run/understudy-gates/$group/$unit" ] || continue
    case $(systemctl show -P ActiveState -- "$unit") in inactive | failed) ;; *) printf 'stop %s\\n' "$unit" ;; esac
  done`;

const summaries = {
  disable: 'Disable the programs that have left the spec at boot',
  stop: 'Stop the programs that have left the spec, since nothing guards them any more',
};

/** Stops and disables programs that have left the spec. A renamed one would otherwise run beside its successor. */
export async function droppedProgramChanges(
  group: FailoverGroup,
  nodes: readonly NodeState[],
  record: SetupRecord | undefined,
): Promise<Change[]> {
  const script = inspectScript(group, record?.programs ?? []);
  const changes = nodes.map(async ({ name: on, login }) => {
    const lines = (await asRoot(login, script)).split('\n').map((line) => line.split(' '));
    return Object.entries(summaries).flatMap(([verb, summary]): Change[] => {
      const details = lines
        .flatMap(([first, unit = '']) => (first === verb && isProgram(unit) ? unit : []))
        // Timers come before their jobs, so that no run begins in between.
        .sort((one, other) => Number(isTimer(other)) - Number(isTimer(one)));
      const apply = () => asRoot(login, commandLine(['systemctl', verb, '--', ...details]));
      return details.length === 0 ? [] : [{ on, summary, details, isDisruptive: verb === 'stop', apply }];
    });
  });
  return (await Promise.all(changes)).flat();
}
