import { closest, distance } from 'fastest-levenshtein';

function lettersOf(text: string): string {
  return [...text.toLowerCase()].sort().join('');
}

/** The end of a message about a wrong name: ' Did you mean ct100?', or nothing when no known name is near. */
export function didYouMean(wrong: string, known: readonly string[]): string {
  const suggestion = nearest(wrong, known);
  return suggestion === undefined ? '' : ` Did you mean ${suggestion}?`;
}

/** The known name that a wrong one was probably meant to be, or undefined when none is near. */
export function nearest(wrong: string, known: readonly string[]): string | undefined {
  if (known.length === 0) return undefined;
  const caseMatch = known.find((name) => name.toLowerCase() === wrong.toLowerCase());
  if (caseMatch !== undefined) return caseMatch;
  const prefixMatch = known.find((name) => wrong.length >= 4 && name.startsWith(wrong));
  if (prefixMatch !== undefined) return prefixMatch;
  const best = closest(
    wrong.toLowerCase(),
    known.map((name) => name.toLowerCase()),
  );
  const name = known.find((candidate) => candidate.toLowerCase() === best);
  const maxDistance = Math.max(1, Math.floor(Math.min(wrong.length, best.length) / 3));
  // Two swapped letters count as two mistakes, though they are one.
  if (wrong.length > 2 && lettersOf(wrong) === lettersOf(best)) return name;
  return distance(wrong.toLowerCase(), best) <= maxDistance ? name : undefined;
}
