import { storeCommand } from '../../../reconcilers/facts/operator-command.ts';
import { type Comparison, compareKeys, type KeyNames } from '../../backup/keys/compare-keys.ts';
import { terminalText } from '../../ports/terminal-text.ts';
import { ExitCode } from '../exit-code.ts';
import type { Terminal } from '../terminal.ts';
import { besideCopy, type CopyOptions } from './beside-copy.ts';

/** So many names are printed; --json has them all. */
const shown = 50;

/** Says which keys a copy has that the primary lacks, or has otherwise. Changes nothing. */
export async function diffCommand(terminal: Terminal, options: CopyOptions): Promise<ExitCode> {
  const { keys = '*', json = false } = options;
  const { id, name, result, ...target } = await besideCopy(terminal, options, (selection, primary) =>
    compareKeys(selection, primary, json ? Number.POSITIVE_INFINITY : shown),
  );
  if (json) return printJson(terminal, id, result);
  const { compared, expired, missing, otherValue, otherExpiry } = result;
  const differences = [
    ...listed(`${name} lacks`, missing),
    ...listed(`${name} has another value of`, otherValue),
    ...listed(`${name} has another TTL for`, otherExpiry),
  ];
  const lines = [
    ...differences,
    ...(expired === 0 ? [] : [`${expired} keys of ${id} have expired.`]),
    differences.length > 0
      ? `To copy keys back, run: ${storeCommand(target, options.to, 'restore', id, '--keys', 'PATTERN')}`
      : compared === 0
        ? `${id} has no such keys (${keys}), so nothing was compared.`
        : `${name} has ${compared === 1 ? 'that key' : `these ${compared} keys`} of ${id}, with the same value.`,
  ];
  terminal.out(`${lines.join('\n')}\n`, differences.length > 0);
  return ExitCode.done;
}

function listed(what: string, names: KeyNames): string[] {
  if (names.count === 0) return [];
  const more = names.count > shown ? [`  … and ${names.count - shown} more`] : [];
  return [
    `${what} ${names.count} keys:`,
    ...[...names.pages()].flat().map((name) => `  ${terminalText(name)}`),
    ...more,
  ];
}

/** Prints the same JSON as printOutcome, page by page: the lists may be too long to hold in memory. */
async function printJson(terminal: Terminal, id: string, comparison: Comparison): Promise<ExitCode> {
  const { compared, expired, missing, otherValue, otherExpiry } = comparison;
  const lists = { missing: [missing], other: [otherValue, otherExpiry], otherExpiry: [otherExpiry] };
  terminal.out(`{"ok":true,"exitCode":${ExitCode.done}`);
  for (const [field, value] of Object.entries({ outcome: 'done', id, compared, expired, ...lists })) {
    terminal.out(`,"${field}":`);
    if (typeof value === 'object') await printList(terminal, value);
    else terminal.out(json(value));
  }
  terminal.out('}\n');
  return ExitCode.done;
}

const json = (value: unknown): string => terminalText(JSON.stringify(value));

async function printList(terminal: Terminal, lists: readonly KeyNames[]): Promise<void> {
  let separator = '';
  terminal.out('[');
  for (const list of lists)
    for (const page of list.pages()) {
      terminal.out(separator + json(page).slice(1, -1), true);
      separator = ',';
      await terminal.drain();
    }
  terminal.out(']');
}
