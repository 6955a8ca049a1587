/**
 * Finds a finding's message in an alert. An alert's first line is a headline, which takes some sentences out
 * of a long message. The others follow below it.
 */
const inOneLine = (text: string): string => text.replaceAll(/\s+/g, ' ');

/** Whether `text` begins with the first clause of `message`, after what an outage means for writes. */
export const beginsWith = (text: string, message: string): boolean =>
  text
    .replace(/^Writes (are|may be) down\. /, '')
    .startsWith(message.split(/[.,:;]\s| \(|\.$/)[0] ?? message);

/** Whether `text` has all of `message`: each sentence in the headline, or else below it, together and in order. */
export function hasWhole(text: string, message: string): boolean {
  if (text.includes(message)) return true;
  const [headline = '', ...below] = text.split('\n');
  const sentences = message.split(/(?<=\.) |(?<!:)\n/).map((one) => inOneLine(one).trim());
  const rest = sentences.filter((one) => !headline.includes(one));
  return inOneLine(below.join('\n')).includes(rest.join(' '));
}
