import { conditionOf } from '../../../../reconcilers/facts/condition-of.ts';
import { operatorCommand } from '../../../../reconcilers/facts/operator-command.ts';
import type { GroupChoice } from '../../../ports/group-access.ts';
import { isReady, recordedHealth } from '../../../serve/render/conditions.ts';
import { table } from '../../../serve/render/status-text.ts';
import { listAllNamespaces } from '../../access/open-group.ts';
import { ExitCode } from '../exit-code.ts';
import type { OutputOptions } from '../outcome.ts';
import type { Terminal } from '../terminal.ts';
import { lastRecord } from './status-command.ts';

const columns = ['namespace', 'group', 'primary', 'ready', 'failoverready', 'reason'];

/**
 * Runs `status --all-namespaces`: prints a line per group, from its recorded status. Exit code 0 when all are ready.
 */
export async function statusOfAll(
  terminal: Terminal,
  options: GroupChoice & OutputOptions,
): Promise<ExitCode> {
  const records = await Promise.all((await listAllNamespaces(options)).map(lastRecord));
  const groups = records.map((record) => {
    const [namespace = '', group = ''] = record.location.split('/');
    const health = recordedHealth(record, Date.now());
    const [ready, failover] = [conditionOf(health, 'Ready'), conditionOf(health, 'FailoverReady')];
    return {
      namespace,
      group,
      currentPrimary: record.status.currentPrimary,
      ready: isReady(health),
      failoverReady: failover?.status === 'True',
      reason: (ready?.status === 'True' && failover?.status !== 'True' ? failover : ready)?.reason,
      controllerRunning: record.controllerRunning,
      findings: health.findings,
    };
  });
  const rows = groups.map(({ namespace, group, currentPrimary = '–', ready, failoverReady, reason = '–' }) =>
    [namespace, group, currentPrimary, ready, failoverReady, reason].map((value) => ({
      text: String(value),
    })),
  );
  const unready = records[groups.findIndex(({ ready }) => !ready)];
  const hint = unready === undefined ? [] : ['', `For details, run: ${operatorCommand(unready, 'status')}`];
  const text = [...table(columns, rows, terminal.paint), ...hint].join('\n');
  terminal.out(
    `${options.json === true ? JSON.stringify({ ready: unready === undefined, groups }) : text}\n`,
  );
  return unready === undefined ? ExitCode.done : ExitCode.failed;
}
