/**
 * `npm run pictures`: takes the pictures for the docs, of three machines, and of a ring in which a slave is killed.
 *
 * A replay stands still at any moment, so the seconds after a death can be taken, too.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { Redis } from 'ioredis';
import type { Browser, Page } from 'playwright-core';

import { openBrowser, openPage } from '../support/browser.ts';
import { serveFolder } from '../support/folder-server.ts';
import { ClusterProcesses, HOST } from '../support/processes/cluster-processes.ts';
import { removeAll, startPiazzaServers } from '../support/processes/piazza-servers.ts';
import { pause } from '../support/processes/program.ts';
import { DataPage } from './data-page.ts';
import { BREAKING, BUG, PAGES, serveWorldWith } from './planted.ts';
import { slideTo } from './timeline.ts';

const FOLDER = 'docs/pictures';
const SIZE = { width: 1_280, height: 800 };
const KEYS = 12_000;

const take = async (page: Page, name: string): Promise<void> => {
  await page.screenshot({ path: `${FOLDER}/${name}.png`, scale: 'css' });
  console.log(name);
};

/** Keys as an application would have them, and one that reads and writes them all the time. */
async function fill(gateway: Redis): Promise<NodeJS.Timeout> {
  const value = (id: number): string => JSON.stringify({ id, name: `Customer ${id}`, city: 'Trento' });
  const pipeline = gateway.pipeline();
  for (let id = 0; id < KEYS; id += 1) pipeline.set(`user:${id}`, value(id));
  for (let id = 0; id < 300; id += 1) pipeline.set(`session:web:${id}`, `token ${id}`, 'EX', 3_600);
  pipeline.set('motd', 'Welcome to the piazza');
  await pipeline.exec();
  let id = 0;
  return setInterval(() => {
    for (let turn = 0; turn < 8; turn += 1) {
      id = (id + 7) % KEYS;
      gateway.get(`user:${id}`).catch(() => undefined);
    }
    gateway.set(`user:${id}`, value(id)).catch(() => undefined);
  }, 20);
}

/** Stands still at this time. */
async function showAt(page: Page, atMs: number): Promise<void> {
  await slideTo(page.getByRole('slider', { name: 'Time' }), atMs);
  // Columns walk to their places.
  await pause(2_000);
}

async function ofCluster(browser: Browser): Promise<void> {
  const cluster = await ClusterProcesses.start({ slaves: 4, coordination: ['--replicas', '2'] });
  const gateway = new Redis({ host: HOST, port: cluster.ports.port });
  try {
    const load = await fill(gateway);
    const address = `http://${HOST}:${cluster.ports.httpPort}/`;
    const { page } = await openPage(browser, address, { viewport: SIZE });
    await pause(20_000);
    const killedAt = Date.now();
    await cluster.kill('s3');
    await page.locator('article', { hasText: 'All replicas restored' }).waitFor();
    await pause(2_000);
    await showAt(page, killedAt + 2_800);
    await take(page, 'healing');
    clearInterval(load);
  } finally {
    gateway.disconnect();
    await cluster.end();
  }
}

/** Three machines with the data of a shop. */
async function ofMachines(browser: Browser): Promise<void> {
  const servers = await startPiazzaServers(3);
  const [{ host, port, httpPort }] = servers;
  const redis = new Redis({ host, port });
  try {
    const load = await fill(redis);
    await fillShop(redis);
    const { page } = await openPage(browser, `http://${host}:${httpPort}/`, { viewport: SIZE });
    // Until the filling has left the charts.
    await pause(125_000);
    await take(page, 'overview');
    clearInterval(load);
    await page.getByRole('link', { name: 'Data' }).click();
    await new DataPage(page).open('customer:42');
    await pause(1_000);
    await take(page, 'data');
  } finally {
    redis.disconnect();
    await removeAll(servers);
  }
}

async function fillShop(redis: Redis): Promise<void> {
  const ids = Array.from({ length: 2_400 }, (_, id) => id);
  await redis
    .pipeline()
    .hset('customer:42', {
      name: 'Ada Lovelace',
      email: 'ada@example.com',
      address: JSON.stringify({ street: 'Via Belenzani 19', city: 'Trento', country: 'IT' }),
      plan: 'business',
      orders: 17,
      since: '2024-03-09',
      avatar: Buffer.concat([Buffer.from('\x89PNG\r\n\x1a\n', 'latin1'), Buffer.alloc(48_000)]),
    })
    .expire('customer:42', 86_400)
    .rpush('mail:outbox', ...ids.slice(0, 318).map((id) => `welcome ${id}`))
    .sadd('online', ...ids.slice(0, 1_207))
    .zadd('bestsellers', ...ids.flatMap((id) => [(id * 37) % 900, `article ${id}`]))
    .set('lock:invoices', 'worker-3', 'EX', 600)
    .exec();
}

/** A run that breaks an invariant, because a rule of the protocol was left out. */
async function ofLaboratory(browser: Browser): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'piazza-lab-'));
  const server = await serveWorldWith(BUG, folder);
  const address = `http://${HOST}:${server.port}/lab.html`;
  try {
    const { page } = await openPage(browser, `${address}#${BREAKING}&faults&find`, { viewport: SIZE });
    const [, seconds] = /^Broken at (\d+\.\d+) s/.exec(await page.getByRole('alert').innerText()) ?? [];
    await page.getByRole('slider').fill(`${Math.floor(Number(seconds) * 1_000)}`);
    await pause(1_500);
    await take(page, 'lab-broken');
  } finally {
    await server.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

/** A dead slave's range in its successor's `own`, while it is being copied onward. */
async function ofTables(browser: Browser): Promise<void> {
  const server = await serveFolder(PAGES);
  try {
    const { page } = await openPage(browser, `http://${HOST}:${server.port}/lab.html`, { viewport: SIZE });
    await page.getByRole('button', { name: '2. A death' }).click();
    await page.locator('.breakage li', { hasText: 's3' }).waitFor();
    await page.locator('.breakage li', { hasText: 's4' }).waitFor({ state: 'detached' });
    await page.getByRole('combobox', { name: 'Speed' }).selectOption('1');
    await page.locator('.breakage li', { hasText: 's2' }).getByRole('button', { name: 'Kill' }).click();
    await page.locator('article', { hasText: 'All replicas restored' }).waitFor();
    await page.getByRole('slider').fill('2300');
    for (let at = 2_310; (await page.locator('.copying span', { hasText: 's2' }).count()) === 0; at += 10)
      await page.getByRole('slider').fill(`${at}`);
    await pause(2_000);
    await take(page, 'lab');
  } finally {
    await server.close();
  }
}

mkdirSync(FOLDER, { recursive: true });
const browser = await openBrowser();
await ofMachines(browser);
await ofCluster(browser);
await ofTables(browser);
await ofLaboratory(browser);
await browser.close();
