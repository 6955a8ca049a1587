import { sinkNames } from '../../../crd/spec/notify-spec.ts';
import type { TaskContext } from '../../ports/task.ts';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import type { Delivery } from './delivery.ts';
import { sinkSecrets } from './sink.ts';
import { sinkFor } from './sinks.ts';

const noSinks =
  'The group tells nobody anything: it has no spec.notify. docs/monitoring.md shows how to begin.';

export interface SinkTest {
  readonly name: string;
  readonly delivery: Delivery;
  readonly warning?: string | undefined;
}

/**
 * Runs `notify test`: sends a test message to every sink, or to the named one. Throws UnderstudyError if there is none.
 */
export async function testSinks(
  context: TaskContext,
  sinkName: string | undefined,
): Promise<readonly SinkTest[]> {
  const { group, status } = context;
  const [{ notify = [] }, { namespace }] = [group.spec, group.metadata];
  const names = sinkNames(notify);
  const chosen = [...notify.entries()].filter(([at]) => sinkName === undefined || sinkName === names[at]);
  if (names.length === 0) throw new UnderstudyError('BadUsage', noSinks);
  if (chosen.length === 0)
    throw new UnderstudyError('BadUsage', `spec.notify has no sink ${sinkName}, only ${names.join(', ')}.`);
  return Promise.all(
    chosen.map(async ([at, spec]): Promise<SinkTest> => {
      const secrets = sinkSecrets(context.secrets, { place: `spec.notify[${at}]`, namespace });
      const name = names[at] ?? '';
      const sink = sinkFor(spec, { name, secrets, clock: { now: () => performance.now() } });
      const delivery = await sink.test({ key: group.metadata.name, group, status });
      return { name, delivery, warning: await sink.warning?.() };
    }),
  );
}
