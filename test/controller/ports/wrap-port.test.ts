import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Intercept, wrapPort } from '../../../controller/ports/wrap-port.ts';
import { type Outcome, refused } from '../../../reconcilers/action.ts';

interface CounterPort {
  count(): number;
  add(amount: number): Promise<Outcome>;
  reset?(): Promise<void>;
}

class Counter implements CounterPort {
  #count = 0;

  count(): number {
    return this.#count;
  }

  async add(amount: number): Promise<Outcome> {
    this.#count += amount;
    return { kind: 'done' };
  }
}

function wrapped(intercept: Intercept): CounterPort {
  const port: CounterPort = new Counter();
  // @ts-expect-error `reset` cannot answer with a failure, so a wrapper must say what happens to it.
  wrapPort(port, { direct: ['count'], intercept, replaced: {} });
  return wrapPort(port, { direct: ['count'], intercept, replaced: { reset: async () => undefined } });
}

const refuse: Intercept = async (_send, method) => refused('NotAllowed', method);

test('an intercepted call reaches the port with its arguments', async () => {
  const port = wrapped((send) => send());
  assert.deepEqual(await port.add(2), { kind: 'done' });
  assert.equal(port.count(), 2);
});

test('a call that the wrapper fails is not sent, while a direct one is', async () => {
  const port = wrapped(refuse);
  assert.deepEqual(await port.add(2), refused('NotAllowed', 'add'));
  assert.equal(port.count(), 0);
});

test('a method that the port lacks stays absent, although the wrapper replaces it', () => {
  assert.equal(wrapped(refuse).reset, undefined);
});
