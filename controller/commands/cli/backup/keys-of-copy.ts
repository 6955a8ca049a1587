import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import type { Status } from '../../../../crd/status.ts';
import { operatorCommand } from '../../../../reconcilers/facts/operator-command.ts';
import { actingPrimaries, answeringNodes, rivalsText } from '../../../adapters/backup/acting-primary.ts';
import { findCopy } from '../../../adapters/backup/find-copy.ts';
import type { KeySelection } from '../../../adapters/backup/keys/key-source.ts';
import { LivePrimary } from '../../../adapters/backup/keys/live-primary.ts';
import type { GroupAccess } from '../../../ports/group-access.ts';
import type { GroupNode } from '../../../ports/group-nodes.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { usingNodes } from '../../operations/connect-nodes.ts';
import { LiveProgress } from '../live-progress.ts';
import type { OutputOptions } from '../outcome.ts';
import type { Terminal } from '../terminal.ts';

export interface CopyOptions extends OutputOptions {
  /** A local backup directory. */
  readonly to?: string | undefined;
  readonly id: string;
  /** A key pattern, in the syntax of KEYS and SCAN. */
  readonly keys?: string | undefined;
  /** Absent: the controller's own user. */
  readonly redisUser?: string | undefined;
}

/** Opens a backup or preserved snapshot (the copy) and the primary, and runs `work` on both. Throws UnderstudyError. */
export function usingKeysOfCopy<T>(
  terminal: Terminal,
  access: GroupAccess,
  options: CopyOptions,
  work: (selection: KeySelection, primary: LivePrimary) => Promise<T>,
): Promise<{ readonly id: string; readonly name: string; readonly result: T }> {
  return usingNodes(access, async (nodes) => {
    const { group, secrets, commandOptions } = access;
    const { status } = await access.record();
    const primary = primaryOf(await primaryNode(access, nodes, status), options.redisUser);
    const progress = new LiveProgress(terminal);
    const stopGrowth = growYoungGeneration();
    try {
      await primary.connect().catch(({ message }: Error) => {
        const inCluster = access.isRemote
          ? ' If only pods can reach Redis, put this in front of the command: kubectl -n understudy-system exec deployment/understudy-controller --\n'
          : ' ';
        throw new UnderstudyError(
          'BadUsage',
          `${message} Nothing was changed.${inCluster}To check the group, run: ${operatorCommand(access, 'status')}`,
        );
      });
      const source = { group, secrets, commandOptions, nodes, to: options.to };
      const copy = await findCopy(source, status, options.id);
      const result = await work({ copy, pattern: options.keys ?? '*', progress }, primary);
      return { id: copy.id, name: primary.name, result };
    } finally {
      stopGrowth();
      progress.end();
      primary.close();
    }
  });
}

/** Returns the acting primary. If none answers, returns the recorded one, whose connection then shows why. */
async function primaryNode(
  access: GroupAccess,
  nodes: readonly GroupNode[],
  status: Status,
): Promise<GroupNode | undefined> {
  const primaries = actingPrimaries(await answeringNodes(nodes), status);
  if (primaries.length > 1)
    throw new UnderstudyError(
      'BadUsage',
      `${rivalsText(primaries)} Nothing was changed. To check the group, run: ${operatorCommand(access, 'status')}`,
    );
  return primaries[0]?.node ?? nodes.find(({ name }) => name === status.currentPrimary);
}

function primaryOf(node: GroupNode | undefined, username: string | undefined): LivePrimary {
  if (node === undefined) throw new UnderstudyError('NotSupported', 'No primary is known.');
  if (username === undefined) return new LivePrimary(node);
  const password = process.env.REDISCLI_AUTH;
  if (password === undefined)
    throw new UnderstudyError('BadUsage', `Put the password of ${username} into $REDISCLI_AUTH first.`);
  return new LivePrimary(node, { username, password });
}

/** The target size of V8's young generation: both semi-spaces together. */
const wantedBytes = 16 * 1_048_576;
const checkMs = 20;

/**
 * Lets V8's young generation grow until the returned function is called. main.ts keeps it so small that every
 * batch of keys outlives it, which doubles the CPU time. Its maximum cannot be set after start-up, so growth
 * is switched off at that size.
 */
function growYoungGeneration(): () => void {
  let factor = 1;
  const setFactor = (wanted: number): void => {
    if (wanted !== factor) setFlagsFromString(`--semi-space-growth-factor=${wanted}`);
    factor = wanted;
  };
  const timer = setInterval(() => {
    const young = getHeapSpaceStatistics().find((space) => space.space_name === 'new_space');
    setFactor(young !== undefined && young.space_size < wantedBytes ? 2 : 1);
  }, checkMs);
  return () => {
    clearInterval(timer);
    setFactor(1);
  };
}
