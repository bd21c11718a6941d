/** The data browser and the command line in a real browser, at a `piazza-server`. */
import { expect } from 'chai';
import { Redis } from 'ioredis';
import type { Browser, BrowserContextOptions } from 'playwright-core';

import { CHROMIUM, openBrowser, openPage } from '../../support/browser.ts';
import { faintTexts } from '../../support/faint-texts.ts';
import { type PiazzaServer, removeAll, startPiazzaServers } from '../../support/processes/piazza-servers.ts';
import { hasTool } from '../../support/processes/tools.ts';
import { DataPage } from '../../browser/data-page.ts';

const HOSTILE = `<img src=x onerror=alert(1)></td>'"\\ \u202e[*] 🍕`;
/** As a name, it is quoted, because of its invisible character. */
const LISTED = String.raw`"<img src=x onerror=alert(1)></td>'\"\\ \xe2\x80\xae[*] 🍕"`;
const BINARY = Buffer.from([0x89, 0x50, 0x00, 0x0d, 0x0a, 0xff]);

describe('the data browser', function () {
  let server: PiazzaServer;
  let browser: Browser;
  let redis: Redis;
  let data: DataPage;
  let complaints: readonly string[];

  async function visit(database: number, options: BrowserContextOptions = {}): Promise<void> {
    const address = `http://${server.host}:${server.httpPort}/#data`;
    const watched = await openPage(browser, address, { reducedMotion: 'reduce', ...options });
    ({ complaints } = watched);
    data = new DataPage(watched.page);
    await data.select(database);
  }

  before(async function () {
    if (!hasTool(CHROMIUM)) this.skip();
    [browser, [server]] = await Promise.all([openBrowser(), startPiazzaServers(1)]);
    redis = new Redis({ host: server.host, port: server.port });
  });

  after(async () => {
    redis?.disconnect();
    await Promise.all([browser?.close(), server && removeAll([server])]);
  });

  for (const [database, colorScheme] of [
    [0, 'light'],
    [5, 'dark'],
  ] as const)
    describe(`in database ${database} (${colorScheme})`, () => {
      const own = `in ${database}`;

      before(async () => {
        await redis.select(database);
        await redis
          .pipeline()
          .set(HOSTILE, own, 'EX', 1_000)
          .hset('hash', HOSTILE, own, 'old', HOSTILE)
          .rpush('list', own, HOSTILE, own)
          .sadd('set', HOSTILE, own)
          .zadd('zset', 0.1, HOSTILE, 2, own)
          .exec();
        await visit(database, { colorScheme });
      });

      afterEach(async () => {
        expect(await data.page.locator('img').count(), 'text that became an element').to.equal(0);
        expect(await data.page.evaluate(faintTexts)).to.deep.equal([]);
        expect(complaints).to.deep.equal([]);
      });

      after(() => data.page.close());

      it('changes a string, and then its time to live', async () => {
        await data.open(LISTED);
        const value = data.panel.getByLabel('Value');
        expect(await value.inputValue()).to.equal(own);
        await value.fill(HOSTILE);
        await data.press('Save');
        await data.see('Saved.');
        expect(await redis.get(HOSTILE)).to.equal(HOSTILE);
        expect(await redis.ttl(HOSTILE)).to.be.within(900, 1_000);
        await data.panel.getByLabel('Time to live').fill('');
        await data.press('Set');
        await data.page.locator('tr.open', { hasText: 'never' }).waitFor();
        expect(await redis.ttl(HOSTILE)).to.equal(-1);
      });

      it('shows and changes a hash', async () => {
        await data.open('hash');
        await data.change(own, { Value: 'two\nlines' });
        await data.add({ Field: 'new', Value: HOSTILE });
        await data.row('new').waitFor();
        await data.remove('old');
        await data.row('old').waitFor({ state: 'detached' });
        const all = { [HOSTILE]: 'two\nlines', new: HOSTILE };
        expect(await redis.hgetall('hash')).to.deep.equal(all);
        expect(await data.cells()).to.have.deep.members([
          [LISTED, 'two\nlines'],
          ['new', HOSTILE],
        ]);
      });

      it('shows when a field expires, and keeps that through an edit and a new name', async () => {
        const time = Date.UTC(2100, 5, 15);
        await redis.hset('hash', 'token', 'a');
        await redis.call('HPEXPIREAT', 'hash', time, 'FIELDS', 1, 'token');
        await data.open('list');
        await data.open('hash');
        await data.see(/^2100-06-1[45] /);
        await data.change('token', { Value: 'edited' });
        await data.change('edited', { Field: 'renamed' });
        expect(await redis.call('HPEXPIRETIME', 'hash', 'FIELDS', 2, 'token', 'renamed')).to.eql([-2, time]);
        await redis.hdel('hash', 'renamed');
      });

      it('shows and changes a list', async () => {
        await data.open('list');
        await data.change('<img', { Element: `${HOSTILE}!` });
        await data.add({ Element: 'last' });
        await data.see('1–4 of 4');
        await data.remove(`2${own}`);
        await data.see('1–3 of 3');
        const all = [own, `${HOSTILE}!`, 'last'];
        expect(await redis.lrange('list', 0, -1)).to.deep.equal(all);
        expect(await data.cells()).to.deep.equal(all.map((element, at) => [`${at}`, element]));
      });

      it('shows and changes a set', async () => {
        await data.open('set');
        await data.change('<img', { Member: `${HOSTILE}!` });
        await data.add({ Member: 'new' });
        await data.remove(own);
        await data.row(own).waitFor({ state: 'detached' });
        expect(await redis.smembers('set')).to.have.members([`${HOSTILE}!`, 'new']);
        expect((await data.cells()).flat()).to.have.members([`${LISTED.slice(0, -1)}!"`, 'new']);
      });

      it('shows and changes a sorted set', async () => {
        await data.open('zset');
        await data.change('0.1Open', { Score: '7.5' });
        await data.add({ Member: 'new', Score: '-inf' });
        await data.see('1–3 of 3');
        await data.remove(own);
        await data.see('1–2 of 2');
        expect(await redis.zrange('zset', 0, -1, 'WITHSCORES')).to.deep.equal([
          'new',
          '-inf',
          HOSTILE,
          '7.5',
        ]);
        expect(await data.cells()).to.deep.equal([
          ['0', 'new', '-inf'],
          ['1', LISTED, '7.5'],
        ]);
      });

      it('shows and changes a stream, with its groups and their lag', async () => {
        for (let id = 1; id <= 60; id += 1) await redis.xadd('stream', `${id}-0`, HOSTILE, own, 'id', id);
        await redis.xgroup('CREATE', 'stream', HOSTILE, 0);
        await redis.xreadgroup('GROUP', HOSTILE, own, 'COUNT', 7, 'STREAMS', 'stream', '>');
        await data.page.locator('.keys').getByRole('searchbox').fill('stream');
        await data.open('stream');
        const groups = data.panel.locator('.groups tbody tr');
        await groups.click();
        await groups.nth(1).waitFor();
        expect(await groups.first().locator('td').allTextContents()).to.deep.equal([
          LISTED,
          '1',
          '7',
          '53',
          '7-0',
        ]);
        expect((await groups.last().locator('td').allTextContents()).slice(0, 2)).to.deep.equal([own, '7']);
        await data.press('Next');
        await data.see('Page 2 · 10 shown');
        expect((await data.cells())[0]).to.deep.equal(['10-0', `${LISTED} ${own} id 10 `]);
        await data.remove('9-0');
        expect(await redis.xrange('stream', '9', '9')).to.deep.equal([]);
        await data.press('Add');
        await data.dialog.getByLabel('Field').fill('first');
        await data.press('Another field', data.dialog);
        await data.save({ Field: HOSTILE, Value: own });
        const [[, added]] = await redis.xrevrange('stream', '+', '-', 'COUNT', 1);
        expect(added).to.deep.equal(['first', '', HOSTILE, own]);
      });
    });

  describe('with data that is hard to handle', () => {
    const long = `${'é'.repeat(50_000)}!`;
    const huge = Buffer.alloc(12 * 1024 * 1024, 'x');

    before(async () => {
      await redis.select(1);
      await redis.rpush('moving', 'x', 'job', 'job', 'y');
      await redis.hset('mixed', 'binary', BINARY, 'long', long, 'short', 'before');
      for (let count = 0; count < 4; count += 1) await redis.rpush('huge', huge);
      await redis.mset('a[1]:x', '', 'a[1]:y', '');
      await visit(1);
    });

    after(() => data.page.close());

    it('does not change an equal element that has moved to the index', async () => {
      await data.open('moving');
      await data.row('job').click();
      await redis.lpop('moving');
      await data.fill({ Element: 'changed' });
      expect(await data.refusal()).to.match(/changed since it was loaded/);
      expect(await redis.lrange('moving', 0, -1)).to.deep.equal(['job', 'job', 'y']);
    });

    it('writes over no value that has changed, and over no other field', async () => {
      await data.open('mixed');
      await data.row('short').click();
      await redis.hset('mixed', 'short', 'meanwhile');
      await data.fill({ Value: 'mine' });
      expect(await data.refusal()).to.match(/changed since it was loaded/);
      await data.row('meanwhile').click();
      await data.fill({ Field: 'binary' });
      expect(await data.refusal()).to.match(/This field already exists/);
      expect(await redis.hget('mixed', 'short')).to.equal('meanwhile');
    });

    it('keeps every byte of long and binary values when their fields are renamed', async () => {
      expect((await data.row('long').innerText()).length).to.be.below(1_000);
      await data.change('long', { Field: 'longer' });
      await data.change('\\x89P\\x00\\r\\n\\xff', { Field: 'bytes' });
      expect(await redis.hkeys('mixed')).to.have.members(['bytes', 'longer', 'short']);
      expect(await redis.hmgetBuffer('mixed', 'longer', 'bytes')).to.deep.equal([Buffer.from(long), BINARY]);
    });

    it('has shorter pages for huge elements, and lets them be deleted but not changed', async () => {
      await data.open('huge');
      await data.see('1–1 of 4');
      await data.row('12.0 MiB').click();
      expect(await data.dialog.getByLabel('Element', { exact: true }).isEditable()).to.equal(false);
      await data.confirmDelete(data.dialog);
      await data.see('1–3 of 3');
    });

    it('makes a key with a time to live, but not over another, and deletes it', async () => {
      await data.press('New key', data.page.locator('.keys'));
      await data.dialog.getByLabel('Type').selectOption('zset');
      await data.dialog.getByLabel('Time to live').fill('500');
      await data.fill({ Name: 'mixed', Member: 'a', Score: '1' });
      await data.dialog.getByText('This key already exists').waitFor();
      await data.save({ Name: 'made' });
      expect(await redis.zscore('made', 'a')).to.equal('1');
      expect(await redis.ttl('made')).to.be.within(400, 500);
      await data.confirmDelete(data.panel);
      await data.page.getByText('Select a key').waitFor();
      expect(await redis.exists('made')).to.equal(0);
    });

    it('opens a folder whose name looks like a pattern', async () => {
      await data.page.locator('.folder').click();
      await data.page.getByText('2 keys found.').waitFor();
    });

    it('has a command line, which follows SELECT and refuses what would block', async () => {
      const { page } = data;
      await page.getByRole('link', { name: 'Command line' }).click();
      await page.getByLabel('Server').locator('option').waitFor({ state: 'attached' });
      const input = page.getByLabel('Command', { exact: true });
      const conversation = [
        ['select 7', 'OK'],
        ['rpush typed "<img src=x>" "\\xff" 🍕', '(integer) 3'],
        ['lrange typed 0 -1', '1) "<img src=x>"\n2) "\\xff"\n3) "🍕"'],
        ['blpop none 0', '(error) ERR BLPOP would block: use its non-blocking form, or redis-cli'],
        ['get "open', '(error) ERR unbalanced quotes in request'],
      ] as const;
      for (const [line] of conversation) {
        await input.fill(line);
        await input.press('Enter');
      }
      await page.getByText('unbalanced').waitFor();
      expect(await page.locator('pre').allInnerTexts()).to.deep.equal(conversation.map(([, reply]) => reply));
      await input.press('ArrowUp');
      expect(await input.inputValue()).to.equal('get "open');
      await redis.select(7);
      expect(await redis.llen('typed')).to.equal(3);
      expect(complaints).to.deep.equal([]);
    });
  });

  describe('when something goes wrong', () => {
    before(async () => {
      await redis.select(2);
      await redis.pipeline().set('my:text', 'first').zadd('my:scores', 1, 'a').set('other', '').exec();
      await visit(2);
      await data.page.locator('.folder').click();
    });

    after(() => data.page.close());

    it('names the field of a number that is refused, and writes nothing', async () => {
      await data.open('my:scores');
      await data.panel.getByLabel('Time to live').fill('99999999999999999999');
      await data.press('Set');
      await data.see(/^Time to live must be/);
      await data.press('Reload');
      await data.press('Discard', data.dialog);
      await data.press('New key', data.page.locator('.keys'));
      await data.dialog.getByLabel('Time to live').fill('99999999999999999999');
      await data.fill({ Name: 'lasting' });
      expect(await data.refusal()).to.match(/^Time to live must be/);
      expect(await redis.exists('lasting')).to.equal(0);
      await data.row('a').click();
      await data.fill({ Score: 'much' });
      expect(await data.refusal()).to.match(/^Score must be/);
    });

    it('says that the outcome is unknown if the answer to Save is lost, and keeps what was typed', async () => {
      await data.row('a').click();
      await data.dialog.waitFor();
      await data.page.route('**/console', (route) => route.fetch().then(() => route.abort()));
      await data.fill({ Score: '2' });
      await data.panel.locator('> .refusal').first().waitFor();
      expect(await data.dialog.getByLabel('Score').inputValue()).to.equal('2');
      expect(await data.refusal()).to.equal('The server did not answer, so the outcome is unknown.');
      await data.page.unrouteAll({ behavior: 'wait' });
      expect(await redis.zscore('my:scores', 'a')).to.equal('2');
    });

    it('stops saying that a value has changed once it is reloaded', async () => {
      await data.open('my:text');
      await data.panel.getByLabel('Value').fill('mine');
      await redis.set('my:text', 'meanwhile');
      await data.press('Save');
      await data.see('This has changed since it was loaded');
      await data.press('Reload');
      await data.press('Discard', data.dialog);
      await data.panel.locator('.refusal').waitFor({ state: 'detached' });
    });

    it('has the same database, pattern and key after a reload of the page', async () => {
      await data.page.reload();
      await data.page.getByText('2 keys found.').waitFor();
      expect(await data.page.locator('.keys').getByRole('searchbox').inputValue()).to.equal('my:');
      expect(await data.panel.getByLabel('Value').inputValue()).to.equal('meanwhile');
    });
  });

  describe('with a password', () => {
    it('does only what its user may do, and edits no list by index without scripts', async () => {
      await redis.select(0);
      await redis.acl(
        'SETUSER',
        'app',
        'on',
        '>pw',
        '~hash',
        '~list',
        '%R~set',
        '+@read',
        '+@write',
        '+piazza|status',
      );
      await redis.acl('SETUSER', 'default', '>other');
      await visit(0, { httpCredentials: { username: 'app', password: 'pw' } });
      await data.page.getByText('3 keys found.').waitFor();
      await data.open('hash');
      await data.change('new', { Value: 'allowed' });
      expect(await redis.hget('hash', 'new')).to.equal('allowed');
      for (const [key, row, field] of [
        ['set', 'new', 'Member'],
        ['list', 'last', 'Element'],
      ] as const) {
        await data.open(key);
        await data.row(row).click();
        await data.fill({ [field]: 'refused' });
        expect(await data.refusal()).to.match(/^NOPERM /);
      }
      await data.select(5);
      await data.page.getByText(/NOPERM .*'select'/).waitFor();
    });
  });
});
