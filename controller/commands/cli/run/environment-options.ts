import { existsSync, readFileSync } from 'node:fs';
import { type Command, InvalidArgumentError, type Option, type OptionValues } from 'commander';
import { closest, distance } from 'fastest-levenshtein';
import { readablePath } from '../../../adapters/secrets/secret-path.ts';
import { terminalText } from '../../../ports/terminal-text.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { checkPortOptions } from '../../daemon/open-ports.ts';
import { checkGitOptions } from '../../git/git-options.ts';
import { variableOf } from '../option-variable.ts';

/** Configuration mistakes by variable name: what is wrong, and what the controller does about it. */
type Mistakes = Map<string, string>;

/** Valid variables that are not options of `run`. They are read where they are used. */
const otherVariables = ['file', 'state-dir', 'database-from', 'restore-address'].map(variableOf);
/** Variables meant for programs. They must not be reported as misspellings of UNDERSTUDY_GIT. */
const unitVariables = ['gate', 'unit'].map(variableOf);

/** Options that work together. If one is invalid, all are dropped, so that no feature runs without its protection. */
const features = [
  { prefix: 'http', check: checkPortOptions, without: 'The web UI and the metrics are off.' },
  { prefix: 'sentinel', check: checkPortOptions, without: 'The Sentinel port is closed.' },
  {
    prefix: 'git',
    check: checkGitOptions,
    without: 'No commit is fetched; the stored groups stay in force.',
  },
];

/**
 * Fills the options that the command line omits from the environment. An empty variable counts as unset.
 * Mistakes are returned, since exiting would leave a restart loop without failover. In Kubernetes it throws
 * UnderstudyError: the old pods keep running there, and a default could select other groups.
 */
export function applyEnvironment(command: Command): Mistakes {
  const mistakes: Mistakes = skippedLines(readOptionsFile(), process.env);
  const options = command.options.filter(({ required }) => required);
  const names = [...options.map((option) => variableOf(option.name())), ...otherVariables];
  for (const name of Object.keys(process.env)) {
    const closestName = closest(name.toUpperCase(), names);
    if (name === closestName) removeComment(name, mistakes);
    else if (names.includes(`${name}_FROM`))
      mistakes.set(
        name,
        `${name} is not an option. Put its value into a file, and name that with ${name}_FROM.`,
      );
    else if (distance(name.toUpperCase(), closestName) <= 2 && !unitVariables.includes(name))
      mistakes.set(name, `${name} is not an option. Did you mean ${closestName}?`);
  }
  for (const option of options) applyVariable(command, option, mistakes);
  if (command.opts().kubernetes !== true)
    for (const feature of features) dropIfInvalid(command, feature, mistakes);
  for (const [name, text] of mistakes)
    mistakes.set(name, `${text} The service reads its options from /etc/default/understudy.`);
  return mistakes;
}

/** Reads /etc/default/understudy, or returns ''. The mirror variable marks our current unit, which loads that file. */
function readOptionsFile(): string {
  try {
    const isService = /\/understudy\.service$/m.test(readFileSync('/proc/self/cgroup', 'utf8'));
    const hasCurrentUnit = process.env.UNDERSTUDY_SECRETS_MIRROR !== undefined;
    return isService && hasCurrentUnit ? readFileSync('/etc/default/understudy', 'utf8') : '';
  } catch {
    return '';
  }
}

/** Reports each line of the options file that sets a variable which systemd has not passed on to this process. */
export function skippedLines(text: string, environment: NodeJS.ProcessEnv): Mistakes {
  const mistakes: Mistakes = new Map();
  for (const [at, line] of text.split('\n').entries()) {
    const name = /^[^#;=]*?(UNDERSTUDY_\w+)/.exec(line)?.[1];
    if (name === undefined || name in environment) continue;
    const rule = 'Write NAME=value without "export", and save the file as UTF-8 without a byte order mark.';
    mistakes.set(name, `systemd has skipped ${name} in line ${at + 1}, so the default applies. ${rule}`);
  }
  return mistakes;
}

/**
 * Strips a trailing comment from the variable. systemd keeps it, and after a quoted value drops the space before the #.
 */
function removeComment(name: string, mistakes: Mistakes): void {
  const text = process.env[name] ?? '';
  const value = text.replace(/(\s+#(?!\d)|#\s).*/, '');
  // Two controllers whose names differ only in the comment must not become one.
  if (value === text || name === variableOf('identity') || existsSync(readablePath(text))) return;
  // Without its value, an option such as a password file would be switched off.
  if (value === '' && /_(FROM|BRANCH|PATH|NAMESPACE|SELECTOR)$/.test(name)) return;
  process.env[name] = value;
  mistakes.set(
    name,
    `${name} ends in a comment, which systemd takes for a part of the value. It is read without that. Put the comment on a line of its own.`,
  );
}

function applyVariable(command: Command, option: Option, mistakes: Mistakes): void {
  const [key, name] = [option.attributeName(), variableOf(option.name())];
  const text = process.env[name];
  if (!text || command.getOptionValueSource(key) === 'cli') return;
  try {
    const value = option.parseArg?.(option.argChoices ? text.toLowerCase() : text, option.defaultValue);
    command.setOptionValueWithSource(key, value ?? text, 'env');
  } catch (cause) {
    if (!(cause instanceof InvalidArgumentError)) throw cause;
    const message = `${name}=${terminalText(text)} is invalid: ${cause.message}`;
    if (command.opts().kubernetes === true) throw new UnderstudyError('BadUsage', message, { cause });
    const effect = features.find(({ prefix }) => prefix === key)?.without ?? 'The default applies.';
    mistakes.set(name, `${message} ${effect}`);
    command.setOptionValueWithSource(key, option.defaultValue, 'env');
  }
}

function dropIfInvalid(
  command: Command,
  { prefix, check, without }: (typeof features)[number],
  mistakes: Mistakes,
): void {
  const keys = Object.keys(command.opts()).filter((key) => key.startsWith(prefix));
  if (!keys.some((key) => command.getOptionValueSource(key) === 'env')) return;
  const values: OptionValues = Object.fromEntries(keys.map((key) => [key, command.getOptionValue(key)]));
  try {
    check(values);
  } catch (cause) {
    if (!(cause instanceof UnderstudyError)) throw cause;
    for (const key of keys) command.setOptionValue(key, undefined);
    const name = variableOf(prefix);
    const message = cause.message.replace(/--([a-z-]+)/g, (_flag, option: string) => variableOf(option));
    if (values[prefix] !== undefined || !mistakes.has(name)) mistakes.set(name, `${message} ${without}`);
  }
}
