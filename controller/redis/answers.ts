import type { Answer } from './transport/connection.ts';

/** An answer that is a flat list, as texts. */
export function list(answer: Answer | undefined): string[] {
  return answer !== undefined && 'value' in answer && Array.isArray(answer.value)
    ? answer.value.map(String)
    : [];
}
