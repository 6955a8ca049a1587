import tokensOf, { type Token } from 'js-tokens';

/** The source whose sentences are only shown. Elsewhere a string may be a script or a query. */
export const isWorded = (path: string): boolean =>
  /^(reconcilers|controller\/serve\/render)\/.*\.ts$/.test(path);

const isLayout = ({ type }: Token): boolean => /Comment|WhiteSpace|LineTerminator/.test(type);

/** Two words in a row, which no name, setting or value has. */
const isSentence = ({ type, value }: Token): boolean =>
  /String|Template/.test(type) && /\b[A-Za-z][a-z]*[,.:]? [A-Za-z]?[a-z]+\b/.test(value);

/** A file without its layout, comments and sentences, which `npm test` and `npm run check` cover. */
export const logicOf = (source: string): string =>
  [...tokensOf(source)]
    .filter((token) => !isLayout(token))
    .map((token) => (isSentence(token) ? token.type : token.value))
    .join(' ')
    // The formatter adds a comma when a longer sentence breaks its line.
    .replaceAll(/ , (?=[)\]}])/g, ' ');
