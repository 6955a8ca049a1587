import { colouredPaint, styled } from '../../../serve/render/paint.ts';

/** Always uses colours, since frames may be recorded without a terminal. */
export const paint = { ...colouredPaint, cyan: styled('cyan'), magenta: styled('magenta') };

/** Truncates or pads to exactly `width` columns. Assumes that every character is one column wide. */
export function fit(text: string, width: number): string {
  const characters = [...text];
  if (characters.length <= width) return text + ' '.repeat(width - characters.length);
  return `${characters.slice(0, width - 1).join('')}…`;
}

/** Milliseconds for people: `0 ms`, `7.4 ms`, `143 ms`, `2.31 s`. */
export function formatMs(milliseconds: number): string {
  if (milliseconds === 0) return '0 ms';
  if (milliseconds < 20) return `${milliseconds.toFixed(1)} ms`;
  return milliseconds < 1_000 ? `${Math.round(milliseconds)} ms` : `${(milliseconds / 1_000).toFixed(2)} s`;
}
