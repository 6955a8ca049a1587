import { createHash } from 'node:crypto';
import { shellCommand, shellQuote } from '../../../../reconcilers/facts/shell-word.ts';
import { shippedFile } from '../../../ports/shipped-files.ts';
import { UnderstudyError } from '../../../ports/understudy-error.ts';
import { assembleScript } from './assemble-script.ts';

/** `piped`: the script is sent with each call. `forced`: it is installed as the SSH forced command of our key. */
export type ScriptMode = 'piped' | 'forced';

export interface ScriptCall {
  readonly verb: string;
  readonly args: readonly string[];
  readonly input?: string;
  /** The host itself ends the script after this many seconds. */
  readonly limitSeconds: number;
}

/** The script comes from stdin: Linux limits an argument or variable to 128 KiB, and other users can read arguments. */
const loader = 'UNDERSTUDY_NODE_TEXT=$(head -c "$1") && shift && eval "$UNDERSTUDY_NODE_TEXT"';
const timeoutWrapper = 'exec "$(command -v gnutimeout || echo timeout)" -k 1 "$@"';

const scriptCache = new Map<string, Promise<string>>();

/** Loads a shell script from deploy/, by default understudy-node, and builds the SSH command that runs it on a host. */
export class NodeScript {
  readonly text: string;
  readonly version: string;

  constructor(text: string) {
    this.text = text;
    this.version = createHash('sha256').update(text).digest('hex').slice(0, 16);
  }

  /** Throws UnderstudyError if a file of the script is missing from this package. */
  static async read(name = 'understudy-node'): Promise<NodeScript> {
    const file = shippedFile('deploy', name);
    const text = scriptCache.get(name) ?? assembleScript(file);
    scriptCache.set(name, text);
    try {
      return new NodeScript(await text);
    } catch (cause) {
      scriptCache.delete(name);
      const { path = file } = cause as NodeJS.ErrnoException;
      throw new UnderstudyError('NotSupported', `${path} is missing: install Understudy again.`, { cause });
    }
  }

  /** Returns the command line for sshd and its stdin. A piped script runs as root, under timeout(1). */
  command(mode: ScriptMode, user: string, call: ScriptCall): { command: string; stdin: string } {
    const { verb, args, input = '', limitSeconds } = call;
    if (mode === 'forced') return { command: ['understudy-node', verb, ...args].join(' '), stdin: input };
    const length = String(Buffer.byteLength(this.text));
    const script = ['sh', '-c', loader, 'understudy-node', length, verb, ...args];
    const shell = shellCommand(['sh', String(limitSeconds), ...script]);
    const sudo = user === 'root' ? '' : 'sudo -n ';
    return { command: `${sudo}sh -c ${shellQuote(timeoutWrapper)} ${shell}`, stdin: this.text + input };
  }
}
