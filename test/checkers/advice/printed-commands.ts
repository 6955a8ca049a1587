/** Finds every command of another program that the product can print, by reading its source. */
import { globSync, readFileSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { type Node, parseSync, Visitor } from 'oxc-parser';
import type { Remedy } from '../../../crd/status/finding-status.ts';
import { sourcesOf } from '../../architecture/source-files.ts';

const root = join(import.meta.dirname, '../../..');

export interface PrintedCommand {
  readonly path: string;
  /** The program and what it is told to do, without options and operands, as in `systemctl start`. */
  readonly kind: string;
}

/** Programs whose first operand says what they do. */
const withVerb =
  /^(systemctl|kubectl|helm|docker|podman|git|apt|apt-get|dnf|timedatectl|loginctl|pcs|crm|pct|qm|npm)$/;
const withSubcommand = /^(ACL|CONFIG|CLIENT|SCRIPT|FAILOVER|MODULE|SENTINEL|FUNCTION)$/;

/** Reduces a command to its kind. `*` stands for a word that is computed. */
export function kindOf(line: string): string {
  const [program = '', ...rest] = line.replace(/^sudo /, '').split(/\s+/);
  if (/^[A-Z]+$/.test(program)) return kindOf(`redis-cli ${line}`);
  if (/^(redis|valkey)-cli$/.test(program)) {
    const [name, subcommand, setting] = rest.slice(
      rest.findIndex((word) => /^[A-Z]+$|^--\w+keys$|^\*$/.test(word)),
    );
    const words = [name, withSubcommand.test(name ?? '') && subcommand, subcommand === 'SET' && setting];
    return ['redis-cli', ...words.filter(Boolean)].join(' ');
  }
  if (program === 'ssh-keygen') return `${program} ${rest.find((word) => /^-(R|p|t|lf)$/.test(word))}`;
  if (program === 'openssl' && !line.includes('>')) return `${program} ${rest[0]}`;
  if (program === 'sh') return `sh ${rest.includes('take-over') ? 'take-over' : rest.join(' ')}`;
  if (!withVerb.test(program)) return program;
  const operands = rest.filter((word, at) => /^[a-z]/.test(word) && !/^-[ns]$/.test(rest[at - 1] ?? ''));
  const [verb = '*', next] = operands;
  // What these do depends on their object.
  const object = /\bunderstudy\b/.test(next ?? '')
    ? 'understudy'
    : /^(delete|rollout|exec)$/.test(verb) && next;
  return [program, verb, rest.includes('--now') && '--now', object].filter(Boolean).join(' ');
}

/** A pipeline into redis-cli has its commands after the script and its name. */
export const kindsOf = ({ args, andThen }: Remedy): string[] =>
  (/\| (redis|valkey)-cli/.test(args[2] ?? '')
    ? args.slice(4)
    : [args, andThen ?? []].map((words) => words.join(' '))
  )
    .filter(Boolean)
    .map(kindOf)
    .filter((kind, at, all) => all.indexOf(kind) === at);

/** Kinds that change nothing, and those that run Understudy itself, whose checks and tests cover them. */
const free = [
  /^(understudy|kubectl understudy|sh take-over|\S+\/understudy-node)$/,
  /^systemctl (start|stop|restart) understudy$/,
  /^(journalctl|tail|df|du|ss|ssh-keyscan|ssh-keygen -lf|openssl rand|kubectl exec (cat|understudy))$/,
  /^sh -c du [^;&]*\| sort -h \| tail -n 20$/,
  /^systemctl (status|cat|show)\b/,
  /^kubectl (get|describe|logs|rollout status)$/,
  /^redis-cli (--memkeys|--bigkeys|PING|INFO|ACL LIST|CLIENT LIST|CONFIG GET|MODULE LIST)$/,
];

export const changes = (kind: string): boolean => !free.some((pattern) => pattern.test(kind));

/** Names that are no English words, so that each is a command wherever it stands in a sentence. */
const programs =
  'systemctl|(?:redis|valkey)-cli|ch(?:mod|own|grp)|sysctl|timedatectl|loginctl|apt(?:-get)?|dnf|yum|dpkg|kubectl|docker|podman|helm|' +
  'rm|mv|ln|mkdir|pkill|killall|user(?:mod|add|del)|ssh-keygen|pcs|crm|iptables|nft|ufw|sed|tee|psql|redis-check-\\w+';
const rest = String.raw`[^\n;&)\`]*`;
const inProse = [
  // After a colon or a bracket, in backticks, or joined to another command.
  new RegExp(
    String.raw`(?:: |\(|\`|&& |; |\b(?:[Rr]un|with|use) '?)((?:sudo )?(?:${programs}) ${rest})`,
    'g',
  ),
  // Any program, where the sentence asks to run it.
  /(?<!could |Dry )\b[Rr]un(?: (?:there|here|on [^\s:]+|in [^:.]+))?: (?!the )((?:sudo )?[a-z/][\w./-]* [^\n;&)`]*)/g,
  // A Redis command.
  /(?:\b[Rr]un [`']?|'\{|` or `|: (?=CONFIG SET))([A-Z]{3,}(?: [A-Z]+)*(?: [a-z]+-[a-z-]+| master\w+)?)\b(?![_a-z])/g,
];

/** Tells a message from a script by its words and punctuation. */
const isSentence = (text: string): boolean => /(?:^|\s)[A-Za-z']{2,},? [A-Za-z]{2,}[,.:](?:\s|$)/.test(text);

const commandsIn = (text: string): string[] =>
  inProse.flatMap((pattern) =>
    [...text.matchAll(pattern)].map(([, line = '']) => line.replace(/[.,'"]+(\s|$)/g, ' ')),
  );

function textOf(node: Node | null | undefined): string {
  if (node?.type === 'Literal') return String(node.value);
  if (node?.type === 'TemplateLiteral') return node.quasis.map(({ value }) => value.cooked).join('*');
  return node?.type === 'ArrayExpression' ? node.elements.map(textOf).join(' ') : '*';
}

const wordsOf = (nodes: readonly Node[]): string => nodes.map(textOf).join(' ');

/** The functions that build a command, and the commands of a call. */
const builders: Readonly<Record<string, (args: readonly Node[]) => string[]>> = {
  runOn: (args) => [wordsOf(args.slice(1))],
  commandLine: ([words]) => (/^[a-z]/.test(textOf(words)) ? [textOf(words)] : []),
  kubectl: (args) => [`kubectl ${wordsOf(args)}`],
  redisCommand: ([, , words]) => [`redis-cli ${textOf(words)}`],
  redisCommands: ([, , lines]) =>
    (lines?.type === 'ArrayExpression' ? lines.elements : [lines]).map((line) => `redis-cli ${textOf(line)}`),
  settingCommand: ([, , name]) => [`redis-cli CONFIG SET ${textOf(name)}`],
  grantCommand: () => ['redis-cli ACL SETUSER'],
};

export function commandsInCode(path: string, text: string): string[] {
  const lines: string[] = [];
  const executed = new Set<Node>();
  // The core is pure, so whatever command it names is printed.
  const isCore = path.startsWith('reconcilers/');
  const literal = (node: Node): void => {
    if (isCore) lines.push(...commandsIn(`(${textOf(node)}`));
    else if (isSentence(textOf(node))) lines.push(...commandsIn(textOf(node)));
  };
  new Visitor({
    Literal: literal,
    TemplateLiteral: literal,
    CallExpression(call) {
      const callee = text.slice(call.callee.start, call.callee.end);
      if (/^asRoot$|\.run$/.test(callee)) for (const argument of call.arguments) executed.add(argument);
      if (Object.hasOwn(builders, callee) && !executed.has(call))
        lines.push(...(builders[callee]?.(call.arguments) ?? []));
    },
    Property({ key, value }) {
      const name = text.slice(key.start, key.end);
      if (name === 'GIT_SSH_COMMAND') executed.add(value);
      // A remedy or a row of a table that is written out.
      else if (isCore && value.type === 'ArrayExpression' && /^(args|andThen|end)$/.test(name))
        lines.push(textOf(value));
    },
  }).visit(parseSync(path, text).program);
  return lines;
}

const commandsInScript = (text: string): string[] =>
  text
    .split('\n')
    .filter((line) => !/^\s*#/.test(line))
    .flatMap((line) =>
      [...line.matchAll(/"((?:\\.|[^"\\])*)"|'([^']*)'/g)].map(([, one, other]) => one ?? other ?? ''),
    )
    .filter(isSentence)
    .flatMap(commandsIn);

/** What runs on a user's machines. */
const scripts = [
  'deploy/{node,debian,prometheus}/**',
  'deploy/helm/*/{files,templates}/**',
  'deploy/{understudy*,local-*}',
];

const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const withKinds = (path: string, lines: readonly string[]): PrintedCommand[] =>
  [...new Set(lines.map((line) => kindOf(line.trim())))].map((kind) => ({ path, kind }));

export const printedCommands = (): PrintedCommand[] => [
  ...['reconcilers', 'controller']
    .flatMap(sourcesOf)
    // The catalogue is generated from the remedies.
    .filter(({ path }) => path !== 'reconcilers/reasons/catalogue.ts')
    .flatMap(({ path, text }) => withKinds(path, commandsInCode(path, text))),
  ...globSync(scripts, { cwd: root })
    .filter((path) => !path.endsWith('.md') && statSync(join(root, path)).isFile())
    .flatMap((path) => withKinds(path, commandsInScript(read(path)))),
];

/** The commands that the reference gives as a reason's remedy. */
export const remedyCommands = (): PrintedCommand[] =>
  globSync('reconcilers/reasons/*.yaml', { cwd: root }).flatMap((path) =>
    withKinds(path, (read(path).match(/^ *remedy: .*/gm) ?? []).flatMap(commandsIn)),
  );

/** How a case names a command: `remedy.ts: systemctl start`. */
export const nameOf = ({ path, kind }: PrintedCommand): string => `${basename(path)}: ${kind}`;
