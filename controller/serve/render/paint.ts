import { styleText } from 'node:util';

/** Functions that colour text. Without a terminal they leave it unchanged. */
export type Paint = Readonly<Record<'bold' | 'dim' | 'red' | 'green' | 'yellow', (text: string) => string>>;

export const plainPaint: Paint = { bold: String, dim: String, red: String, green: String, yellow: String };

/** A style that applies whatever stdout is. */
export const styled =
  (style: Parameters<typeof styleText>[0]) =>
  (text: string): string =>
    styleText(style, text, { validateStream: false });

export const colouredPaint: Paint = {
  bold: styled('bold'),
  dim: styled('dim'),
  red: styled('red'),
  green: styled('green'),
  yellow: styled('yellow'),
};

/** Returns colours for a terminal, or else plain text. Any non-empty NO_COLOR turns them off (https://no-color.org). */
export function paintFor(isTerminal: boolean, env: NodeJS.ProcessEnv): Paint {
  return !isTerminal || (env.NO_COLOR ?? '') !== '' || env.TERM === 'dumb' ? plainPaint : colouredPaint;
}
