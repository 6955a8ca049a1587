import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from 'yaml';
import { formatProblem, problemsOf, validateFailoverGroup, warningsOf } from '../../crd/parse.ts';
import { nextOpenTime } from '../../crd/spec/window-spec.ts';
import { scheduleWarnings } from '../../reconcilers/report/schedule-findings.ts';
import { goodGroup } from './bad-groups.ts';

function withSections(sections: object) {
  const document = parse(goodGroup);
  return validateFailoverGroup({ ...document, spec: { ...document.spec, ...sections } });
}

const inZone = (timeZone: string) =>
  withSections({
    drill: { schedule: '0 6 * * *', timeZone },
    backup: { to: { directory: '/srv' }, timeZone },
    failback: { policy: 'Automatic', window: { from: '22:00', to: '06:00', timeZone } },
  });

for (const zone of ['BST', 'bst', 'IST', 'CST', 'AST', 'ART', 'EST', 'PST'])
  test(`${zone} is accepted, with a warning and a finding`, () => {
    const parsed = inZone(zone);
    assert.ok(parsed.ok);
    const fields = ['backup', 'drill', 'failback.window'].map((section) => `spec.${section}.timeZone`);
    assert.deepEqual(
      parsed.warnings?.map(({ path }) => path),
      fields,
    );
    assert.deepEqual(
      scheduleWarnings(parsed.group).map(({ subject }) => subject),
      fields,
    );
  });

test('a zone with one meaning is accepted', () => {
  for (const zone of ['UTC', 'utc', 'GMT', 'CET', 'JST', 'GB', 'EST5EDT', 'Europe/London'])
    assert.deepEqual([...problemsOf(inZone(zone)), ...warningsOf(inZone(zone))], [], zone);
});

for (const [timeZone, place, opens] of [
  ['PST', 'America/Los_Angeles', '2027-07-01T19:00Z'],
  ['BST', 'Europe/London', '2027-07-01T11:00Z'],
] as const)
  test(`a window in ${timeZone} follows the clocks of ${place}, as its warning says`, () => {
    const window = { from: '12:00', to: '13:00', timeZone };
    assert.equal(nextOpenTime(window, Date.parse('2027-07-01T00:00Z')), Date.parse(opens));
    assert.match(warningsOf(inZone(timeZone)).at(-1) ?? '', new RegExp(`window.*read as ${place}`));
  });

for (const [schedule, why] of [
  ['daily', /five fields, and it has 1$/],
  ['0 0 6 * * SAT', /five fields, and it has 6$/],
  ['61 * * * *', /its minute is "61", but takes 0 to 59/],
  ['0 6 * * Samstag', /its weekday is "Samstag"/],
  ['0 */0 * * *', /its hour is "\*\/0"/],
  ['06:30', /write "30 6 \* \* \*"/],
  ['CRON_TZ=UTC 0 6 * * *', /timeZone/],
  ['0 6 30 2 *', /no such day/],
] as const)
  test(`the schedule "${schedule}" is refused with its mistake and an example`, () => {
    const said = problemsOf(withSections({ drill: { schedule } }))
      .map(formatProblem)
      .join();
    assert.match(said, /such as "0 6 \* \* SAT"/);
    assert.match(said, why);
  });
