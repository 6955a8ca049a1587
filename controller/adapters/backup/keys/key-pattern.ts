/** One element of a glob pattern: `*`, or a test for one byte. */
type Step = '*' | ((byte: number) => boolean);

const literal = String.raw`\\x[\da-fA-F]{2}|\\.|.`;
const stepSyntax = new RegExp(String.raw`\[(\^?)((?:\\.|[^\]])*)\]?|${literal}`, 'gs');
const rangeSyntax = new RegExp(`(${literal})(?:-(${literal}))?`, 'gs');

const byteOf = (text: string): number =>
  text.length === 4 ? Number.parseInt(text.slice(2), 16) : text.charCodeAt(text.length - 1);

function stepOf([text, negation, members]: RegExpExecArray): Step {
  if (text === '*') return '*';
  if (text === '?') return () => true;
  if (members === undefined) return (byte) => byte === byteOf(text);
  const ranges = [...members.matchAll(rangeSyntax)].map(([, from = '', to = from]) => [
    byteOf(from),
    byteOf(to),
  ]);
  return (byte) =>
    ranges.some((ends) => byte >= Math.min(...ends) && byte <= Math.max(...ends)) !== (negation === '^');
}

/**
 * Compiles a glob pattern, as in KEYS and PSUBSCRIBE, into a matcher. `\xff` means that byte, which argv
 * cannot carry. It does not match by a regular expression: anybody may send a pattern, and with many `*`
 * backtracking would take years.
 */
export function keyPattern(pattern: string): (key: Buffer) => boolean {
  const steps = [...Buffer.from(pattern).toString('latin1').matchAll(stepSyntax)].map(stepOf);
  return (key) => {
    let next = 0;
    // A mismatch resumes after the last star, one byte further on.
    let afterStar = -1;
    let resumeAt = 0;
    for (let at = 0; at < key.length;) {
      const step = steps[next++];
      if (step === '*') {
        if (next === steps.length) return true;
        afterStar = next;
        resumeAt = at;
      } else if (step?.(key[at] as number)) at += 1;
      else if (afterStar === -1) return false;
      else {
        next = afterStar;
        at = ++resumeAt;
      }
    }
    return steps.slice(next).every((step) => step === '*');
  };
}
