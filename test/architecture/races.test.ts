import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sourcesOf } from './source-files.ts';

/** These run for one command. All other code may run for months. */
const shortLived = /^controller\/commands\/(?:access|cli|demo|operations)\//;

/** Races in which every promise soon settles or is dropped, or which run once for each term or process. */
const reviewed: readonly string[] = [
  'adapters/hosts/ssh/ssh-fence.ts: [concluded, confirmedEarly]',
  'adapters/redis/direct-client.ts: clients.map',
  'adapters/redis/transport/connection.ts: [accepted, connected]',
  'adapters/redis/transport/connection.ts: [connected, plain]',
  'adapters/stores/kubernetes/kubernetes-store.ts: [refresh, delay',
  'adapters/time/deadline.ts: [promise, expired.promise]',
  'commands/daemon/database/leader-nodes.ts: [port.observe',
  'commands/daemon/kubernetes/replica.ts: [this.store.mirror',
  'commands/daemon/kubernetes/run-in-kubernetes.ts: [replica.mirror',
  'commands/daemon/run-term.ts: [controller.start',
  'loop/pass/observe.ts: [answer, grace]',
  'loop/pass/own-machine.ts: [found, delay',
  'loop/pass/retirement.ts: [Promise.allSettled',
  'loop/pass/slow-actions.ts: [this.#outcome, ended]',
  'loop/tasks/task-runner.ts: [aborted, perform',
  'serve/clients/listening.ts: [closed, delay',
];

test('a new race uses firstSettled, since Promise.race leaks into a promise that stays pending', () => {
  const races = sourcesOf('controller')
    .filter(({ path }) => !shortLived.test(path))
    .flatMap(({ path, code }) =>
      [...code.matchAll(/Promise\.(?:race|any)\(\s*([^()]*)/g)].map(
        ([, racers]) => `${path.slice('controller/'.length)}: ${racers}`,
      ),
    );
  assert.ok(races.length > 0);
  assert.deepEqual(
    races.filter((race) => !reviewed.includes(race)),
    [],
  );
});
