/** The dashboard in a real browser, with a real cluster behind it and a real kill. */
import { expect } from 'chai';
import { Redis } from 'ioredis';
import type { Browser, Page } from 'playwright-core';

import { CHROMIUM, clickAgain, openBrowser, openPage, type WatchedPage } from '../../support/browser.ts';
import { faintTexts } from '../../support/faint-texts.ts';
import { ClusterProcesses, HOST } from '../../support/processes/cluster-processes.ts';
import { pause } from '../../support/processes/program.ts';
import { hasTool } from '../../support/processes/tools.ts';
import { slideTo } from '../../browser/timeline.ts';

const KEYS = 300;

/** Runs in the page: notes each text of the ring's middle in `globalThis.middles`, with a mark if a slave is dead. */
function watchMiddle(): void {
  const middles = new Set<string>();
  Object.assign(globalThis, { middles });
  new MutationObserver(() => {
    const texts = [...document.querySelectorAll('.middle > *')].map(({ textContent }) => textContent);
    const isOwnerDead = /owner [1-9]/.test(document.querySelector('.slaves .dead')?.textContent ?? '');
    middles.add([...texts, isOwnerDead ? 'an owner is dead' : ''].join('|'));
  }).observe(document.body, { subtree: true, childList: true, characterData: true });
}

describe('the dashboard', function () {
  let cluster: ClusterProcesses;
  let browser: Browser;
  let gateway: Redis;
  let watched: WatchedPage;
  let page: Page;
  /** The time of day just before the kill. */
  let aliveAt = 0;
  /** The colour of s3 before s2 is drained. */
  let hueOfS3 = '';

  const address = (): string => `http://${HOST}:${cluster.ports.httpPort}/`;
  const stateOf = (slave: string): Promise<string> =>
    page.locator('.slaves li', { hasText: slave }).locator('em').innerText();
  const hueOf = (slave: string): Promise<string> =>
    page
      .locator('.slaves li', { hasText: slave })
      .locator('.dot')
      .evaluate((dot) => dot.style.background);
  const reach = (state: string): Promise<void> =>
    page.locator('.middle strong', { hasText: state }).waitFor();
  const falseMiddles = async (): Promise<readonly string[]> =>
    (await page.evaluate<string[]>('[...middles]')).filter(
      (text) =>
        /^healthy.*an owner is dead/.test(text) || new RegExp(`\\|(?!${KEYS} )[\\d,]+ keys`).test(text),
    );
  const go = (name: string): Promise<void> => page.getByRole('link', { name, exact: true }).click();
  const enter = async (line: string, reply: string): Promise<void> => {
    await page.getByRole('textbox', { name: 'Command' }).fill(line);
    await page.keyboard.press('Enter');
    const answer = page.locator('.terminal li', { hasText: line }).locator('pre[aria-busy=false]');
    expect(await answer.innerText()).to.include(reply);
  };

  before(async function () {
    if (!hasTool(CHROMIUM)) this.skip();
    [browser, cluster] = await Promise.all([openBrowser(), ClusterProcesses.start({ slaves: 3 })]);
    gateway = new Redis({ host: HOST, port: cluster.ports.port });
    // It connects again when the server is back.
    gateway.on('error', () => undefined);
    await gateway.set('user:42', 'Ada');
    await Promise.all(Array.from({ length: KEYS - 2 }, (_, id) => gateway.set(`n:${id}`, id)));
    await gateway.set('{draft}', 0);
    watched = await openPage(browser, address());
    ({ page } = watched);
  });

  afterEach(function () {
    if (this.currentTest?.state === 'failed') console.error(cluster.story);
  });

  after(async () => {
    gateway?.disconnect();
    await Promise.all([browser?.close(), cluster?.end()]);
  });

  it('shows a healthy cluster, and asks nobody else for anything', async () => {
    await reach('healthy');
    expect(await page.locator('.slaves li').count()).to.equal(3);
    expect(watched.complaints).to.deep.equal([]);
  });

  it('finds a key where the cluster says that it is', async () => {
    const { owner } = await cluster.where('user:42');
    await page.getByRole('searchbox', { name: 'Where is this key?' }).fill('user:42');
    await page.locator('.legend', { hasText: `${owner.id} owns it` }).waitFor();
  });

  it('says when a key no longer exists, and nothing once the field is empty', async () => {
    const field = page.getByRole('searchbox', { name: 'Where is this key?' });
    await field.fill('{draft}');
    await page.getByText('{draft} is in partition').waitFor();
    await gateway.rename('{draft}', '{draft}:sent');
    await page.getByText('{draft} does not exist in database 0. It would be in partition').waitFor();
    await go('Machines');
    await go('Overview');
    expect(await field.inputValue(), 'the field stays with its answer').to.equal('{draft}');
    await field.clear();
    await page.getByText('Outer ring: owner').waitFor();
  });

  it('shows a death, why it was one, and how long it took to heal', async () => {
    await page.getByText(`${KEYS} keys`).waitFor();
    await page.evaluate(watchMiddle);
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- The polled status comes late, as it does on a busy machine.
    await page.route('**/status', (route) => pause(500).then(() => route.continue()));
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- The timeline is addressed by the time of day.
    aliveAt = Date.now();
    await cluster.kill('s3');
    const card = page.locator('article', { hasText: 's3 died' });
    await card.filter({ hasText: 'its process has exited' }).waitFor();
    expect(await stateOf('s3')).to.equal('dead');
    await card.filter({ hasText: 'All replicas restored' }).waitFor();
    await reach('healthy');
    expect(await card.locator('li').allInnerTexts())
      .to.have.length(2)
      .and.satisfy((steps: readonly string[]) => steps.every((step) => /^\d+\.\d s/.test(step)));
  });

  it('has called no cluster with a dead owner healthy, and has shown no false count of keys', async () => {
    await page.getByText(`${KEYS} keys`).waitFor();
    await page.unrouteAll({ behavior: 'wait' });
    expect(await falseMiddles()).to.deep.equal([]);
  });

  it('replays at the chosen speed', async () => {
    const speed = page.getByRole('combobox', { name: 'Playback speed' });
    await speed.selectOption('0.1');
    await page.getByRole('button', { name: 'Replay' }).click();
    await page.getByText('slow motion').waitFor();
    expect(await stateOf('s3'), 'slow even before the death').not.to.equal('dead');
    // Only a replay that is faster than real time ever reaches the present.
    await speed.selectOption('16');
    await page.getByRole('button', { name: '● Live' }).waitFor();
    await speed.selectOption('Auto speed');
  });

  it('goes back in time, and returns', async () => {
    await page.getByRole('button', { name: 'Replay' }).click();
    await page.locator('.slaves li', { hasText: 's3' }).locator('em', { hasText: HOST }).waitFor();
    await page.getByRole('button', { name: 'Back to live' }).click();
    expect(await stateOf('s3')).to.equal('dead');
    const time = page.getByRole('slider', { name: 'Time' });
    await slideTo(time, aliveAt);
    expect(await stateOf('s3'), 'before the kill').to.equal(`${HOST}:${cluster.location('s3').port}`);
    await time.press('End');
    expect(await stateOf('s3')).to.equal('dead');
  });

  for (const colorScheme of ['light', 'dark'] as const) {
    it(`fits on a phone, stands still if asked to, and can be read (${colorScheme})`, async () => {
      const phone = await openPage(browser, address(), {
        viewport: { width: 390, height: 844 },
        reducedMotion: 'reduce',
        colorScheme,
      });
      await phone.page.getByRole('button', { name: 'Replay' }).click();
      await phone.page.locator('.middle strong', { hasText: 'healing' }).waitFor();
      expect(await phone.page.evaluate(() => document.documentElement.scrollWidth - innerWidth)).to.equal(0);
      expect(await phone.page.evaluate(faintTexts)).to.deep.equal([]);
      expect(await phone.page.evaluate('frames_asked_for')).to.equal(0);
      expect(phone.complaints).to.deep.equal([]);
      await phone.page.close();
    });
  }

  it('drains a slave only when its dialog is answered', async () => {
    await cluster.startSlave('s3');
    await cluster.reach(
      'healthy, with every slave',
      ({ state, slaves }) =>
        [state, ...slaves.map((slave) => slave.state)].join() === 'healthy,alive,alive,alive',
    );
    await page.locator('.slaves li.alive', { hasText: 's3' }).waitFor();
    await go('Command line');
    await page.getByLabel('Server', { exact: true }).selectOption(`${HOST}:${cluster.location('s2').port}`);
    await go('Overview');
    hueOfS3 = await hueOf('s3');
    await page.getByRole('button', { name: /^s2 / }).first().click();
    const dialog = page.getByRole('dialog', { name: 'Drain s2?' });
    await page.getByRole('button', { name: 'Drain…' }).click();
    expect(await dialog.innerText()).to.match(/hands over \d+ partitions .* 2 slaves remain\./s);
    await clickAgain(dialog.getByRole('button', { name: 'Drain', exact: true }));
    await dialog.getByRole('button', { name: 'Cancel' }).click();
    await dialog.waitFor({ state: 'hidden' });
    expect((await cluster.status()).slaves).to.have.length(3);
    await page.getByRole('button', { name: 'Drain…' }).click();
    await dialog.getByRole('button', { name: 'Drain', exact: true }).click();
    await page.locator('.slaves li', { hasText: 's2' }).waitFor({ state: 'detached' });
  });

  it('has shown no false count during the drain, and leaves the other slaves their colours', async () => {
    await page.getByText(`${KEYS} keys`).waitFor();
    expect(await falseMiddles()).to.deep.equal([]);
    expect(await hueOf('s3')).to.equal(hueOfS3);
  });

  it('sends commands to the gateway once the chosen slave is drained, and says so', async () => {
    await go('Command line');
    await page.getByText(`is gone, so commands go to ${HOST}:${cluster.ports.port}.`).waitFor();
    await enter('get user:42', '"Ada"');
  });

  it('blames no application for what is typed in the command line', async () => {
    await enter('gte hello', 'unknown command');
    await page.getByLabel('Server', { exact: true }).selectOption(`${HOST}:${cluster.location('s1').port}`);
    await enter('rename a b', 'CROSSSLOT');
    // An application's mistake comes last, so its finding would come with the others.
    const headers = { 'content-type': 'application/json' };
    await fetch(`${address()}commands`, { method: 'POST', headers, body: '[["STE"]]' });
    await go('Machines');
    const findings = await page.getByLabel('Findings').filter({ hasText: 'ste (1)' }).innerText();
    expect(findings).not.to.match(/gte|CROSSSLOT/);
  });

  it('takes no orders from other web pages', async () => {
    const order = (headers: Readonly<Record<string, string>>): Promise<Response> =>
      fetch(`${address()}commands`, { method: 'POST', headers, body: '[["SET","x","y"]]' });
    const json = { 'content-type': 'application/json' };
    expect((await order({ ...json, origin: 'http://evil.example' })).status).to.equal(403);
    expect((await order({ 'content-type': 'text/plain' })).status, 'as a form could send it').to.equal(415);
    expect(await gateway.exists('x')).to.equal(0);
    expect(await (await order(json)).json()).to.deep.equal(['OK']);
  });

  it('changes a value, and leaves its expiry as it is', async () => {
    await gateway.set('session:1', 'old', 'EX', 1_000);
    await page.getByRole('link', { name: 'Data' }).click();
    await page.getByRole('searchbox').fill('session:');
    await page.getByRole('button', { name: 'session:1' }).click();
    const value = page.getByRole('textbox', { name: 'Value' });
    await page.waitForFunction(() => document.querySelector('textarea')?.value === 'old');
    await value.fill('new');
    await page.getByRole('button', { name: 'Save' }).click();
    await page.locator('output', { hasText: 'Saved' }).waitFor();
    expect(await gateway.get('session:1')).to.equal('new');
    expect(await gateway.ttl('session:1')).to.be.within(900, 1_000);
  });

  it('opens keys and values of any bytes', async () => {
    const odd = [Buffer.from('odd:line\nbreak'), Buffer.from([0x6f, 0x64, 0x64, 0x3a, 0xff, 0x00])];
    for (const key of odd) await gateway.set(key, Buffer.from([0x89, 0x50, 0x0d, 0x0a]));
    await page.getByRole('searchbox').fill('odd:');
    for (const name of ['"odd:line\\nbreak"', '"odd:\\xff\\x00"']) {
      await page.getByRole('button', { name }).click();
      await page.waitForFunction(() => document.querySelector('textarea')?.value === '\\x89P\\r\\n');
    }
  });

  it('lists the coordination server and the slaves, and reads the slow log and statistics of each', async () => {
    await page.getByRole('link', { name: 'Machines' }).click();
    await page.getByText('3 of 3 processes alive').waitFor();
    const roles = await page.locator('tbody td:nth-child(2)').allInnerTexts();
    expect(roles.filter((role) => /^owner of \d+, replica of \d+$/.test(role))).to.have.length(2);
    await page.getByRole('link', { name: 'Slow log' }).click();
    await page.getByText('from 3 of 3 servers').waitFor();
    await gateway.append('counted', 'a');
    await page.getByRole('link', { name: 'Statistics' }).click();
    await page.getByText('commands and errors from 3 of 3 servers').waitFor();
    const calls = page.locator('tr', { hasText: 'append' }).locator('td:nth-child(2)');
    expect(await calls.allInnerTexts(), 'at the gateway, and at the slaves').to.deep.equal(['1', '1']);
  });

  it('tracks hot keys at all servers, and shows each as text, once, with its partition and owner', async () => {
    const key = '<b>hot</b>';
    await page.getByRole('link', { name: 'Hot keys' }).click();
    await page.getByText('nothing tracked from 3 of 3 servers').waitFor();
    await page.getByRole('button', { name: 'Track for a minute' }).click();
    await page.getByText(/tracking for .* from 3 of 3 servers/).waitFor();
    await gateway.set(key, 'a');
    await page.getByRole('button', { name: 'Stop' }).click();
    await page.getByText(/tracked from 3 of 3 servers/).waitFor();
    const { partition, owner } = JSON.parse((await gateway.call('PIAZZA', 'WHERE', key)) as string);
    const cells = await page.getByLabel('Keys by traffic').locator('td').allInnerTexts();
    expect(cells).to.deep.equal([key, '42 B', '100.0%', `${partition}`, owner]);
  });

  it('has all columns of the hot keys on the screen of a phone', async () => {
    const phone = await openPage(browser, `${address()}#hotkeys`, { viewport: { width: 390, height: 844 } });
    const owner = await phone.page.getByLabel('Keys by traffic').locator('td').last().boundingBox();
    expect(owner && owner.x + owner.width).to.be.below(390);
    await phone.page.close();
  });

  it('ranks the hot keys while they are tracked, and notices the end', async () => {
    await gateway.call('HOTKEYS', ...'START METRICS 1 CPU'.split(' '));
    await page.getByRole('button', { name: 'Reload' }).click();
    await page.getByText('tracking for').waitFor();
    await gateway.get('user:42');
    await page.getByLabel('Keys by time').getByText('user:42').waitFor();
    await gateway.call('HOTKEYS', 'STOP');
    await page.getByRole('button', { name: 'Track for a minute' }).waitFor();
  });

  it('keeps its picture when the coordination server is gone, and goes on when it is back', async () => {
    await page.getByRole('link', { name: 'Overview' }).click();
    const complaints = [...watched.complaints];
    await cluster.killCoordination();
    await page.getByRole('alert').filter({ hasText: 'The server of this page does not answer' }).waitFor();
    await reach('unknown');
    expect(await page.locator('.slaves li').count()).to.equal(2);
    await cluster.startCoordination();
    await page.getByText('The server of this page does not answer').waitFor({ state: 'detached' });
    expect(complaints).to.deep.equal([]);
  });

  it('brings the details of a slave into sight, below two incidents', async () => {
    await reach('healthy');
    await cluster.kill('s3');
    await page.locator('article').nth(1).waitFor();
    await reach('degraded');
    await page.locator('.name', { hasText: 's3' }).click();
    await page.waitForFunction(() => {
      const [details, list] = ['.details', 'aside'].map((one) =>
        document.querySelector(one)?.getBoundingClientRect(),
      );
      return details && list && details.top >= list.top && details.bottom <= list.bottom;
    });
  });
});
