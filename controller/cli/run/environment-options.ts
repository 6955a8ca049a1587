import { type Command, InvalidArgumentError, type Option } from 'commander';
import { UnderstudyError } from '../../ports/understudy-error.ts';
import type { Terminal } from '../terminal.ts';

const help = `
A variable can set each option that takes a value, such as UNDERSTUDY_HTTP for --http.
The service reads them from /etc/default/understudy.`;

const variableOf = (option: Option): string =>
  `UNDERSTUDY_${option.name().toUpperCase().replaceAll('-', '_')}`;

/** Fills the options that the command line omits from the environment. An empty variable counts as unset. */
export function bindEnvironment(command: Command, terminal: Terminal): void {
  command.addHelpText('after', help).hook('preAction', async () => {
    const options = command.options.filter(({ required }) => required);
    for (const option of options) {
      const [key, text] = [option.attributeName(), process.env[variableOf(option)]];
      if (text && command.getOptionValueSource(key) !== 'cli')
        command.setOptionValueWithSource(key, parsed(option, text), 'env');
    }
    const { closest, distance } = await import('fastest-levenshtein');
    const names = options.map(variableOf);
    for (const name of Object.keys(process.env).filter((key) => !names.includes(key))) {
      const meant = closest(name, names);
      if (distance(name, meant) <= 2) terminal.err(`${name} is not an option. Did you mean ${meant}?\n`);
    }
  });
}

function parsed(option: Option, text: string): unknown {
  try {
    if (option.parseArg !== undefined) return option.parseArg(text, option.defaultValue);
    return option.variadic ? text.split(/\s+/) : text;
  } catch (cause) {
    if (!(cause instanceof InvalidArgumentError)) throw cause;
    const message = `${variableOf(option)}=${text} is invalid: ${cause.message} The service reads it from /etc/default/understudy.`;
    throw new UnderstudyError('BadUsage', message, { cause });
  }
}
