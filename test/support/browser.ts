/**
 * A real browser without a window, for the tests of the pages.
 *
 * Whatever a page complains about is kept: errors, what its security policy blocked, and requests that leave the host.
 */
import { createRequire } from 'node:module';

import type { Browser, BrowserContextOptions, BrowserType, Locator, Page } from 'playwright-core';

import { PATIENCE_MS } from './processes/program.ts';
import { toolOutput } from './processes/tools.ts';

export const CHROMIUM = 'chromium';

/** Chromium renders these parts of each window as web pages, also when headless. That costs more than our own page. */
const WINDOW_FEATURES =
  'InitialWebUI WebUIReloadButton WebUIOmniboxPopup WebUIOmniboxAimPopup WebUIOmniboxFullPopup PreloadTopChromeWebUI';

/** Playwright turns these off. They are repeated here, because Chromium heeds only the last `--disable-features`. */
const PLAYWRIGHT_FEATURES = `AvoidUnnecessaryBeforeUnloadCheckSync DestroyProfileOnBrowserClose
  HttpsUpgrades HttpsFirstBalancedModeAutoEnable LensOverlay MediaRouter PaintHolding
  SuppressFullscreenFromUnfocusedView ThirdPartyStoragePartitioning
  AvoidCorsURLLoaderRestartOnRedirect OptimizationHints NetworkTimeServiceQuerying AimEnabled
  PreconnectToSearch`;

export async function openBrowser(): Promise<Browser> {
  const executablePath = (await toolOutput('which', [CHROMIUM])).trim();
  // Playwright takes a second to load, and twice that through `import`. Some importers of this file open no browser.
  const { chromium }: { chromium: BrowserType } = createRequire(import.meta.url)('playwright-core');
  const features = `${WINDOW_FEATURES} ${PLAYWRIGHT_FEATURES}`.split(/\s+/);
  return chromium.launch({
    executablePath,
    timeout: PATIENCE_MS,
    args: [`--disable-features=${features.join()}`],
  });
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

/** The second click of a double click, as if the first had put this button under the pointer. */
export async function clickAgain(button: Locator): Promise<void> {
  await button.hover();
  await button.page().mouse.down({ clickCount: 2 });
  await button.page().mouse.up({ clickCount: 2 });
}

const SIZE = { width: 1_280, height: 800 };

export async function openPage(
  browser: Browser,
  address: string,
  options: BrowserContextOptions = {},
): Promise<WatchedPage> {
  const page = await browser.newPage({ viewport: SIZE, ...options });
  page.setDefaultTimeout(PATIENCE_MS);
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
