/** Functions that colour text. Without a terminal they leave it unchanged. */
export type Paint = Readonly<Record<'bold' | 'dim' | 'red' | 'green' | 'yellow', (text: string) => string>>;

export const plainPaint: Paint = { bold: String, dim: String, red: String, green: String, yellow: String };

/** Returns colours for a terminal, or else plain text. Any non-empty NO_COLOR turns them off (https://no-color.org). */
export async function paintFor(isTerminal: boolean, env: NodeJS.ProcessEnv): Promise<Paint> {
  if (!isTerminal || (env.NO_COLOR ?? '') !== '' || env.TERM === 'dumb') return plainPaint;
  const { default: picocolors } = await import('picocolors');
  return picocolors.createColors(true);
}
