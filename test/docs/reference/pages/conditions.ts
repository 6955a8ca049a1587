import { type Section, sectionsOf } from '../../../../deploy/release/reasons/catalogue.ts';
import { grounds, repairedText } from '../../../../deploy/release/reasons/repaired.ts';
import type { ConditionType } from '../../../../reconcilers/reasons.ts';
import { assertComplete } from '../complete.ts';
import { literalReasonsOf } from '../extract/literal-reasons.ts';
import { code, page, table } from '../markdown.ts';

const conditions: Readonly<Record<ConditionType, string>> = {
  Ready:
    'The primary works, the replicas are in sync, the programs run, and no change is in progress or blocked. It does not include `FailoverReady`: alert on both.',
  PrimaryAvailable:
    'The primary responds and can write to its disk. Unknown while no primary is known, or only its replicas can reach it.',
  PrimaryAsRequested:
    'The node in `spec.primary` is the primary. After a failover it stays False until a failback or an edit.',
  ReplicaInSync: 'Every replica is connected and in sync.',
  UnitsPlaced: 'Every program that is not held runs on the primary and nowhere else.',
  ProgramsAlive: 'Every heartbeat is fresh. Present if a unit has a `heartbeat`.',
  FailoverReady: 'A failover would succeed now. Otherwise the reason names the first obstacle.',
  ResyncGuarded: 'Replicas resync only from a primary that the controller has checked.',
  SettingsAlike: 'The nodes agree in the settings and users that matter after a failover.',
  DrillsPass: 'The last drill did not fail, and none is overdue. Present with `spec.drill`.',
  BackupsGood: 'The last backup did not fail, and none is overdue. Present with `spec.backup.schedule`.',
  NotificationsDelivered: 'Every sink accepts its notifications. Present with `spec.notify`.',
  Paused:
    '`spec.paused` is set, or `understudy pause` is in force. This is the only condition that is normally False.',
};

export function conditionsPage(root: string): string {
  const sections = sectionsOf(root);
  const entries = sections.flatMap(({ reasons }) => Object.entries(reasons));
  assertComplete(
    'reconcilers/reasons',
    [
      ...entries.filter(([, { literal }]) => literal === undefined).map(([name]) => name),
      ...literalReasonsOf(root),
    ],
    entries.map(([name]) => name),
  );
  return page(
    'Conditions and reasons',
    'A condition is True, False or Unknown, with a reason and a message. `understudy status --verbose` names those that are not met. `status` shows the findings behind them, whose message usually has the exact command for your group. Events, logs and `--json` use the same reasons. To start from a symptom, see [Troubleshooting](../troubleshooting.md).',
    'An advised command ends the finding and loses no write, unless its row says "Your judgement". Then it only helps you find the cause, or it depends on something that only you know. The message says what it gives up.',
    'Without the service, run `understudy node install --node NODE` where a row advises `understudy setup` for a node.',
    '## Conditions',
    table(
      ['Condition', 'True when'],
      Object.entries(conditions).map(([type, meaning]) => [code(type), meaning]),
    ),
    '## What the controller repairs',
    'The column "Repaired" says whether the controller [repairs](../repairs.md) the fault. A field of [`spec.repair`](spec.md#specrepair) in that column turns the repair off.',
    'Whatever the controller leaves to you has one of these grounds. Where a row names none, it is "out of reach".',
    table(
      ['Ground', 'Meaning'],
      Object.values(grounds).map(({ label, meaning }) => [label, meaning]),
    ),
    ...sections.flatMap(sectionBlocks),
  );
}

const inSetup = { fixes: '`setup` fixes this.', warns: '`setup` only warns.' };

const meaningOf = ({ meaning, inDoctor, sameFault, setup }: Section['reasons'][string]): string =>
  [
    meaning,
    inDoctor?.subject && `Its \`subject\` in \`doctor --json\` is ${code(inDoctor.subject)}.`,
    sameFault && `It is printed and acknowledged as ${code(sameFault)}.`,
    setup && inSetup[setup],
  ]
    .filter(Boolean)
    .join(' ');

type Entry = readonly [name: string, reason: Section['reasons'][string]];

const needsNothing = ([, { repaired, remedy }]: Entry): boolean =>
  repaired === 'notAFault' && (remedy === undefined || /^(None|Wait|Wait until it ends)\.$/.test(remedy));

function sectionBlocks({ title, intro = '', reasons }: Section): string[] {
  const entries = Object.entries(reasons);
  const notices = entries.filter(needsNothing).map(([name, entry]) => [code(name), meaningOf(entry)]);
  return [
    `## ${title}`,
    intro,
    ...remedyBlocks(entries.filter((entry) => !needsNothing(entry))),
    notices.length > 0 ? 'These are not faults, and need no action:' : '',
    table(['Reason', 'Meaning'], notices),
  ];
}

/** A statement that holds for a whole table is made once, above it. */
function remedyBlocks(entries: readonly Entry[]): string[] {
  if (entries.length === 0) return [];
  const [first, ...others] = new Set(entries.map(([, { repaired }]) => repairedText(repaired)));
  const isUniform = others.length === 0;
  return [
    isUniform ? `Repaired: ${first}` : '',
    table(
      ['Reason', 'Meaning', ...(isUniform ? [] : ['Repaired']), 'What to do'],
      entries.map(([name, entry]) => [
        code(name),
        meaningOf(entry),
        ...(isUniform ? [] : [repairedText(entry.repaired)]),
        `${entry.advice === 'judgement' ? 'Your judgement. ' : ''}${entry.remedy ?? 'Nothing.'}`,
      ]),
    ),
  ];
}
