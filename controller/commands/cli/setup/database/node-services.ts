import { setTimeout as delay } from 'node:timers/promises';
import { serviceDatabaseFile } from '../../../../adapters/stores/file/options-for-file.ts';
import { Database } from '../../../../adapters/stores/postgres/database.ts';
import { readGroupRows } from '../../../../adapters/stores/postgres/group-rows.ts';
import { membersIn } from '../../../../adapters/stores/postgres/roster.ts';
import { rowOf } from '../../../../adapters/stores/postgres/stored-groups.ts';
import { ownVersion } from '../../../../ports/own-version.ts';
import { UnderstudyError } from '../../../../ports/understudy-error.ts';
import { usingTable } from '../../../access/database/database-view.ts';
import type { Change } from '../changes.ts';
import { optionsFile, service } from '../service.ts';
import { type Machine, readFiles, writeFiles } from './machines.ts';

const startSeconds = 60;
const peerRecoveryMs = 15_000;

const inspectScript = `systemctl show -p LoadState,ActiveState,UnitFileState ${service}
  echo "Version=$(understudy --version 2>/dev/null)"
  started=$(systemctl show -P ExecMainStartTimestamp ${service})
  [ -z "$started" ] || [ -z "$(find ${optionsFile} -newerct "$started" 2>/dev/null)" ] || echo outdated
  if grep -qsE 'kind: *FailoverGroup' /var/lib/understudy-controller/*.y*ml; then echo groups; fi`;

/** Throws UnderstudyError for an older controller: it may lead, and would not know the safeguards of what setup changes. */
function checkVersion({ name }: Machine, facts: readonly string[]): void {
  const [, version] = /^Version=(\d\S*)$/m.exec(facts.join('\n')) ?? [];
  const own = ownVersion();
  if (version === undefined || version.localeCompare(own, 'en', { numeric: true }) >= 0) return;
  throw new UnderstudyError(
    'BadUsage',
    `${name} has Understudy ${version}, whose controller may lead, and is older than this command. Nothing was changed. Install ${own} there, and then run this command again.`,
  );
}

/** Plans to start each node's service on the database. `moving`: the machine whose group file is imported first. */
export async function nodeServiceChanges(
  nodes: readonly Machine[],
  database: string,
  moving: Machine | undefined,
  reconfigured: readonly string[],
): Promise<Change[]> {
  const url = Buffer.from(`${await new Database(database, 0).readConnectionString()}\n`).toString('base64');
  const changes = nodes.map(async (node) => {
    const facts = (await node.run(inspectScript)).split('\n');
    if (!facts.includes('LoadState=loaded'))
      throw new UnderstudyError(
        'BadUsage',
        `${node.name} has no ${service}. Nothing was changed. Install the understudy package there.`,
      );
    checkVersion(node, facts);
    const current = (await readFiles(node, [serviceDatabaseFile])).get(serviceDatabaseFile);
    if (facts.includes('groups') && node !== moving && current === undefined)
      throw new UnderstudyError(
        'BadUsage',
        `The service on ${node.name} manages groups from files, which a database would replace. Nothing was changed. Run this command there.`,
      );
    const isStale =
      node === moving || reconfigured.includes(node.name) || current !== url || facts.includes('outdated');
    const isRunning = facts.includes('ActiveState=active');
    const save: Change = {
      on: node.name,
      summary: `Save the connection string as ${serviceDatabaseFile}`,
      apply: () => writeFiles(node, new Map([[serviceDatabaseFile, url]])),
    };
    const start: Change = {
      on: node.name,
      summary: `${isRunning ? 'Restart' : 'Start'} ${service}, and enable it at boot`,
      apply: () =>
        node.run(`systemctl daemon-reload; systemctl enable ${service}; systemctl restart ${service}`),
    };
    const isUpToDate = !isStale && isRunning && facts.includes('UnitFileState=enabled');
    return {
      isRepointed: current !== undefined && current !== url,
      steps: [...(current === url ? [] : [save]), ...(isUpToDate ? [] : [start])],
    };
  });
  const nodePlans = await Promise.all(changes);
  // Controllers with different databases would both lead.
  const stops = nodePlans.some(({ isRepointed }) => isRepointed) ? nodes.map(stopChange) : [];
  return [...stops, ...nodePlans.flatMap(({ steps }) => steps)];
}

export const stopChange = (node: Machine): Change => ({
  on: node.name,
  summary: `Stop ${service}`,
  apply: () =>
    node.run(`[ "$(systemctl show -P LoadState ${service})" != loaded ] || systemctl stop ${service}`),
});

/** Waits until every node's controller reports to this very database. Throws UnderstudyError. */
export function awaitControllers(database: string, group: string, nodes: readonly Machine[]): Promise<void> {
  return usingTable(database, async (table) => {
    const deadline = performance.now() + startSeconds * 1_000;
    for (let allPresentAt: number | undefined; ;) {
      const rows = await table.list();
      const recentRows = rows.filter(({ ageMs }) => ageMs < 5_000);
      const present = membersIn(recentRows, group).flatMap(({ node, hasLeft }) => (hasLeft ? [] : node));
      const missing = nodes.map(({ name }) => name).filter((name) => !present.includes(name));
      const findings = readGroupRows(rowOf(rows, group, 'spec'), rowOf(rows, group, 'status'))?.status
        .findings;
      if (missing.length === 0) allPresentAt ??= performance.now();
      // The leader needs a few seconds to notice that its peer is repaired.
      const isImpaired = findings?.some(({ reason }) => reason.startsWith('PeerController')) === true;
      if (allPresentAt !== undefined && (!isImpaired || performance.now() - allPresentAt > peerRecoveryMs))
        return;
      if (allPresentAt === undefined && performance.now() > deadline)
        throw new UnderstudyError(
          'Interrupted',
          `The controller on ${missing.join(', ')} has not reached the database after ${startSeconds} s. The connection string must work from every node. Check there: journalctl -u understudy -n 20`,
        );
      await delay(200);
    }
  });
}
