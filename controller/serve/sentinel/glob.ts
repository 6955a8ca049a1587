/** A character of a pattern: itself after `\`, `?`, or a set `[…]` with ranges, which `^` inverts. */
const part = /\\.|\[\^?(?:\\.|[^\]\\])+\]|./gsu;

function accepts(piece: string, character: string): boolean {
  if (piece === '?') return true;
  if (!piece.startsWith('[') || piece.length === 1) return piece.replace(/^\\(?=.)/s, '') === character;
  const [, inverted, set = ''] = /^\[(\^?)(.*)\]$/s.exec(piece) ?? [];
  const isIn = [...set.matchAll(/\\?(.)(?:-\\?(.))?/gsu)].some(
    ([, from = '', to = from]) =>
      (from <= character && character <= to) || (to <= character && character <= from),
  );
  return isIn !== (inverted === '^');
}

/**
 * Whether a text has the pattern of a PSUBSCRIBE. Not by a regular expression: anybody may send a pattern, and with many `*`
 * that would take years.
 */
export function matchesGlob(pattern: string, text: string): boolean {
  const pieces = pattern.match(part) ?? [];
  // Where in the text the pieces so far may end.
  let ends = new Set([0]);
  for (const piece of pieces) {
    const next = new Set<number>();
    if (piece === '*') {
      for (let at = Math.min(...ends); at <= text.length; at += 1) next.add(at);
    } else for (const at of ends) if (at < text.length && accepts(piece, text[at] ?? '')) next.add(at + 1);
    if (next.size === 0) return false;
    ends = next;
  }
  return ends.has(text.length);
}
