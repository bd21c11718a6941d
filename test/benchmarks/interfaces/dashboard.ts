/** The dashboard in Chromium, whose processor time counts as the client's. Without Chromium these works are left out. */
import type { Page } from 'playwright-core';

import { DataPage } from '../../browser/data-page.ts';
import { CHROMIUM, openBrowser, openPage } from '../../support/browser.ts';
import { hasTool } from '../../support/processes/tools.ts';
import { LARGE_KEYS, largeElementsOf } from './data.ts';
import type { Scene, Work } from './scene.ts';

/** What each page shows once it has its data. */
const PAGES = {
  Machines: 'table[aria-label=Machines] tbody tr',
  Clients: '.report tbody tr',
  Statistics: '.counts tbody tr',
  'Slow log': '.report h2',
  Data: '.keys tr.folder',
};

async function turnPages(page: Page): Promise<void> {
  for (const [name, content] of Object.entries(PAGES)) {
    await page.getByRole('link', { name, exact: true }).click();
    await page.locator(content).first().waitFor();
  }
}

async function openLargeKeys(page: Page, { source }: Scene): Promise<void> {
  const data = new DataPage(page);
  await page.getByRole('link', { name: 'Data', exact: true }).click();
  for (const key of LARGE_KEYS) {
    await page.locator('.keys').getByRole('searchbox').fill(key);
    await data.open(key);
    await data.see(new RegExp(`^${largeElementsOf(source.keys).toLocaleString('en-US')} `));
  }
}

const workOf = (name: string, use: (page: Page, scene: Scene) => Promise<void>): Work => ({
  name: `dashboard: ${name}`,
  async run(scene) {
    if (!hasTool(CHROMIUM)) return undefined;
    await scene.fill();
    const browser = await openBrowser();
    try {
      const { page } = await openPage(browser, `http://${scene.piazza.host}:${scene.piazza.httpPort}/`);
      await page.locator('main').waitFor();
      return await scene.time(() => use(page, scene));
    } finally {
      await browser.close();
    }
  },
});

export const DASHBOARD: readonly Work[] = [
  workOf('five pages', turnPages),
  workOf('five large keys', openLargeKeys),
];
