/** Edits that meet other edits, text that is not saved yet, and a user who may only read, at a ring. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';

import { DataPage } from '../../browser/data-page.ts';
import { CHROMIUM, openBrowser, openPage } from '../../support/browser.ts';
import { ClusterProcesses, HOST } from '../../support/processes/cluster-processes.ts';
import { until } from '../../support/processes/program.ts';
import { hasTool } from '../../support/processes/tools.ts';

describe('the dashboard of a ring', () => {
  let dir: string | undefined;
  let cluster: ClusterProcesses;
  let browser: Browser;
  let redis: Redis;
  let page: Page;
  let data: DataPage;

  const go = (name: string): Promise<void> => page.getByRole('link', { name, exact: true }).click();
  const search = () => page.locator('.keys').getByRole('searchbox');

  async function visit(options?: BrowserContextOptions): Promise<void> {
    await page?.close();
    ({ page } = await openPage(browser, `http://${HOST}:${cluster.ports.httpPort}/`, options));
    data = new DataPage(page);
  }

  before(async function () {
    if (!hasTool(CHROMIUM)) this.skip();
    dir = mkdtempSync(join(tmpdir(), 'piazza-editing-'));
    writeFileSync(join(dir, 'secret'), 'a secret that is long enough for a cluster', { mode: 0o600 });
    const secret = ['--secret-file', join(dir, 'secret')];
    [browser, cluster] = await Promise.all([
      openBrowser(),
      ClusterProcesses.start({ slaves: 2, coordination: secret, slave: secret }),
    ]);
    redis = new Redis({ host: HOST, port: cluster.ports.port });
    await visit();
  });

  after(async () => {
    redis?.disconnect();
    await Promise.all([browser?.close(), cluster?.end()]);
    if (dir !== undefined) rmSync(dir, { recursive: true });
  });

  it('says that an empty cluster has 0 keys', () =>
    page
      .locator('.middle')
      .getByText(/^0 keys/)
      .waitFor());

  it('has its navigation in one line, and all columns of the machines, at 1,280 pixels', async () => {
    await page.locator('.visitor').waitFor();
    expect((await page.locator('.top').boundingBox()).height).to.be.below(70);
    await go('Machines');
    const rows = page.locator('.machines .rows');
    await rows.getByText('of data').first().waitFor();
    expect(await rows.evaluate((one) => one.scrollWidth - one.clientWidth)).to.equal(0);
  });

  it('scans again on Enter, and counts no key that is gone', async () => {
    await redis.mset('j0', 0, 'j1', 1, 'text', 'first');
    await redis.hset('hash', 'field', 'first');
    await go('Data');
    await search().fill('j');
    await page.getByText('2 keys found.').waitFor();
    await redis.set('j2', 2);
    await search().press('Enter');
    await page.getByText('3 keys found.').waitFor();
    await data.open('j2');
    await redis.del('j0');
    await data.press('Reload');
    await page.getByText('2 keys found.').waitFor();
    await search().fill('');
  });

  it('saves a time to live together with the value', async () => {
    await data.open('text');
    await data.panel.getByLabel('Value').fill('second');
    await data.panel.getByLabel('Time to live').fill('600');
    await data.press('Save');
    await data.see('Saved.');
    expect(await redis.get('text')).to.equal('second');
    expect(await redis.ttl('text')).to.be.within(1, 600);
  });

  it('shows the string that another client has written, and then replaces it', async () => {
    await data.open('j1');
    await data.panel.getByLabel('Value').fill('mine');
    await redis.set('j1', 'theirs');
    await data.press('Save');
    expect(await data.panel.getByLabel('Stored now').inputValue()).to.equal('theirs');
    await data.press('Save anyway');
    await data.see('Saved.');
    expect(await redis.get('j1')).to.equal('mine');
  });

  it('asks before it drops what is typed', async () => {
    await data.panel.getByLabel('Value').fill('typed');
    await data.press('Reload');
    await data.press('Keep editing', data.dialog);
    expect(await data.panel.getByLabel('Value').inputValue()).to.equal('typed');
    await page.locator('.keys td[title=hash]').click();
    await data.press('Discard', data.dialog);
    await data.row('first').waitFor();
  });

  it("shows a field's new value, and replaces only the value that it has shown", async () => {
    await data.row('first').click();
    await data.dialog.waitFor();
    for (const theirs of ['second', 'third']) {
      await redis.hset('hash', 'field', theirs);
      await data.fill({ Value: 'mine' });
      await until(
        'it is shown',
        async () => (await data.dialog.getByLabel('Stored now').inputValue()) === theirs,
      );
      expect(await redis.hget('hash', 'field')).to.equal(theirs);
    }
    await data.save({});
    expect(await redis.hget('hash', 'field')).to.equal('mine');
  });

  it('keeps the focus while it asks whether to delete', async () => {
    await data.panel.getByRole('button', { name: 'Delete key…' }).press('Enter');
    await data.panel.locator('button:focus', { hasText: 'Keep' }).press('Enter');
    await data.panel.locator('button:focus', { hasText: 'Delete key…' }).waitFor();
  });

  it('offers no change to a user who may only read, and says which pages that user may not see', async () => {
    await redis.acl('SETUSER', 'reader', 'on', '>pw', '~*', '+@read', '+piazza|status');
    await redis.acl('SETUSER', 'default', '>other');
    await visit({ httpCredentials: { username: 'reader', password: 'pw' } });
    const offers = () => page.getByRole('button', { name: /^(Save|Delete|Drain|New key|Add)/ }).count();
    await page.locator('.visitor').waitFor();
    await page.getByRole('button', { name: /^s2 / }).first().click();
    expect(await offers()).to.equal(0);
    for (const name of ['Hot keys', 'Slow log', 'Statistics']) {
      await go(name);
      await page.locator('h2', { hasText: `${name} your user may not see this` }).waitFor();
    }
    await go('Data');
    await data.open('text');
    expect(await data.panel.getByLabel('Value').isEditable()).to.equal(false);
    expect(await offers()).to.equal(0);
    await data.open('hash');
    await data.row('mine').click();
    await data.dialog.getByText('View field').waitFor();
    expect(await offers()).to.equal(0);
  });
});
