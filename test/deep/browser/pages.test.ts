/** The pages beside overview and data, at one `piazza-server` with a password. */
import { expect } from 'chai';
import { Redis } from 'ioredis';
import type { Browser, Page } from 'playwright-core';

import { CHROMIUM, openBrowser, openPage } from '../../support/browser.ts';
import { type PiazzaServer, removeAll, startPiazzaServers } from '../../support/processes/piazza-servers.ts';
import { pause } from '../../support/processes/program.ts';
import { hasTool } from '../../support/processes/tools.ts';
import { DataPage } from '../../browser/data-page.ts';

const PASSWORD = 'a-long-password';
const NAME = '<b>shop</b>';

/** Longer than the page waits between two attempts. */
const SLOW_LINK_MS = 4_500;

describe('the reports in the dashboard', function () {
  let servers: readonly PiazzaServer[] = [];
  let browser: Browser;
  let redis: Redis;
  let page: Page;
  let origin: string;

  const go = (name: string): Promise<void> => page.getByRole('link', { name, exact: true }).click();
  const row = (text: string) => page.locator('tbody tr', { hasText: text });

  before(async function () {
    if (!hasTool(CHROMIUM)) this.skip();
    [browser, servers] = await Promise.all([openBrowser(), startPiazzaServers(1, ['--password', PASSWORD])]);
    const [{ host, port, httpPort }] = servers;
    redis = new Redis({ host, port, password: PASSWORD, connectionName: NAME });
    await redis.acl('SETUSER', 'ada', 'on', `>${PASSWORD}`, '~*', '+@all');
    origin = `${host}:${httpPort}`;
    // The browser keeps this login, as it would one that was typed.
    ({ page } = await openPage(browser, `http://ada:${PASSWORD}@${origin}/status`));
    await page.goto(`http://${origin}/`);
  });

  after(async () => {
    redis?.disconnect();
    await Promise.all([browser?.close(), removeAll(servers)]);
  });

  it('list the clients, and filter them', async () => {
    await go('Clients');
    await row('ada').waitFor();
    await page.getByLabel('Filter').fill('SHOP');
    await page.getByText('1 connection', { exact: true }).waitFor();
    expect(await row(NAME).innerText()).to.match(/\tdefault\t.*\tacl\|setuser\t0\t/);
  });

  it('count commands and errors, and chart errors, p99, memory and evictions', async () => {
    await redis.set('text', 'a');
    await Promise.allSettled([redis.lpush('text', 'a'), redis.lpush('text', 'b')]);
    await go('Statistics');
    expect(await row('lpush').innerText()).to.match(/^lpush\t2\t.*\t2$/);
    expect(await row('WRONGTYPE').innerText()).to.equal('WRONGTYPE\t2');
    const load = setInterval(() => void Promise.allSettled([redis.lpush('text', 'a'), redis.incr('n')]), 20);
    try {
      for (const title of [/Errors per second [1-9]/, /p99 .* \d/, /MiB [1-9]\d/, /Evictions per second 0/])
        await page.getByRole('heading', { name: title }).waitFor();
    } finally {
      clearInterval(load);
    }
  });

  it('have a line for each slow command, and group them by script', async () => {
    await redis.config('SET', 'slowlog-log-slower-than', '0');
    for (const script of ['return 1', 'return 1', 'return 2'])
      await redis.eval(script, 0, Buffer.alloc(99, 0xff), 'x'.repeat(120));
    await redis.config('SET', 'slowlog-log-slower-than', '100000');
    await go('Slow log');
    await page.getByLabel('Filter').fill('return');
    await page.getByText('3 commands', { exact: true }).waitFor();
    const line = row('"return 2" 0 (99 B) xxx');
    expect((await line.boundingBox())?.height).to.be.below(40);
    await line.getByRole('button').click();
    await row('\\xff\\xff').waitFor();
    await page.getByLabel('Order').selectOption('grouped');
    expect(await row('EVAL "return 1"').locator('td').nth(1).innerText()).to.equal('2');
  });

  it('have maxmemory, the last backup, and the findings', async () => {
    await redis.config('SET', 'maxmemory', '64mb');
    await go('Machines');
    await page.getByText(/^64.0 MiB, noeviction, .* used$/).waitFor();
    expect(await page.getByLabel('Cluster').innerText()).to.match(/Last backup\s+never/);
    await page.getByLabel('Findings').getByText('No backup has been made.').waitFor();
  });

  it('show the count of a HyperLogLog, and the time of a stream’s entry', async () => {
    await redis.pfadd('visitors', 'a', 'b', 'c');
    await redis.xadd('orders', `${Date.UTC(2030, 5, 15, 12)}-0`, 'a', 'b');
    await go('Data');
    const data = new DataPage(page);
    await data.open('visitors');
    await page.getByText('A HyperLogLog of about 3 elements.').waitFor();
    await data.open('orders');
    expect(await data.rows.locator('time').innerText()).to.match(/^1[56] Jun 2030/);
  });

  it('open on a link that is slower than the attempts to connect', async () => {
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- The delay must outlast a timer of the page.
    await page.route('**/recording', (route) => pause(SLOW_LINK_MS).then(() => route.continue()));
    await go('Overview');
    await page.reload();
    expect(await page.locator('.middle strong', { hasText: 'healthy' }).innerText()).to.equal('healthy');
    await page.unroute('**/recording');
  });

  it('name who is logged in, and log out without a wrong password', async () => {
    expect(await page.locator('.visitor small').innerText()).to.match(/^ada at .+:\d+$/);
    const refused = page.waitForEvent('requestfailed', (request) => request.isNavigationRequest());
    await page.getByRole('button', { name: 'Log out' }).click();
    expect((await refused).failure()?.errorText).to.include('AUTH');
    expect(await redis.acl('LOG')).to.deep.equal([]);
  });
});
