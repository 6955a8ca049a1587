import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { GroupHealth } from '../../../../controller/serve/render/conditions.ts';
import { headlines } from '../../../../controller/serve/render/headline.ts';
import { ago, groupOf, now } from '../../../reconcilers/group-of.ts';

test('a past event is not shown as what a switchover waits for', () => {
  const headline = (more: object) => {
    const account = {
      transition: {
        kind: 'Switchover',
        from: 'ct100',
        to: 'ct101',
        startTime: ago(12),
      } as GroupHealth['transition'],
      findings: [
        {
          reason: 'ManualChangeUndone',
          severity: 'warning',
          subject: 'ct100',
          message: 'A warning.',
          ...more,
        },
      ],
      unrecorded: [],
    } as GroupHealth;
    return headlines(account, groupOf({}).spec, now)[0]?.text.message ?? '';
  };
  assert.match(headline({}), /ago\. A warning\.$/);
  assert.match(headline({ until: ago(-60) }), /ago\.$/);
});
