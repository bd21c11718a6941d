/** The laboratory in a real browser, as a static page: no server of ours is behind it. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import type { Browser, Page } from 'playwright-core';

import type { Bound } from '../../../src/common/io/ports.ts';
import type { Told } from '../../../src/dashboard/lab/messages.ts';
import { planOf } from '../../simulation/plan.ts';
import { attempt } from '../../simulation/trial.ts';
import { CHROMIUM, openBrowser, openPage } from '../../support/browser.ts';
import { serveFolder } from '../../support/folder-server.ts';
import { hasTool } from '../../support/processes/tools.ts';
import { BREAKING, BUG, PAGES, serveWorldWith } from '../../browser/planted.ts';

/** This seed draws a small cluster with few clients and many faults. */
const SEED = 59;

/** Runs in the page: the texts in the ring's middle that have a corner on a painted part of the ring. */
function textsOnRing(): readonly (string | null)[] {
  const canvas = document.querySelector('canvas') as HTMLCanvasElement;
  const { x, y, width } = canvas.getBoundingClientRect();
  // The bands of the owners and of two followers end here (`bandsOf`).
  const radius = 0.286 * width;
  return [...document.querySelectorAll('.middle > *')].flatMap((element) => {
    const range = document.createRange();
    range.selectNodeContents(element);
    const distances = [...range.getClientRects()].flatMap(({ left, right, top, bottom }) =>
      [left, right].flatMap((a) =>
        [top, bottom].map((b) => Math.hypot(a - x - width / 2, b - y - width / 2)),
      ),
    );
    return distances.some((distance) => distance > radius) ? [element.textContent] : [];
  });
}

describe('the laboratory', function () {
  let browser: Browser;
  let server: Bound;
  let page: Page;
  let complaints: readonly string[];

  const shows = (state: string): Promise<void> =>
    page.locator('.middle strong', { hasText: state }).waitFor();
  const isStill = (): Promise<void> => page.getByRole('button', { name: 'Play', exact: true }).waitFor();

  before(async function () {
    if (!hasTool(CHROMIUM)) this.skip();
    [browser, server] = await Promise.all([openBrowser(), serveFolder(PAGES)]);
    ({ page, complaints } = await openPage(browser, `http://127.0.0.1:${server.port}/lab.html`));
    await shows('healthy');
  });

  after(async () => {
    await Promise.all([browser?.close(), server?.close()]);
  });

  it('tells the same story of a seed as Node, to the byte', async () => {
    const told = await page.evaluate(
      (seed) =>
        new Promise<Told>((resolve) => {
          const worker = new Worker('world.js');
          worker.onmessage = ({ data }) => resolve(data as Told);
          worker.postMessage({ kind: 'story', seed });
        }),
      SEED,
    );
    expect(told.story).to.deep.equal(attempt(planOf(SEED)).story);
  });

  it('kills a slave, shows the healing, and goes back to before', async () => {
    await page.getByRole('combobox', { name: 'Speed' }).selectOption('10');
    await page.locator('.breakage li', { hasText: 's3' }).getByRole('button', { name: 'Kill' }).click();
    await page
      .locator('article', { hasText: 's3 died' })
      .filter({ hasText: 'All replicas restored' })
      .waitFor();
    await shows('healthy');
    const s3 = page.locator('.name', { hasText: 's3' });
    expect(await s3.innerText()).to.match(/dead/);
    await page.getByRole('slider', { name: 'Simulated time' }).fill('1900');
    await s3.filter({ hasNotText: 'dead' }).waitFor();
  });

  for (const replication of ['successor', 'chain']) {
    it(`follows a write to its OK with ${replication}`, async () => {
      await page.getByRole('combobox', { name: 'Replication' }).selectOption(replication);
      await isStill();
      await page.getByRole('button', { name: 'Trace a write' }).click();
      await page
        .getByRole('figure')
        .filter({ hasText: new RegExp(`${replication}: OK after \\d+\\.\\d ms`) })
        .waitFor();
    });
  }

  it('keeps the text in its middle off the ring, which the traces have made small', async () => {
    await page.emulateMedia({ reducedMotion: 'reduce' });
    await page.locator('.breakage li', { hasText: 's3' }).getByRole('button', { name: 'Kill' }).click();
    await page.locator('article', { hasText: 'All replicas restored' }).waitFor();
    for (const at of [2_000, 2_200, 2_400, 2_600, 2_800]) {
      await page.getByRole('slider', { name: 'Simulated time' }).fill(`${at}`);
      expect(await page.evaluate(textsOnRing), `at ${at} ms`).to.deep.equal([]);
    }
  });

  it('shows a dead slave’s range pass from previous to own, and onward', async () => {
    await page.getByRole('button', { name: '2. A death' }).click();
    await page.locator('.breakage li', { hasText: 's4' }).waitFor({ state: 'detached' });
    await page.locator('.breakage li', { hasText: 's3' }).getByRole('button', { name: 'Kill' }).click();
    await page.locator('article', { hasText: 'All replicas restored' }).waitFor();
    const ranges = page.locator('.own-and-previous li:not(.dead) dd', { hasText: 's3: ' });
    const places: string[] = [];
    for (let at = 2_100; at < 6_000 && !/copying.*,own previous$/.test(places.join()); at += 30) {
      await page.getByRole('slider', { name: 'Simulated time' }).fill(`${at}`);
      const tables = await ranges.evaluateAll((all) => all.map(({ className }) => className));
      const place = [...new Set(tables)].sort().join(' ');
      if (place !== places.at(-1)) places.push(place);
    }
    expect(places.join(' → ')).to.match(/^previous → .*copying own.* → own previous$/);
  });

  it('leads through its scenes, however fast the user goes on', async () => {
    await page.getByRole('button', { name: '6. All replicas gone' }).click();
    const next = page.getByRole('button', { name: 'Next' });
    for (const text of ['hello', 'red partitions', 'gets an error']) {
      await page.locator('.caption', { hasText: text }).waitFor();
      await next.click();
    }
    await page.getByRole('figure').filter({ hasText: 'GET hello, successor: CLUSTERDOWN' }).waitFor();
    await shows('healthy');
    expect(complaints).to.deep.equal([]);
  });

  it('opens a failing seed two seconds before it breaks', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'piazza-lab-'));
    const broken = await serveWorldWith(BUG, folder);
    try {
      const address = `http://127.0.0.1:${broken.port}/lab.html#${BREAKING}&faults&find`;
      const { page: found } = await openPage(browser, address);
      const notice = await found.getByRole('alert').innerText();
      const [, at] = /^Broken at (\d+\.\d+) s\. Bug: s\d goes on under epoch/.exec(notice) ?? [];
      const shown = Number.parseFloat(await found.locator('.transport output').innerText());
      expect(shown).to.be.within(Number(at) - 2.1, Number(at) - 1.5);
    } finally {
      await broken.close();
      rmSync(folder, { recursive: true, force: true });
    }
  });
});
