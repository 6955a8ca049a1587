import { type Declaration, declarationKinds } from '../../../reconcilers/plan/settings/config-rewrite.ts';
import { remoteText } from './remote-text.ts';

/** Parses the output of deploy/node/redis-declarations.sh. An older script prints none. */
export function declarationsIn(lines: readonly string[]): { readonly declared?: readonly Declaration[] } {
  if (!lines.includes('declarations')) return {};
  const declared = lines.flatMap((line): Declaration[] => {
    const [, word, name = '', place = ''] = /^declares (\S+) (\S+) (.+)$/.exec(line) ?? [];
    const kind = declarationKinds.find((one) => one === word);
    return kind === undefined ? [] : [{ kind, name: remoteText(name), place: remoteText(place) }];
  });
  return { declared };
}
