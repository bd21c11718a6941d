/** The page about search, in a real browser, at a `piazza-server` whose dashboard may not write. */
import { expect } from 'chai';
import { Redis } from 'ioredis';
import type { Browser, Locator, Page } from 'playwright-core';

import { CHROMIUM, openBrowser, openPage } from '../support/browser.ts';
import { type PiazzaServer, removeAll, startPiazzaServers } from '../support/processes/piazza-servers.ts';
import { hasTool } from '../support/processes/tools.ts';

const HOSTILE = '<img src=x onerror=alert(1)> é🍕';

describe('the page about search', function () {
  let server: PiazzaServer;
  let browser: Browser;
  let redis: Redis;
  let page: Page;
  let complaints: readonly string[];

  const rows = (name: string): Locator => page.getByRole('table', { name }).locator('tbody tr');

  async function search(index: string, query: string): Promise<void> {
    await page.getByLabel('Index', { exact: true }).selectOption({ label: index });
    await page.getByLabel('Query').fill(query);
    await page.getByRole('button', { name: 'Search', exact: true }).click();
  }

  before(async function () {
    if (!hasTool(CHROMIUM)) this.skip();
    [browser, [server]] = await Promise.all([openBrowser(), startPiazzaServers(1, ['--http-writes', 'no'])]);
    redis = new Redis({ host: server.host, port: server.port });
    ({ page, complaints } = await openPage(browser, `http://${server.host}:${server.httpPort}/#search`));
    await page.getByText('FT.CREATE makes an index').waitFor();
    await redis.call('FT.CREATE', 'jobs PREFIX 1 job: SCHEMA text TEXT cost NUMERIC state TAG'.split(' '));
    await redis.call('FT.CREATE', HOSTILE, 'ON', 'JSON', 'SCHEMA', '$.text', 'AS', HOSTILE, 'TEXT');
    await redis.call('JSON.SET', HOSTILE, '$', JSON.stringify({ text: HOSTILE }));
    await redis.hset('job:odd', { cost: 'much' });
    for (let cost = 0; cost < 70; cost += 1)
      await redis.hset(`job:${cost}`, { text: 'invoices for the café', cost, v: Buffer.alloc(8, 0xff) });
  });

  afterEach(async () => {
    expect(await page.locator('img').count(), 'text that became an element').to.equal(0);
    expect(complaints).to.deep.equal([]);
  });

  after(async () => {
    redis?.disconnect();
    await Promise.all([browser?.close(), server && removeAll([server])]);
  });

  it('lists new indexes with their documents and failures', async () => {
    await rows('Indexes')
      .filter({ hasText: /^jobs70.*1 Invalid numeric valueready$/ })
      .waitFor();
    expect(await rows('Indexes').count()).to.equal(2);
  });

  it("shows the fields of an index, and the pages of a query's results", async () => {
    await search('jobs', 'café @cost:[10 +inf]');
    await page.getByText('@text TEXT · @cost NUMERIC · @state TAG').waitFor();
    await page.getByText('60 documents match').waitFor();
    expect(await rows('Results').first().innerText())
      .to.include('for the café')
      .and.include('v: (8 bytes)');
    const keys = await rows('Results').locator('td:first-child').allInnerTexts();
    await page.getByRole('button', { name: 'Next' }).click();
    await page.getByText('51–60 of 60').waitFor();
    const others = await rows('Results').locator('td:first-child').allInnerTexts();
    expect(new Set([...keys, ...others]).size).to.equal(60);
  });

  it('gives hints from the schema for a misspelt field and a tag without braces', async () => {
    await search('jobs', '@txet:invoices @state:open');
    await page.getByText('This index has no field @txet. Did you mean @text?').waitFor();
    await page.getByText('@state is a TAG field: write @state:{value}').waitFor();
  });

  it('shows the error of a query in place of results, until another index is picked', async () => {
    await search('jobs', '@cost:[1');
    await page.locator('.refusal', { hasText: 'Syntax error' }).waitFor();
    await page.getByText('Close the [ with a ].').waitFor();
    expect(await rows('Results').count()).to.equal(0);
    await page.getByLabel('Index', { exact: true }).selectOption({ label: HOSTILE });
    await page.locator('.refusal').waitFor({ state: 'detached', timeout: 10_000 });
  });

  it('shows names, keys and documents as text', async () => {
    await search(HOSTILE, '');
    await page.getByText('1 document matches').waitFor();
    expect(await rows('Results').locator('.key').allInnerTexts()).to.deep.equal([
      HOSTILE,
      `{"text":"${HOSTILE}"}`,
    ]);
  });
});
