/** Large collections in the data browser: a page costs a page. */
import { expect } from 'chai';
import { Redis } from 'ioredis';
import type { Browser } from 'playwright-core';

import { CHROMIUM, openBrowser, openPage } from '../../support/browser.ts';
import { type PiazzaServer, removeAll, startPiazzaServers } from '../../support/processes/piazza-servers.ts';
import { hasTool } from '../../support/processes/tools.ts';
import { ChartView } from '../../browser/chart-view.ts';
import { DataPage } from '../../browser/data-page.ts';

const MILLION = 1_000_000;
const BATCH = 20_000;

/** Of the other types, which take long to fill. `ELEMENTS=1000000` tries them with as many as the list. */
const SOME = Number(process.env['ELEMENTS'] ?? 2 * BATCH);

/** Enough for a chart to be read in several slices. */
const SERIES_SAMPLES = Math.max(SOME, 7 * BATCH);

/** What all replies to the page may have together, for each test. */
const RECEIVED_BYTES_MAX = 20_000;

describe('large collections in the data browser', function () {
  let server: PiazzaServer;
  let browser: Browser;
  let redis: Redis;
  let data: DataPage;
  let received = 0;

  async function open(
    key: string,
    command: string,
    argsOf: (at: number) => readonly string[],
  ): Promise<void> {
    const size = key === 'list' ? MILLION : SOME;
    for (let from = 0; from < size; from += BATCH)
      await redis.call(command, [key, ...Array.from({ length: BATCH }, (_, at) => argsOf(from + at)).flat()]);
    received = 0;
    await data.page.locator('.keys').getByRole('searchbox').fill(key);
    await data.open(key);
    await data.see(new RegExp(`^${size.toLocaleString('en-US')} `));
  }

  before(async function () {
    if (!hasTool(CHROMIUM)) this.skip();
    [browser, [server]] = await Promise.all([openBrowser(), startPiazzaServers(1)]);
    redis = new Redis({ host: server.host, port: server.port });
    const { page } = await openPage(browser, `http://${server.host}:${server.httpPort}/#data`);
    page.on('response', (response) => {
      if (response.url().endsWith('/console')) received += Number(response.headers()['content-length']);
    });
    data = new DataPage(page);
  });

  after(async () => {
    redis?.disconnect();
    await Promise.all([browser?.close(), server && removeAll([server])]);
  });

  it('are paged and changed in a list, and the command line shows the first of them', async () => {
    await open('list', 'RPUSH', (at) => [`e${at}`]);
    await data.press('Last');
    await data.remove('e999990');
    await data.find('500000');
    await data.change('e500000', { Element: 'middle' });
    expect(await redis.lindex('list', 500_000)).to.equal('middle');
    expect(await redis.lrange('list', 999_989, 999_990)).to.deep.equal(['e999989', 'e999991']);
    expect(received).to.be.below(RECEIVED_BYTES_MAX);
    await data.page.getByRole('link', { name: 'Command line' }).click();
    await data.page.getByLabel('Command', { exact: true }).fill('lrange list 0 -1');
    await data.page.keyboard.press('Enter');
    await data.page.getByText('989,999 more not shown').waitFor();
    await data.page.getByRole('link', { name: 'Data' }).click();
  });

  it('are paged, found and changed in a hash', async () => {
    await open('hash', 'HSET', (at) => [`f${at}`, 'v']);
    await data.see('Page 1');
    const first = (await data.cells()).map(([field]) => field);
    await data.press('Next');
    await data.see('Page 2');
    expect((await data.cells()).filter(([field]) => first.includes(field))).to.deep.equal([]);
    await data.find('f32123');
    await data.change('f32123', { Value: 'found' });
    expect(await redis.hget('hash', 'f32123')).to.equal('found');
    await data.find('none*');
    await data.see('Nothing found so far');
    expect(received).to.be.below(RECEIVED_BYTES_MAX);
  });

  it('are found and changed in a set', async () => {
    await open('set', 'SADD', (at) => [`m${at}`]);
    await data.find('m32123');
    await data.change('m32123', { Member: 'found' });
    expect(await redis.smismember('set', 'm32123', 'found')).to.deep.equal([0, 1]);
    expect(received).to.be.below(RECEIVED_BYTES_MAX);
  });

  it('are paged and changed in a sorted set', async () => {
    await open('zset', 'ZADD', (at) => [`${at}`, `m${at}`]);
    await data.press('Last');
    await data.change(`m${SOME - 1}`, { Score: '-1' });
    expect(await redis.zrange('zset', 0, 0)).to.deep.equal([`m${SOME - 1}`]);
    expect(received).to.be.below(RECEIVED_BYTES_MAX);
  });

  it('are drawn with their only peak in a time series, from a few hundred buckets', async () => {
    const sampleOf = (at: number): readonly (string | number)[] => [
      'series',
      at,
      at === 123_456 ? 1_000 : 10,
    ];
    await redis.call('TS.CREATE', 'series');
    for (let from = 0; from < SERIES_SAMPLES; from += BATCH)
      await redis.call('TS.MADD', Array.from({ length: BATCH }, (_, at) => sampleOf(from + at)).flat());
    received = 0;
    await data.page.locator('.keys').getByRole('searchbox').fill('series');
    await data.open('series');
    await data.see(`${SERIES_SAMPLES.toLocaleString('en-US')} samples: the lowest and highest`);
    const chart = new ChartView(data.page, 'samples');
    expect((await chart.labels()).values).to.include('1K');
    expect(await chart.heightDrawn(0, 1)).to.be.above(0.8);
    expect(received).to.be.below(3 * RECEIVED_BYTES_MAX);
  });

  it('are opened by their name among more keys than the list scans', async () => {
    await redis.mset(Array.from({ length: 3 * BATCH }, (_, at) => [`other${at}`, '']).flat());
    let last: string;
    for await (const keys of redis.scanStream({ count: BATCH, match: 'other*' })) last = keys.at(-1) ?? last;
    await data.page.locator('.keys').getByRole('searchbox').fill(last);
    await data.open(last);
  });
});
