import { spawnSync } from 'node:child_process';
import type { FailoverGroup } from '../../../../../crd/failover-group.ts';
import { shellWord } from '../../../../../reconcilers/facts/shell-word.ts';
import { ownNode } from '../../../../loop/pass/own-machine.ts';
import { UnderstudyError } from '../../../../ports/understudy-error.ts';
import { type AdminLogin, asRoot } from '../admin-logins.ts';
import { thisMachine } from '../changes.ts';

/** A root shell on a machine, for setup and teardown. Scripts are passed on stdin, so they may contain secrets. */
export interface Machine {
  readonly name: string;
  run(script: string): Promise<string>;
}

/** `own` is the machine on which this command runs. It may be one of `nodes`. */
export interface Machines {
  readonly own: Machine;
  readonly nodes: readonly Machine[];
}

async function runHere(script: string): Promise<string> {
  const { status, stdout, stderr } = spawnSync('sh', ['-e'], {
    input: script,
    encoding: 'utf8',
    timeout: 60_000,
    maxBuffer: 2 ** 26,
  });
  if (status === 0) return stdout;
  throw new UnderstudyError('EditFailed', stderr.trim() || `exit code ${status}`);
}

/** Returns root shells on this machine and on the group's nodes. `logins` are in the order of `spec.nodes`. */
export async function machinesOf(group: FailoverGroup, logins: readonly AdminLogin[]): Promise<Machines> {
  const own = { name: (await ownNode(group))?.name ?? thisMachine, run: runHere };
  const nodes = group.spec.nodes.flatMap(({ name }, index): Machine | never[] => {
    const login = logins[index];
    if (name === own.name) return own;
    return login === undefined ? [] : { name, run: (script) => asRoot(login, script) };
  });
  return { own, nodes };
}

/** Returns the base64 contents of the files by path. Omits missing files. */
export async function readFiles(
  machine: Machine,
  files: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const script = files.map(
    (file) => `if [ -f ${shellWord(file)} ]; then printf :; base64 -w0 ${shellWord(file)}; fi; echo`,
  );
  const lines = (await machine.run(script.join('\n'))).split('\n');
  return new Map(
    files.flatMap((file, at) => (lines[at]?.startsWith(':') ? [[file, lines[at].slice(1)] as const] : [])),
  );
}

/** Writes base64 contents to their paths atomically, readable only by root. */
export async function writeFiles(machine: Machine, files: ReadonlyMap<string, string>): Promise<void> {
  const steps = [...files].map(
    ([file, content]) => `file=${shellWord(file)}
      mkdir -p "\${file%/*}"
      printf %s '${content}' | base64 -d >"$file.new"
      sync -d "$file.new"
      mv "$file.new" "$file"
      sync -d "\${file%/*}"`,
  );
  await machine.run(['umask 077', ...steps].join('\n'));
}
