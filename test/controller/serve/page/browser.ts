import type { TestContext } from 'node:test';
import axeCore from 'axe-core';
import { type Browser, chromium, type Page } from 'playwright-core';

/** Debian's browser, without a window. */
export function startBrowser(): Promise<Browser> {
  const isRoot = process.getuid?.() === 0;
  return chromium.launch({ executablePath: '/usr/bin/chromium', args: isRoot ? ['--no-sandbox'] : [] });
}

export interface Appearance {
  readonly width: 390 | 1400;
  readonly colorScheme: 'light' | 'dark';
}

export const appearances: readonly Appearance[] = ([390, 1400] as const).flatMap((width) =>
  (['light', 'dark'] as const).map((colorScheme) => ({ width, colorScheme })),
);

/** A page as a phone or a desk shows it. What its scripts complain of ends up in `faults`. */
export async function openPage(
  browser: Browser,
  url: string,
  { width, colorScheme }: Appearance,
): Promise<{ page: Page; faults: string[] }> {
  const context = await browser.newContext({
    viewport: { width, height: 900 },
    colorScheme,
    ignoreHTTPSErrors: true,
  });
  const page = await context.newPage();
  const faults: string[] = [];
  page.on('pageerror', (error) => faults.push(error.message));
  page.on('console', (message) => {
    if (message.type() === 'error') faults.push(message.text());
  });
  await page.goto(url);
  return { page, faults };
}

/** A page in a browser of its own, which ends with the test. */
export async function phonePage(t: TestContext, url: string): Promise<Page> {
  const browser = await startBrowser();
  t.after(() => browser.close());
  return (await openPage(browser, url, { width: 390, colorScheme: 'light' })).page;
}

/** What axe-core, the checker of the accessibility guidelines, finds wrong. */
export async function barriers(page: Page): Promise<string[]> {
  await page.evaluate(axeCore.source);
  return page.evaluate(async () => {
    const checker = (
      globalThis as unknown as {
        axe: { run: () => Promise<{ violations: { id: string; nodes: { html: string }[] }[] }> };
      }
    ).axe;
    const { violations } = await checker.run();
    return violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ html }) => html).join(' ')}`);
  });
}
