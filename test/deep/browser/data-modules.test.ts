/** The types of Redis' modules in the data browser, and charts, in a real browser at a `piazza-server`. */
import { expect } from 'chai';
import { Redis } from 'ioredis';
import type { Browser } from 'playwright-core';

import { CHROMIUM, openBrowser, openPage } from '../../support/browser.ts';
import { type PiazzaServer, removeAll, startPiazzaServers } from '../../support/processes/piazza-servers.ts';
import { hasTool } from '../../support/processes/tools.ts';
import { ChartView } from '../../browser/chart-view.ts';
import { DataPage } from '../../browser/data-page.ts';

const START = Date.UTC(2025, 0, 1);

describe('the dashboard, for time series and the other types of modules', function () {
  let server: PiazzaServer;
  let browser: Browser;
  let redis: Redis;
  let data: DataPage;
  let complaints: readonly string[];
  let chart: ChartView;

  async function draw(
    key: string,
    samples: readonly (readonly [at: number, value: number])[],
  ): Promise<void> {
    await redis.call('TS.CREATE', key, 'LABELS', 'room', '<img src=x>');
    await redis.call(
      'TS.MADD',
      samples.flatMap((sample) => [key, ...sample]),
    );
    await data.page.locator('.keys').getByRole('searchbox').fill(key);
    await data.open(key);
    await data.panel.locator('canvas').waitFor();
  }

  before(async function () {
    if (!hasTool(CHROMIUM)) this.skip();
    [browser, [server]] = await Promise.all([openBrowser(), startPiazzaServers(1)]);
    redis = new Redis({ host: server.host, port: server.port, db: 9 });
    const watched = await openPage(browser, `http://${server.host}:${server.httpPort}/#data`);
    ({ complaints } = watched);
    data = new DataPage(watched.page);
    chart = new ChartView(watched.page, 'samples');
    await data.select(9);
  });

  afterEach(async () => {
    expect([await data.page.locator('img').count(), complaints]).to.deep.equal([0, []]);
  });

  after(async () => {
    redis?.disconnect();
    await Promise.all([browser?.close(), server && removeAll([server])]);
  });

  it('draws two bursts of a series with nothing between them, and zooms in on one', async () => {
    const timeOf = (index: number): number => START + index * 1_000 + (index < 200 ? 0 : 30 * 86_400_000);
    await draw(
      'bursts',
      Array.from({ length: 500 }, (_, index) => [timeOf(index), index % 100]),
    );
    await data.see('<img src=x>');
    expect(await chart.heightDrawn(0, 0.05)).to.be.above(0.7);
    expect(await chart.heightDrawn(0.05, 0.95)).to.equal(0);
    expect(await chart.heightDrawn(0.95, 1)).to.be.above(0.7);
    await chart.zoom(0.005, 0.1);
    await data.see(/^200 samples$/);
    expect(await chart.heightDrawn(0.4, 0.6)).to.be.above(0.7);
    await data.press('Show all');
    await data.panel.getByRole('heading', { name: '500 samples' }).waitFor();
  });

  for (const count of [30, 3_000])
    it(`shows a burst that is narrower than a pixel between two gaps, among ${count} samples`, async () => {
      const timeOf = (index: number): number => START + index + (index % 3) * 86_400_000;
      await draw(
        `narrow${count}`,
        Array.from({ length: count }, (_, index) => [timeOf(index), index % 10]),
      );
      expect(await chart.heightDrawn(0.45, 0.55)).to.be.above(0.7);
      expect(await chart.heightDrawn(0.05, 0.45)).to.equal(0);
      for (const label of (await chart.labels()).times) expect(label).to.match(/^\d\d:00$| 202\d$/);
    });

  it('keeps one peak among thousands of samples', async () => {
    await draw(
      'peak',
      Array.from({ length: 2_001 }, (_, at) => [at, at === 1_002 ? 1_000 : 10]),
    );
    expect((await chart.labels()).values).to.include('1K');
    expect(await chart.heightDrawn(0.45, 0.55)).to.be.above(0.8);
    expect(await chart.readAt(0.501)).to.equal('From 1000: 10 to 1000 in 5 samples');
  });

  it('tells close values apart, and lets a sample be read with the pointer or the keyboard', async () => {
    await draw('close', [
      [START, 1_000_001],
      [START + 1_000, 1_000_900.25],
    ]);
    expect((await chart.labels()).values).to.include.members(['1,000,200', '1,000,800']);
    expect(await chart.readAt(0.9)).to.match(/ 202\d, .*:01 \(1735689601000\): 1000900.25$/);
    expect(await chart.readAfter('ArrowLeft')).to.match(/\(1735689600000\): 1000001$/);
  });

  it('draws a single sample, and the largest values', async () => {
    await draw('single', [[5, 0]]);
    expect(await chart.heightDrawn(0.4, 0.6)).to.be.above(0);
    await draw('large', [
      [1, -1e308],
      [2, 1e308],
    ]);
    expect((await chart.labels()).values).to.include.members(['-1E308', '1E308']);
  });

  it('pages through the members of a vector set, and shows the vector of one', async () => {
    for (let at = 100; at < 160; at += 1)
      await redis.call('VADD', 'vectors', 'VALUES', 2, 0, at, `m${at}`, 'SETATTR', '{"a":"<img src=x>"}');
    await data.page.locator('.keys').getByRole('searchbox').fill('');
    await data.open('vectors');
    await data.see('quant-type');
    await data.press('Next');
    await data.see('Page 2 · 10 shown');
    expect((await data.cells())[0]).to.deep.equal(['m150', '{"a":"<img src=x>"}']);
    await data.find('m128');
    await data.see('Page 1 · 32 shown');
    await data.row('m128').click();
    expect(await data.dialog.getByLabel('Vector').inputValue()).to.equal('0 128');
    await data.press('Close', data.dialog);
  });

  it('names the types in plain words, and describes a Bloom filter', async () => {
    await redis.call('BF.ADD', 'my-filter', 'item');
    await redis.call('FT.SUGADD', 'my-words', 'word', 1);
    await redis.call('TS.CREATE', 'my-series');
    await redis.call('JSON.SET', 'my-document', '$', '1');
    await data.page.locator('.keys').getByRole('searchbox').fill('my-');
    await data.open('my-filter');
    await data.see('Number of filters');
    const names = await data.page.locator('.keys .type').allInnerTexts();
    expect(names).to.deep.equal(['JSON', 'Bloom filter', 'time series', 'suggestions']);
  });

  it('lets the charts of Statistics be read, with the pointer and the keyboard', async () => {
    const watched = await openPage(browser, `http://${server.host}:${server.httpPort}/#statistics`);
    await watched.page.getByRole('heading', { name: /MiB [1-9]/ }).waitFor();
    const chart = new ChartView(watched.page, 'Memory of the largest process');
    expect((await chart.labels()).values.join()).to.match(/^0,\d+,[\d.]+K?$/);
    expect(await chart.readAfter('ArrowLeft')).to.match(/^\d\d:\d\d:\d\d · [1-9][\d,]+$/);
    expect(await chart.readAt(0.999)).to.match(/^\d\d:\d\d:\d\d · [1-9][\d,]+$/);
    expect(watched.complaints).to.deep.equal([]);
    await watched.page.close();
  });
});
