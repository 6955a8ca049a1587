import { forCount, plural } from '../../../../crd/plural.ts';
import { storeCommand } from '../../../../reconcilers/facts/operator-command.ts';
import { formatBytes } from '../../../../reconcilers/report/quantities.ts';
import { maxKeyBytes } from '../../../adapters/backup/keys/bounded-dump.ts';
import { compareKeys, type KeyNames } from '../../../adapters/backup/keys/compare-keys.ts';
import type { GroupAccess } from '../../../ports/group-access.ts';
import { terminalText } from '../../../ports/terminal-text.ts';
import { ExitCode } from '../exit-code.ts';
import type { Terminal } from '../terminal.ts';
import { type CopyOptions, usingKeysOfCopy } from './keys-of-copy.ts';

/** Maximum number of key names in a printed list; --json prints all. */
const maxShown = 50;

/** Lists the keys of a backup or preserved snapshot that are missing or different on the primary. Changes nothing. */
export async function diffCommand(
  terminal: Terminal,
  access: GroupAccess,
  options: CopyOptions,
): Promise<ExitCode> {
  const { keys = '*', json = false } = options;
  const { id, name, result } = await usingKeysOfCopy(
    terminal,
    access,
    options,
    async (selection, primary) => ({
      ...(await compareKeys(selection, primary, json ? Number.POSITIVE_INFINITY : maxShown)),
      canMeasure: primary.canMeasure,
    }),
  );
  const { compared, expired, missing, otherValue, otherExpiry, notCompared, canMeasure } = result;
  if (json) {
    const lists = {
      missing: paged(missing),
      other: paged(otherValue, otherExpiry),
      otherExpiry: paged(otherExpiry),
      notCompared: paged(notCompared),
    };
    return printPaged(terminal, {
      code: ExitCode.done,
      document: { outcome: 'done', id, compared, expired, ...lists },
    });
  }
  const differences = [
    ...keyLines(`${name} lacks`, missing),
    ...keyLines(`${name} has another value of`, otherValue),
    ...keyLines(`${name} has another TTL for`, otherExpiry),
  ];
  const lines = [
    ...differences,
    ...keyLines(`${name} has, but diff did not compare,`, notCompared),
    ...(notCompared.count === 0 ? [] : [whyNotCompared(name, canMeasure)]),
    ...(expired === 0
      ? []
      : [`${plural(expired, 'key')} of ${id} ${forCount(expired, 'has', 'have')} expired.`]),
  ];
  if (otherValue.count + otherExpiry.count > 0)
    lines.push(
      `It is not known which side is newer. A restore with --replace may undo later writes on ${name}.`,
    );
  if (missing.count > 0) {
    const restore = storeCommand(access, options.to, 'restore', id, '--keys', 'PATTERN');
    lines.push(`A missing key may have been deleted on purpose. To copy missing keys back, run: ${restore}`);
  }
  if (differences.length === 0 && (compared > 0 || notCompared.count === 0))
    lines.push(
      compared === 0
        ? `${id} has no such keys (${keys}), so nothing was compared.`
        : `${name} has ${notCompared.count > 0 ? plural(compared, 'other key') : forCount(compared, 'that key', `these ${plural(compared, 'key')}`)} of ${id}, with the same value.`,
    );
  terminal.out(`${lines.join('\n')}\n`, differences.length + notCompared.count > 0);
  return ExitCode.done;
}

const whyNotCompared = (primary: string, canMeasure: boolean): string =>
  canMeasure
    ? `Reading a key of more than ${formatBytes(maxKeyBytes)} would stall ${primary}.`
    : `Reading a large key would stall ${primary}, and this Redis user may not measure keys. Grant it +memory|usage, or pass another user, with its password in $REDISCLI_AUTH: --redis-user default`;

function keyLines(what: string, names: KeyNames): string[] {
  if (names.count === 0) return [];
  const more = names.count > maxShown ? [`  … and ${names.count - maxShown} more`] : [];
  return [
    `${what} ${plural(names.count, 'key')}:`,
    ...[...names.pages()].flat().map((name) => `  ${terminalText(name)}`),
    ...more,
  ];
}

/** A JSON list that is too long to hold in memory. */
interface PagedList {
  readonly parts: readonly KeyNames[];
}

const paged = (...parts: readonly KeyNames[]): PagedList => ({ parts });

/** Prints the same JSON as printOutcome, page by page. */
async function printPaged(
  terminal: Terminal,
  { code, document }: { code: ExitCode; document: Record<string, string | number | PagedList> },
): Promise<ExitCode> {
  terminal.out(`{"ok":${code === ExitCode.done},"exitCode":${code}`);
  for (const [field, value] of Object.entries(document)) {
    terminal.out(`,"${field}":`);
    if (typeof value === 'object') await printList(terminal, value);
    else terminal.out(json(value));
  }
  terminal.out('}\n');
  return code;
}

const json = (value: unknown): string => terminalText(JSON.stringify(value));

async function printList(terminal: Terminal, { parts }: PagedList): Promise<void> {
  let separator = '';
  terminal.out('[');
  for (const list of parts)
    for (const page of list.pages()) {
      terminal.out(separator + json(page).slice(1, -1), true);
      separator = ',';
      await terminal.drain();
    }
  terminal.out(']');
}
