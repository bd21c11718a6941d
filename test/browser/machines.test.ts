/** The dashboard of three `piazza-server`s, opened at a standby. */
import { expect } from 'chai';
import { Redis } from 'ioredis';
import type { Browser, Page } from 'playwright-core';

import type { Status } from '../../src/common/message/admin.ts';
import { CHROMIUM, openBrowser, openPage } from '../support/browser.ts';
import { faintTexts } from '../support/faint-texts.ts';
import { type PiazzaServer, removeAll, startPiazzaServers } from '../support/processes/piazza-servers.ts';
import { hasTool } from '../support/processes/tools.ts';
import { ChartView } from './chart-view.ts';

/** A script that is longer each time, until this server has logged it. */
async function runSlowly({ host, port }: PiazzaServer): Promise<void> {
  const redis = new Redis({ host, port });
  const mark = `<b>at ${host}`;
  try {
    for (let turns = 1_000_000; !String(await redis.slowlog('GET')).includes(mark); turns *= 2)
      await redis.eval(`for i = 1, ${turns} do end`, 1, 'key', mark);
  } finally {
    redis.disconnect();
  }
}

describe('the dashboard of three machines', function () {
  let servers: readonly PiazzaServer[] = [];
  let standbys: readonly PiazzaServer[];
  let browser: Browser;
  let page: Page;

  const addressOf = ({ host, port }: PiazzaServer): string => `${host}:${port}`;
  const go = (name: string): Promise<void> => page.getByRole('link', { name }).click();

  before(async function () {
    if (!hasTool(CHROMIUM)) this.skip();
    [browser, servers] = await Promise.all([openBrowser(), startPiazzaServers(3)]);
    const { machines = [] } = JSON.parse((await servers[0].get('/status')).text) as Status;
    const leader = machines.find((machine) => machine.servers[0]?.state === 'leads')?.address;
    standbys = servers.filter((server) => addressOf(server) !== leader);
    ({ page } = await openPage(browser, `http://${standbys[0].host}:${standbys[0].httpPort}/`));
  });

  after(() => Promise.all([browser?.close(), removeAll(servers)]));

  it('shows the master and its replicas in place of a ring, and charts with axes', async () => {
    await page.locator('.machine.replica').first().waitFor();
    expect(await page.locator('.machine.master').count()).to.equal(1);
    expect(await page.locator('.machine .key').allInnerTexts()).to.have.members(servers.map(addressOf));
    expect(await page.locator('.ring-face').count()).to.equal(0);
    const { values, times } = await new ChartView(page, 'latency in ms').labels();
    expect(values.join()).to.match(/^0,[\d.]+,[\d.]+$/);
    expect(times[0]).to.match(/^\d\d:\d\d:[0-5][05]$/);
  });

  it('counts the commands of a client of the master', async () => {
    const master = new Redis(await servers[0].namedMaster());
    const writing = setInterval(() => void master.set('key', 'value'), 5);
    try {
      await page.getByText(/Commands per second [1-9]\d/).waitFor();
    } finally {
      clearInterval(writing);
      await master.quit();
    }
  });

  it('has the slow commands of every machine, each once', async () => {
    for (const server of servers) await runSlowly(server);
    await go('Slow log');
    await page.getByText('from 3 of 3 servers').waitFor();
    for (const server of servers) {
      const row = page.locator('tr', { hasText: `"<b>at ${server.host}"` });
      expect(await row.count()).to.equal(1);
    }
  });

  it('counts each command once, whichever machine got it', async () => {
    for (const { host, port } of servers) {
      const redis = new Redis({ host, port });
      await redis.append('counted', 'a').finally(() => redis.disconnect());
    }
    await go('Statistics');
    await page.getByText('commands and errors from 3 of 3 servers').waitFor();
    expect(await page.locator('tr', { hasText: 'append' }).innerText()).to.match(/^append\t3\t/);
  });

  it('has a row for each machine, which turns red when it dies', async () => {
    await go('Machines');
    const row = page.locator('tr', { hasText: addressOf(standbys[1]) });
    await row.getByText('free').waitFor();
    expect((await row.locator('td').allInnerTexts()).slice(1).join('|')).to.match(
      /^(master|replica|spare)\s*\|standby\|\d+\|[\d.]+ \w+ free.*\|[\d.]+ MiB of .*\|\d+\|\d+\.\d+\.\d+/s,
    );
    await standbys[1].kill();
    const role = row.getByText('down').first();
    await role.waitFor();
    expect(await role.evaluate((cell) => getComputedStyle(cell).color)).to.equal('rgb(201, 36, 58)');
    await page
      .getByRole('alert')
      .getByText(`Start machine ${addressOf(standbys[1])} again`)
      .waitFor();
  });

  for (const colorScheme of ['light', 'dark'] as const)
    it(`fits on a phone and can be read on every page (${colorScheme})`, async () => {
      await page.setViewportSize({ width: 390, height: 844 });
      await page.emulateMedia({ colorScheme });
      for (const [name, part] of [
        ['Overview', '.machine.down'],
        ['Machines', 'tr.down'],
        ['Data', '.keys table'],
        ['Clients', 'tbody tr'],
        ['Statistics', '.counts td'],
        ['Slow log', 'td.key'],
        ['Command line', '.terminal'],
      ]) {
        await go(name);
        await page.locator(part).first().waitFor();
        expect(await page.evaluate(() => document.documentElement.scrollWidth - innerWidth), name).to.equal(
          0,
        );
        expect(await page.evaluate(faintTexts), name).to.deep.equal([]);
      }
    });
});
