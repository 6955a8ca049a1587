import { type Leftover, leftoverKinds } from '../../../../reconcilers/doctor/examined-group.ts';
import { type Declaration, declarationKinds } from '../../../../reconcilers/plan/settings/config-rewrite.ts';
import type { RoleAtStart } from '../../../ports/host.ts';
import { remoteText } from './remote-text.ts';

/** Decodes a word of redis.conf that deploy/node/redis-config.sh has printed with octal escapes. */
export function decodedWord(word: string): Buffer {
  const byte = (_: string, octal?: string): string =>
    octal === undefined ? '' : String.fromCharCode(Number.parseInt(octal, 8));
  return Buffer.from(
    Buffer.from(word)
      .toString('latin1')
      .replace(/\\0([0-7]{3})|\\c/g, byte),
    'latin1',
  );
}

const decodedText = (word: string): string => remoteText(decodedWord(word).toString());

/** Parses redis-declarations.sh's report of a node's redis.conf: its `replicaof`, users and modules. */
export function roleAtStartIn(lines: readonly string[]): RoleAtStart | undefined {
  const [, file, replicaOf] = lines.flatMap((line) => /^role (\/.*\S) (\S+ \S+)\s*$/.exec(line) ?? []);
  if (file === undefined || replicaOf === undefined) return undefined;
  const declared = lines.flatMap((line): Declaration[] => {
    const [, word, name = '', place = ''] = /^declares (\S+) (\S+) (.+)$/.exec(line) ?? [];
    const kind = declarationKinds.find((one) => one === word);
    return kind === undefined ? [] : [{ kind, name: decodedText(name), place: decodedText(place) }];
  });
  return {
    file: decodedText(file),
    replicaOf: decodedText(replicaOf),
    ...(lines.includes('declarations') ? { declared } : {}),
  };
}

/** Parses redis-leftovers.sh's list of lines that CONFIG REWRITE left behind. undefined: redis.conf was unreadable. */
export function leftoversIn(lines: readonly string[]): Leftover[] | undefined {
  if (!lines.includes('leftovers')) return undefined;
  return lines.flatMap((line): Leftover[] => {
    const [first, word, name = '', file = '', number, other, otherNumber] = line.split(' ').map(decodedText);
    const kind = leftoverKinds.find((one) => one === word);
    if (first !== 'leftover' || kind === undefined) return [];
    const overrides = other === undefined ? undefined : { file: other, line: Number(otherNumber) };
    return [{ kind, name, at: { file, line: Number(number) }, overrides }];
  });
}
