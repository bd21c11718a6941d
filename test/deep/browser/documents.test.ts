/** JSON documents in the data browser, in a real browser, at a `piazza-server`. */
import { expect } from 'chai';
import { Redis } from 'ioredis';
import type { Browser, BrowserContextOptions, Locator } from 'playwright-core';

import { CHROMIUM, openBrowser, openPage } from '../../support/browser.ts';
import { faintTexts } from '../../support/faint-texts.ts';
import { type PiazzaServer, removeAll, startPiazzaServers } from '../../support/processes/piazza-servers.ts';
import { hasTool } from '../../support/processes/tools.ts';
import { DataPage } from '../../browser/data-page.ts';

const HOSTILE = `<img src=x onerror=alert(1)>'"]\\.[*]\n é🍕`;
const QUOTED = JSON.stringify(HOSTILE);
const VALUE = 'Value as JSON';
const CHANGED = /changed since it was loaded/;

describe('a JSON document in the data browser', function () {
  let server: PiazzaServer;
  let browser: Browser;
  let redis: Redis;
  let data: DataPage;
  let complaints: readonly string[];

  const stored = (key: string, path = '.'): Promise<unknown> => redis.call('JSON.GET', key, path);
  const button = (name: string): Locator => data.panel.getByRole('button', { name, exact: true });
  const line = (text: string): Locator => data.panel.locator('.node', { hasText: text }).last();

  async function visit(options: BrowserContextOptions = {}): Promise<void> {
    const address = `http://${server.host}:${server.httpPort}/#data`;
    const watched = await openPage(browser, address, { reducedMotion: 'reduce', ...options });
    ({ complaints } = watched);
    data = new DataPage(watched.page);
  }

  async function change(path: string, json: string): Promise<void> {
    await button(`Open ${path}`).click();
    await data.save({ [VALUE]: json });
  }

  before(async function () {
    if (!hasTool(CHROMIUM)) this.skip();
    [browser, [server]] = await Promise.all([openBrowser(), startPiazzaServers(1)]);
    redis = new Redis({ host: server.host, port: server.port });
    const large = {
      array: Array.from({ length: 1_000_000 }, (_, at) => at),
      object: Object.fromEntries(Array.from({ length: 100_000 }, (_, at) => [`name ${at}`, at])),
      string: 'é'.repeat(1_500_000),
    };
    for (const [key, json] of Object.entries({
      numbers: '{"2":1.0,"1":9007199254740993,"list":[1.0]}',
      hostile: `{${QUOTED}:{${QUOTED}:${QUOTED}}}`,
      jobs: '[{"id":1,"done":false},{"id":2,"done":false},{"id":3,"done":false}]',
      large: JSON.stringify(large),
    }))
      await redis.call('JSON.SET', key, '$', json);
    await visit();
  });

  afterEach(async () => {
    expect(await data.page.locator('img').count(), 'text that became an element').to.equal(0);
    expect(complaints).to.deep.equal([]);
  });

  after(async () => {
    redis?.disconnect();
    await Promise.all([browser?.close(), server && removeAll([server])]);
  });

  it('is shown and saved with its order and its digits', async () => {
    await data.open('numbers');
    await line('"list"').waitFor();
    expect(await data.panel.locator('.level .key').allTextContents()).to.deep.equal(
      '"2" 1.0 "1" 9007199254740993 "list" [1.0]'.split(' '),
    );
    expect(await data.page.evaluate(faintTexts)).to.deep.equal([]);
    await button('Open $').click();
    const text = await data.dialog.getByLabel(VALUE).inputValue();
    await data.save({ [VALUE]: text.replace('"list"', '"all"') });
    await button('Add to $["all"]').click();
    await data.dialog.getByLabel('Where').selectOption('at the head');
    await data.save({ [VALUE]: '2.0' });
    expect(await stored('numbers')).to.equal('{"2":1.0,"1":9007199254740993,"all":[2.0,1.0]}');
  });

  it('takes no broken JSON, and writes over no other member and no value that has changed', async () => {
    await button('Add to $').click();
    await data.fill({ Name: 'new', [VALUE]: '{broken' });
    expect(await data.refusal()).to.match(/line 1 column 2/);
    await button('Add to $').click();
    await data.fill({ Name: '1', [VALUE]: '0' });
    expect(await data.refusal()).to.match(/This member already exists/);
    await button('Open $["2"]').click();
    await data.dialog.waitFor();
    await redis.call('JSON.SET', 'numbers', '$["2"]', '1');
    await data.fill({ [VALUE]: '3' });
    expect(await data.refusal()).to.match(CHANGED);
    expect(await stored('numbers')).to.equal('{"2":1,"1":9007199254740993,"all":[2.0,1.0]}');
  });

  it('has any names, which the keyboard opens, and shows them as text', async () => {
    await data.open('hostile');
    await button(QUOTED).press('Enter');
    const inner = data.panel.locator('.level .level .node');
    await inner.waitFor();
    expect(await inner.locator('.key').allTextContents()).to.deep.equal([QUOTED, QUOTED]);
    await data.press('Open', inner);
    await data.save({ [VALUE]: '"changed"' });
    await data.see('"changed"');
    await button('Add to $').click();
    await data.save({ Name: `${HOSTILE}\\`, [VALUE]: 'null' });
    const added = `${JSON.stringify(`${HOSTILE}\\`)}:null`;
    expect(await stored('hostile')).to.equal(`{${QUOTED}:{${QUOTED}:"changed"},${added}}`);
    await data.press('Open', inner);
    await data.confirmDelete(data.dialog);
    await inner.waitFor({ state: 'detached' });
    expect(await stored('hostile')).to.equal(`{${QUOTED}:{},${added}}`);
  });

  it('is not changed within an element that has moved to the index', async () => {
    await data.open('jobs');
    await button('1').click();
    await button('Open $[1]["done"]').waitFor();
    await redis.call('JSON.ARRPOP', 'jobs', '$', 0);
    await button('Open $[1]["done"]').click();
    await data.fill({ [VALUE]: 'true' });
    expect(await data.refusal()).to.match(CHANGED);
    await line('"id"3').waitFor();
    await change('$[1]["done"]', 'true');
    expect(await stored('jobs')).to.equal('[{"id":2,"done":false},{"id":3,"done":true}]');
  });

  it('is paged and changed in an array of a million elements', async () => {
    await data.open('large');
    await button('"array"').click();
    await data.see('1–50 of 1,000,000');
    await data.press('Last');
    await change('$["array"][999999]', '"last"');
    await data.see('"last"');
    await data.find('500000');
    await button('Open $["array"][500001]').click();
    await data.confirmDelete(data.dialog);
    await data.see('500,001–500,050 of 999,999');
    expect(await stored('large', '$.array[500000,500001,-1]')).to.equal('[500000,500002,"last"]');
    await button('"array"').click();
  });

  it('is paged and searched in an object of 100,000 members', async () => {
    await button('"object"').click();
    await data.press('Last');
    await line('"name 99999"').waitFor();
    expect(await data.panel.locator('.level .level .node').count()).to.equal(50);
    await data.find('name 54321');
    await change('$["object"]["name 54321"]', '[]');
    expect(await stored('large', '$.object["name 54321"]')).to.equal('[[]]');
  });

  it('lets a string of megabytes be deleted, but not changed', async () => {
    await button('Open $["string"]').click();
    expect(await data.dialog.getByLabel(VALUE).isEditable()).to.equal(false);
    await data.confirmDelete(data.dialog);
    await data.dialog.waitFor({ state: 'detached' });
    expect(await redis.call('JSON.OBJKEYS', 'large')).to.deep.equal(['array', 'object']);
  });

  it('is made as a new key', async () => {
    await data.press('New key', data.page.locator('.keys'));
    await data.dialog.getByLabel('Type').selectOption('ReJSON-RL');
    await data.save({ Name: 'made', Value: '{"b": 1.0, "1": []}' });
    await line('"b"1.0').waitFor();
    expect(await stored('made')).to.equal('{"b":1.0,"1":[]}');
  });

  it('is paged, and changed by name but not by index, by a user who may not run scripts', async () => {
    await redis.acl('SETUSER', 'app', 'on', '>pw', '~*', '+@all', '-@scripting');
    await redis.acl('SETUSER', 'default', '>other');
    await data.page.close();
    await visit({ httpCredentials: { username: 'app', password: 'pw' } });
    await data.open('large');
    await button('"object"').click();
    await data.press('Next');
    await change('$["object"]["name 50"]', 'true');
    expect(await stored('large', '$.object["name 50"]')).to.equal('[true]');
    await data.open('jobs');
    await button('Open $[0]').click();
    await data.fill({ [VALUE]: '0' });
    expect(await data.refusal()).to.match(/^NOPERM /);
  });
});
