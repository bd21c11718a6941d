/**
 * A real browser without a window, for the tests of the pages.
 *
 * Whatever a page complains about is kept: errors, what its security policy blocked, and requests that leave the host.
 */
import { type Browser, type BrowserContextOptions, chromium, type Page } from 'playwright-core';

import { toolOutput } from './processes/tools.ts';

export const CHROMIUM = 'chromium';

export async function openBrowser(): Promise<Browser> {
  const executablePath = (await toolOutput('which', [CHROMIUM])).trim();
  return chromium.launch({ executablePath });
}

export interface WatchedPage {
  readonly page: Page;
  readonly complaints: string[];
}

/** Pages should ask for a frame only while something moves. */
const COUNT_FRAMES = `
  globalThis.frames_asked_for = 0;
  const ask = globalThis.requestAnimationFrame.bind(globalThis);
  globalThis.requestAnimationFrame = (paint) => {
    frames_asked_for += 1;
    return ask(paint);
  };`;

const SIZE = { width: 1_280, height: 800 };

export async function openPage(
  browser: Browser,
  address: string,
  options: BrowserContextOptions = {},
): Promise<WatchedPage> {
  const page = await browser.newPage({ viewport: SIZE, ...options });
  // The loader of these tests names functions with a helper that a page does not have.
  await page.addInitScript(`globalThis.__name = (value) => value;${COUNT_FRAMES}`);
  const { host } = new URL(address);
  const complaints: string[] = [];
  page.on('pageerror', ({ message }) => complaints.push(message));
  page.on('console', (message) => {
    if (message.type() === 'error') complaints.push(message.text());
  });
  page.on('request', (request) => {
    const url = new URL(request.url());
    if (url.protocol !== 'data:' && url.host !== host) complaints.push(`asks ${url.host}`);
  });
  await page.goto(address);
  return { page, complaints };
}
