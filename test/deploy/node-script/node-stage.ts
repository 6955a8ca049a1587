import { spawn } from 'node:child_process';
import { chmod, mkdir, mkdtemp, readdir, readFile, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { NodeScript } from '../../../controller/adapters/hosts/ssh/node-script.ts';
import { HeldNode } from './held-node.ts';
import { stubCommands } from './stub-commands.ts';

const repository = join(import.meta.dirname, '../../..');
const scriptFile = join(repository, 'deploy/understudy-node');
const searchPath = [process.env.PATH, join(repository, '.cache/bin')].join(delimiter);

/** The shells that the script is written for, as argument lists. */
export const shells: readonly (readonly string[])[] = [['dash'], ['busybox', 'sh']];

export const bootId = '0b8b9d6c-52a5-4e5a-9f6b-0d9d3a0f6c11';
export const group = 'quantshift';
export const lock = `run/understudy/${group}/lock`;

export interface Ended {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

interface RunOptions {
  readonly stdin?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** In a process group of its own. */
  readonly detached?: boolean;
}

/**
 * A machine made of files and stub commands, on which deploy/understudy-node is run for real. So are its signals: a
 * made-up process that it may kill needs a PID above 4194304, which Linux never assigns.
 */
export class NodeStage {
  readonly folder: string;
  readonly root: string;
  readonly script: string;
  readonly #installer: string;
  readonly #shell: readonly string[];
  readonly #script: string;

  private constructor(folder: string, shell: readonly string[], script: string) {
    this.folder = folder;
    this.root = join(folder, 'root');
    this.script = join(folder, 'assembled/understudy-node');
    this.#installer = `${this.script}-install`;
    this.#shell = shell;
    this.#script = script;
  }

  static async set(shell: readonly string[]): Promise<NodeStage> {
    const folder = await mkdtemp(join(tmpdir(), 'understudy-node-'));
    const stage = new NodeStage(folder, shell, (await NodeScript.read()).text);
    for (const name of ['understudy-node', 'understudy-node-install'])
      await stage.put(`assembled/${name}`, (await NodeScript.read(name)).text);
    for (const [name, content] of Object.entries(stubCommands)) await stage.command(name, `${content}\n`);
    await mkdir(join(folder, 'state/after'), { recursive: true });
    await mkdir(join(folder, 'root/var/lib'), { recursive: true });
    await stage.uptime(1000);
    await stage.put('root/proc/sys/kernel/random/boot_id', `${bootId}\n`);
    return stage;
  }

  /** A process that the script left in the background may still write a file, until it sees that all is gone. */
  async strike(): Promise<void> {
    await rm(this.folder, { recursive: true, maxRetries: 10 });
  }

  /** The machine has all of its commands but these: both scripts look for them in a folder of the test's. */
  async lack(...commands: readonly string[]): Promise<void> {
    const tools = join(this.folder, 'tools');
    await mkdir(tools);
    const found = new Map<string, string>();
    for (const folder of ['/usr/bin', '/bin', '/usr/sbin', '/sbin'])
      for (const name of await readdir(folder).catch(() => [])) found.set(name, join(folder, name));
    for (const command of commands) found.delete(command);
    await Promise.all([...found].map(([name, file]) => symlink(file, join(tools, name))));
    for (const command of commands) await rm(join(this.folder, 'stubs', command), { force: true });
    for (const file of [this.script, this.#installer])
      await writeFile(file, (await readFile(file, 'utf8')).replace(/^PATH=.*$/m, `PATH='${tools}'`));
  }

  /** As the adapter's piped text runs. */
  async run(args: readonly string[], { env = {}, ...options }: RunOptions = {}): Promise<Ended> {
    // The text is longer than Linux lets a variable of the environment be.
    const loader = 'UNDERSTUDY_NODE_TEXT=$(cat "$0") && . "$0"';
    const all = { ...this.#surroundings(), ...env };
    return this.#sh(['-c', loader, this.script, ...args], { ...options, env: all });
  }

  /** deploy/understudy-node-install; by default it is given the real script to install. */
  async install(args: readonly string[], key: string, script = this.#script): Promise<Ended> {
    return this.#sh([this.#installer, ...args], { stdin: `${key}\n${script}`, env: this.#surroundings() });
  }

  async survey(args: readonly string[], env: Record<string, string> = {}): Promise<Ended> {
    const { text } = await NodeScript.read('understudy-survey');
    return this.#sh(['-c', text, 'understudy-survey', ...args], { env: { ...this.#surroundings(), ...env } });
  }

  #surroundings() {
    return { UNDERSTUDY_ROOT: this.root, UNDERSTUDY_PATH: join(this.folder, 'stubs') };
  }

  /** As sshd's forced command runs, on this machine of files: only a copy of the script knows where that is. */
  async forced(command: string, { stdin = '', env = {} }: RunOptions = {}): Promise<Ended> {
    const copy = await this.installed();
    return this.#sh([copy, '--forced'], { stdin, env: { SSH_ORIGINAL_COMMAND: command, ...env } });
  }

  /** The script as `node install` puts it on this machine; `change` makes another version of it. */
  async installed(change?: (text: string) => string): Promise<string> {
    const parts = this.#script.split("  root=''\n");
    if (parts.length !== 2) throw new Error("the script has no line root=''");
    const copy = join(this.folder, 'understudy-node');
    const here = `  root='${this.root}' PATH='${join(this.folder, 'stubs')}':$PATH\n`;
    const usual = parts.join(here);
    const text = change?.(usual) ?? usual;
    if (change !== undefined && text === usual) throw new Error('the other version is the same');
    if ((await readFile(copy, 'utf8').catch(() => undefined)) === text) return copy;
    await writeFile(`${copy}.new`, text);
    await rename(`${copy}.new`, copy);
    return copy;
  }

  /** The very file, as sshd would run it on the machine that the tests run on. */
  async reallyForced(command: string, env: Readonly<Record<string, string>>): Promise<Ended> {
    return this.#sh([scriptFile, '--forced'], { env: { SSH_ORIGINAL_COMMAND: command, ...env } });
  }

  /** Runs a script that a test has put into the machine's folder. */
  async execute(file: string, args: readonly string[]): Promise<Ended> {
    return this.#sh([join(this.folder, file), ...args], {});
  }

  /** A held channel, as sshd's forced command runs it. */
  async serve(): Promise<HeldNode> {
    const [program = 'sh', ...flags] = this.#shell;
    const env = { PATH: searchPath, SSH_ORIGINAL_COMMAND: 'understudy-node serve' };
    return new HeldNode(spawn(program, [...flags, await this.installed(), '--forced'], { env }));
  }

  async put(path: string, content: string): Promise<void> {
    const file = join(this.folder, path);
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, content);
  }

  /** Stands in for a command of the machine's. */
  async command(name: string, content: string): Promise<void> {
    await this.put(`stubs/${name}`, content);
    await chmod(join(this.folder, 'stubs', name), 0o755);
  }

  /** Replaces a stand-in with the real command. */
  async useReal(name: string): Promise<void> {
    await this.command(name, `#!/bin/sh\nPATH='${searchPath}' exec ${name} "$@"\n`);
  }

  /** undefined: there is none. */
  async get(path: string): Promise<string | undefined> {
    return readFile(join(this.folder, path), 'utf8').catch(() => undefined);
  }

  /** `on-start` and the like: what systemctl does instead of the usual, run in the unit's folder. */
  async unit(name: string, state = 'inactive', files: Readonly<Record<string, string>> = {}): Promise<void> {
    const all = { LoadState: 'loaded', ActiveState: state, ...files };
    for (const [file, value] of Object.entries(all))
      await this.put(`state/units/${name}/${file}`, `${value}\n`);
  }

  async stateOf(unit: string): Promise<string> {
    return ((await this.get(`state/units/${unit}/ActiveState`)) ?? '').trim();
  }

  async hasPermit(unit: string): Promise<boolean> {
    return (await this.get(`root/run/understudy/${group}/permits/${unit}`)) !== undefined;
  }

  async uptime(seconds: number): Promise<void> {
    await this.put('root/proc/uptime', `${seconds.toFixed(2)} 5.00\n`);
  }

  /** The recorded calls, except for probes of units. */
  async called(): Promise<string[]> {
    return ((await this.get('state/log')) ?? '')
      .split('\n')
      .filter((line) => line !== '' && !line.startsWith('systemctl show'));
  }

  async #sh(args: readonly string[], { stdin = '', env = {}, detached = false }: RunOptions): Promise<Ended> {
    const [program = 'sh', ...flags] = this.#shell;
    const child = spawn(program, [...flags, ...args], { env: { PATH: searchPath, ...env }, detached });
    child.stdin.on('error', () => undefined);
    child.stdin.end(stdin);
    const code = new Promise<number | null>((resolve, reject) => {
      child.on('error', reject);
      child.on('close', resolve);
    });
    const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr)]);
    return { code: await code, stdout, stderr };
  }
}

/** The last line of a whole reply. */
export function verdict({ code, stdout, stderr }: Ended): string {
  const lines = stdout.split('\n');
  if (code !== 0 || lines[0] !== 'understudy-node 2' || lines.at(-1) !== '')
    return `no reply: ${code} ${stdout} ${stderr}`;
  return lines.at(-2) ?? '';
}
