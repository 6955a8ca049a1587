import assert from 'node:assert/strict';
import { test } from 'node:test';
import { moveEvents } from '../../../../controller/serve/sentinel/groups.ts';
import { routesOf } from '../../../../reconcilers/routing/routes.ts';
import { simSpec } from '../../../support/world/sim-group.ts';

const routes = routesOf({ spec: simSpec(['a', 'b']), status: { currentPrimary: 'b' } });
const group = { ...routes, key: 'market/quantshift', name: 'quantshift', aliases: [] };

test('+slave comes later than +switch-master: node-redis would begin again on its way', () => {
  const [switched, replica] = moveEvents({ group, from: 'a', to: 'b' });
  assert.deepEqual(switched, { channel: '+switch-master', text: 'quantshift a 6379 b 6379', afterMs: 0 });
  assert.equal(replica?.text, 'slave a:6379 a 6379 @ quantshift b 6379');
  assert.ok((replica?.afterMs ?? 0) > 0);
});
