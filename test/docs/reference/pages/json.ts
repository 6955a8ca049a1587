import { commandsOf } from '../extract/commands.ts';
import { anyCommand, jsonDocumentsOf, notAwaited } from '../extract/json-documents.ts';
import { code, page, table } from '../markdown.ts';

/** Fields whose names do not explain them, or whose parts are described elsewhere. A name counts for every command. */
const notes: Readonly<Record<string, string>> = {
  ailments: 'The findings of the running group.',
  heldBack: 'The actions that the controller postpones.',
  lead: 'The verdict on the primary.',
  lookAgainInMs: 'The delay until the next probe.',
  reason: 'One of the [reasons](conditions.md).',
  records: 'For a file with a mistake, the last status of each group.',
  status: '[The status](spec.md#status) of the group.',
};

/** With more kinds than this, the fields of a list's objects have too little in common to be listed. */
const manyKinds = 10;

interface Entry {
  /** The `outcome` that has this field, if it depends on that. */
  readonly outcome: string | undefined;
  readonly field: string;
  /** What follows the field's name. */
  readonly rest: string;
}

export async function jsonPage(root: string): Promise<string> {
  const commands = (await commandsOf(root)).slice(1).map(({ name }) => name.replace('understudy ', ''));
  const documents = jsonDocumentsOf(root, commands);
  const section = (title: string, command: string): string[] => {
    const entries = (documents.get(command) ?? []).flatMap(parseEntry);
    return entries.length === 0 ? [] : [`## ${title}`, ...describe(entries)];
  };
  return page(
    'JSON output',
    'With `--json`, the last line of stdout is one JSON document, and progress goes to stderr. A field may be absent. The column "Outcomes" names the values of `outcome` that a field comes with; it is empty if the field does not depend on that.',
    'A few names differ from the terms of this manual. `silent` means unreachable or timed out, and an `order` is a power-off command. In `status.notices`, `troubles` are the alerts, and `told` names the sinks that were notified.',
    ...section('Every command', anyCommand),
    ...section('An edit of the spec that is not awaited', notAwaited),
    ...commands.flatMap((command) => section(`understudy ${command}`, command)),
  );
}

function parseEntry(line: string): Entry[] {
  const [, outcome, field, rest = ''] = /^(?:\((\w+)\))?\.(\w+)(.*)$/.exec(line) ?? [];
  return field === undefined ? [] : [{ outcome, field, rest }];
}

const distinct = (values: readonly (string | undefined)[]): string[] =>
  [...new Set(values.filter((value) => value !== undefined))].sort();

const listed = (values: readonly string[]): string => values.map(code).join(', ');

function describe(entries: readonly Entry[]): string[] {
  const outcomes = distinct(entries.map(({ outcome }) => outcome));
  const fields = Map.groupBy(entries, ({ field }) => field);
  const rows = distinct([...fields.keys()])
    .filter((field) => field !== 'outcome')
    .map((field) => {
      const ofField = fields.get(field) ?? [];
      const own = distinct(ofField.map(({ outcome }) => outcome));
      const isAlways = own.length === outcomes.length || ofField.some(({ outcome }) => outcome === undefined);
      return [code(field), typeOf(ofField), isAlways ? '' : listed(own), notes[field] ?? contentOf(ofField)];
    });
  const others = fields.get('outcome')?.some(({ outcome }) => outcome === undefined) ? ', among others' : '';
  return [
    outcomes.length === 0 ? '' : `Values of \`outcome\`: ${listed(outcomes)}${others}.`,
    table(['Field', 'Type', 'Outcomes', 'Content'], rows),
  ];
}

const matches = (entries: readonly Entry[], pattern: RegExp): string[] =>
  distinct(entries.map(({ rest }) => pattern.exec(rest)?.[1]));

const typeOf = (entries: readonly Entry[]): string => matches(entries, /^: (\w+)$/).join(' or ') || 'object';

/** The values of a field, or else the kinds or the fields of its objects. */
function contentOf(entries: readonly Entry[]): string {
  const values = matches(entries, /^(?:\[\])? = (\w+)$/);
  if (values.length > 0) return `Values: ${listed(values)}.`;
  const kinds = matches(entries, /^(?:\[\])?\.kind = (\w+)$/);
  if (kinds.length > manyKinds) return `Objects whose \`kind\` is one of ${listed(kinds)}.`;
  const parts = matches(entries, /^(?:\[\])?(?:\(\w+\))?\.(\w+)/);
  return parts.length === 0 ? '' : `Fields: ${listed(parts)}.`;
}
