/** A login that is not ASCII, double clicks, and names that look alike, at one `piazza-server`. */
import { expect } from 'chai';
import { Redis } from 'ioredis';
import type { Browser, Page } from 'playwright-core';

import { CHROMIUM, clickAgain, openBrowser } from '../../support/browser.ts';
import { type PiazzaServer, removeAll, startPiazzaServers } from '../../support/processes/piazza-servers.ts';
import { PATIENCE_MS } from '../../support/processes/program.ts';
import { hasTool } from '../../support/processes/tools.ts';
import { DataPage } from '../../browser/data-page.ts';

const PASSWORD = 'sésame:1';
const USER = 'jörg';

describe('the dashboard, for a user whose login is not ASCII', function () {
  let servers: readonly PiazzaServer[] = [];
  let browser: Browser;
  let redis: Redis;
  let page: Page;
  let data: DataPage;
  let origin: string;

  before(async function () {
    if (!hasTool(CHROMIUM)) this.skip();
    [browser, servers] = await Promise.all([openBrowser(), startPiazzaServers(1, ['--password', PASSWORD])]);
    const [{ host, port, httpPort }] = servers;
    redis = new Redis({ host, port, password: PASSWORD });
    await redis.acl('SETUSER', USER, 'on', `>${PASSWORD}`, '~*', '+@all');
    await redis.pipeline().set('kept', 'x').sadd('set', 'a', 'a ').exec();
    origin = `${host}:${httpPort}`;
    // The browser keeps this login, as it would one that was typed.
    const login = [USER, PASSWORD].map(encodeURIComponent).join(':');
    const context = await browser.newContext();
    context.setDefaultTimeout(PATIENCE_MS);
    page = await context.newPage();
    await page.goto(`http://${login}@${origin}/status`);
    await page.goto(`http://${origin}/#data`);
    data = new DataPage(page);
  });

  after(async () => {
    redis?.disconnect();
    await Promise.all([browser?.close(), removeAll(servers)]);
  });

  it('lists the keys, and runs commands at /console as that user', async () => {
    await page.getByText('2 keys found.').waitFor();
    expect(await page.locator('.visitor small').innerText()).to.match(/^jörg at /);
    for (const user of ['default', USER]) {
      const authorization = `Basic ${Buffer.from(`${user}:${PASSWORD}`).toString('base64')}`;
      const response = await fetch(`http://${origin}/console`, {
        method: 'POST',
        headers: { authorization, 'content-type': 'application/json' },
        body: JSON.stringify({ commands: [['ACL', 'WHOAMI']] }),
      });
      expect(await response.json()).to.deep.equal([Buffer.from(user).toString('latin1')]);
    }
    expect(await redis.acl('LOG')).to.deep.equal([]);
    expect(servers[0]?.program.tail).to.include('change user jörg');
  });

  it('deletes no key on a double click', async () => {
    await data.open('kept');
    await data.panel.getByRole('button', { name: 'Delete key…' }).dblclick();
    await data.panel.getByRole('button', { name: 'Delete for good' }).waitFor();
    expect(await redis.exists('kept')).to.equal(1);
    await data.press('Delete for good');
    await page.getByText('Select a key').waitFor();
    expect(await redis.exists('kept')).to.equal(0);
  });

  it('neither deletes nor adds an element on a double click, wherever its button appears', async () => {
    await data.open('set');
    await data.row('"a "').click();
    await data.press('Delete', data.dialog);
    await clickAgain(data.dialog.getByRole('button', { name: 'Delete for good' }));
    await data.press('Cancel', data.dialog);
    await data.press('Add');
    await clickAgain(data.dialog.getByRole('button', { name: 'Save' }));
    await data.save({ Member: 'b' });
    expect(await redis.smembers('set')).to.have.members(['a', 'a ', 'b']);
  });

  it('takes Enter in a new name for its end, and shows a line break that is meant', async () => {
    await data.press('New key', page.locator('.keys'));
    await data.dialog.getByLabel('Name').pressSequentially('nk');
    await page.keyboard.press('Shift+Enter');
    await data.dialog.getByText('is "nk\\n"').waitFor();
    await page.keyboard.press('Backspace');
    await page.keyboard.press('Enter');
    await page.keyboard.type('a value');
    await data.save({});
    expect([await redis.keys('nk*'), await redis.get('nk')]).to.deep.equal([['nk'], 'a value']);
  });

  it('shows no key like another', async () => {
    for (const key of ['nk\n', 'nk ', 'nk\u200b', 'nk\\n']) await redis.set(key, '');
    await page.locator('.keys').getByRole('searchbox').fill('nk');
    await page.getByText('5 keys found.').waitFor();
    const names = await page.locator('.keys button.key').allTextContents();
    expect(names).to.have.members(['nk', '"nk\\n"', '"nk "', '"nk\\xe2\\x80\\x8b"', 'nk\\n']);
    await data.open('"nk\\n"');
  });

  it('forgets the login with Log out', async () => {
    const other = await page.context().newPage();
    const visit = (path: string): Promise<unknown> =>
      other.goto(`http://${origin}${path}`).then((response) => response?.status(), String);
    expect(await visit('/status')).to.equal(200);
    const refused = page.waitForEvent('requestfailed', (request) => request.isNavigationRequest());
    await page.getByRole('button', { name: 'Log out' }).click();
    await refused;
    for (const path of ['/status', '/']) expect(await visit(path)).to.include('INVALID_AUTH_CREDENTIALS');
  });
});
