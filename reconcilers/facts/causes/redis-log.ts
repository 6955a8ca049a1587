import type { FailoverGroupSpec } from '../../../crd/failover-group.ts';
import { redisUnitOf } from '../../../crd/spec/node-spec.ts';
import type { Advice } from '../../reasons.ts';
import { runOn, say } from '../advice.ts';
import type { NodeFacts } from '../group-facts.ts';
import { unitLog } from '../programs/unit-failures.ts';
import { worded } from '../wording.ts';

export const logSettings: readonly string[] = ['logfile', 'dir'];

/** Returns the path of the node's Redis log file, if there is one. While Redis is down, the path comes from status. */
export function redisLogFile({ data, recorded }: NodeFacts): string | undefined {
  const { logfile, dir } = data?.config ?? {};
  if (logfile === undefined) return recorded?.logFile;
  if (logfile === '' || logfile.startsWith('/dev/')) return undefined;
  return logfile.startsWith('/') ? logfile : `${dir}/${logfile}`;
}

/** Advice on where to find the Redis log. It supplies the step of a message. */
export function redisLog(spec: Pick<FailoverGroupSpec, 'redis' | 'nodes'>, node: NodeFacts): Advice {
  const file = redisLogFile(node);
  const output =
    node.host.state === 'none'
      ? say`Read the output of its unit or container.`
      : unitLog(node, redisUnitOf(spec, node.name));
  if (file === undefined)
    return worded({ why: 'If redis.conf names a logfile, the cause is there.', step: output });
  const step = say`To read its log, run on ${node.name}: ${runOn(node.name, 'tail', '-n', '50', file)}`;
  return worded({ step, more: say`Its unit may say more. ${output}` });
}
