import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { shippedFile } from '../../../ports/shipped-files.ts';

const partsFolder = /^parts=.*\n/m;
const reference = /^( *)(\.|cat) "\$parts\/([\w/.-]+)"$/;

/**
 * Makes one self-contained script of an entry file in deploy and its parts in deploy/node. A line
 * `. "$parts/FILE"` becomes that file's code, and a line `cat "$parts/FILE"` a here-document with its text.
 */
export async function assembleScript(entry: string): Promise<string> {
  const text = await readFile(entry, 'utf8');
  return inline(text.replace(partsFolder, ''), join(dirname(entry), 'node'));
}

/** The same for one part, such as `units/containers.sh`. */
export const assemblePart = (name: string): Promise<string> =>
  inline(`. "$parts/${name}"`, join(dirname(shippedFile('deploy', 'understudy-node')), 'node'));

async function inline(text: string, folder: string): Promise<string> {
  const lines: string[] = [];
  for (const line of text.split('\n')) {
    const [, indent, command, name] = reference.exec(line) ?? [];
    const part = name === undefined ? undefined : await readFile(join(folder, name), 'utf8');
    if (part === undefined) lines.push(line);
    else if (command === '.') lines.push(await inline(minify(part), folder));
    else {
      // An awk program is only run, while the other parts become files that people read.
      const content = name?.endsWith('.awk') ? minify(part) : part;
      lines.push(`${indent}cat <<'END_OF_PART'\n${content}END_OF_PART`);
    }
  }
  return lines.join('\n');
}

/**
 * Strips comments and indentation, since the script may be sent over SSH with each call. Keeps here-documents intact.
 */
const minify = (code: string): string =>
  code.replace(
    /(<<'?(END\w*)'?.*\n[\s\S]*?^\2$)|^ *#.*\n|(?<=^\w+\(\) [{(](?: .*; \})?) #.*|^ +|^\n/gm,
    '$1',
  );
