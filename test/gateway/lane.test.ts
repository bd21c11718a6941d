/** Writes whose outcome a slave could not tell: the gateway asks again until it knows, or time is over. */
import { expect } from 'chai';

import { fault, uncertain } from '../../src/common/fault.ts';
import { DEADLINE_GRAIN_MS } from '../../src/gateway/gateway.ts';
import { SPANNING } from '../../src/gateway/refusal.ts';
import type { Routed } from '../../src/gateway/routing.ts';
import { quietWorld, get, set, viewOf, type World } from '../support/fakes/gateway-world.ts';

describe('gateway, with replies that a partition keeps', () => {
  let world: World;

  beforeEach(() => {
    world = quietWorld();
  });

  const heardBy = (slave: string): readonly string[] =>
    world.numberedTo(slave).filter((text) => text.startsWith('heard'));

  it('says once, a second later, which it has', () => {
    world.commands(1, set(10, 0), set(11, 0));
    world.replies('s1', '$1 a', '$1 b');
    world.pass(900);
    expect(heardBy('s1')).to.deep.equal([]);
    world.pass(10_000);
    expect(heardBy('s1')).to.have.length(1);
  });

  it('says nothing of OK, which is never kept', () => {
    world.commands(1, set(10, 0));
    world.replies('s1', '+OK');
    world.pass(10_000);
    expect(heardBy('s1')).to.deep.equal([]);
  });

  for (const reply of [':1', '$-1', '+DONE', '~0', '-ERR of a script'])
    it(`tells of ${reply}: such replies of scripts would fill the shelf for ever`, () => {
      world.commands(1, set(10, 0));
      world.replies('s1', reply);
      world.pass(10_000);
      expect(heardBy('s1')).to.have.length(1);
    });

  it('does not count a write that may be sent again, nor those behind it', () => {
    world.commands(1, set(10, 0), set(11, 0), set(12, 0));
    world.replies('s1', '$1 a', '-UNCERTAIN a copy fell silent', '$1 c');
    world.pass(1_100);
    const sent = world.numberedTo('s1');
    const again = Number(sent.find((text) => text.startsWith('again'))?.split(' ')[1]);
    expect(sent.find((text) => text.startsWith('heard'))).to.equal(`heard 0 ${again - 1}`);
    world.replies('s1', '+OK', '+OK', '$1 b', '+OK');
    world.pass(1_100);
    expect(heardBy('s1')).to.deep.equal([`heard 0 ${again + 1}`]);
  });

  it('says it again to the next owner, since the first one may have died with it', () => {
    world.commands(1, set(10, 0));
    world.replies('s1', '$1 a');
    world.pass(1_100);
    const [heard] = heardBy('s1');
    world.close('s1');
    world.view(viewOf(['s2', 's2', 's2', 's2'], [2, 1, 2, 1]));
    world.pass(1_100);
    expect(heardBy('s2')).to.deep.equal([heard]);
  });
});

describe('gateway, after a read that a write has overtaken', () => {
  const overtaken = `-${uncertain('overtaken').text}`;

  it('sends it again, unless its client has sent a write behind it', () => {
    const world = quietWorld();
    world.commands(1, get(10, 0));
    world.commands(2, get(11, 0), set(12, 0));
    world.commands(3, set(13, 0));
    world.sentTo('s1');
    world.replies('s1', overtaken, overtaken, '+12', '+13');
    world.pass(20);
    expect([...world.answers]).to.deep.equal([
      [11, overtaken],
      [12, '+12'],
      [13, '+13'],
    ]);
    expect(world.sentTo('s1')).to.deep.equal(['resume 0', 'get10']);
    world.replies('s1', '+OK', '+10');
    expect(world.answers.get(10)).to.equal('+10');
  });

  it("sends its client's later reads again, too, and no other client's", () => {
    const world = quietWorld();
    world.commands(1, get(10, 0));
    world.commands(2, set(11, 0), get(12, 0));
    world.commands(1, get(13, 0));
    world.sentTo('s1');
    world.replies('s1', overtaken, '+11', '+12', '+older');
    world.pass(20);
    expect(world.sentTo('s1')).to.deep.equal(['resume 0', 'get10', 'get13']);
    world.replies('s1', '+OK', '+10', '+13');
    expect([...world.answers.values()]).to.deep.equal(['+11', '+12', '+10', '+13']);
  });
});

describe('gateway, after UNCERTAIN', () => {
  let world: World;

  beforeEach(() => {
    world = quietWorld();
    world.commands(1, set(10, 0));
    world.sentTo('s1');
    world.replies('s1', '-UNCERTAIN a copy fell silent');
    world.pass(10);
  });

  it('sends a write again, under the same number, until it knows the outcome', () => {
    const [, again] = world.numberedTo('s1');
    world.replies('s1', '+OK', '+OK', '-UNCERTAIN a copy fell silent');
    world.pass(20);
    expect(world.numberedTo('s1')[1]).to.equal(again);
    world.replies('s1', '+OK', '+OK', '+done');
    expect(world.answers.get(10)).to.equal('+done');
  });

  it('does not believe a later refusal: it may have been done before', () => {
    world.sentTo('s1');
    world.replies('s1', '+OK', '+OK', '-TRYAGAIN moving');
    for (let tries = 0; tries < 40; tries += 1) {
      world.pass(100);
      if (world.sentTo('s1').length > 0) world.replies('s1', '+OK', '+OK', '-TRYAGAIN moving');
    }
    expect(world.answers.get(10)).to.match(/^-UNCERTAIN a copy/);
  });

  it('asks no further if the reply is lost', () => {
    const lost = uncertain('answer-lost').text;
    world.replies('s1', '+OK', '+OK', `-${lost}`);
    expect(world.answers.get(10)).to.equal(`-${lost}`);
  });

  it('asks no further either if a later version says so in other words', () => {
    world.replies('s1', '+OK', '+OK', '-UNCERTAIN answer-lost nobody remembers');
    expect(world.answers.get(10)).to.equal('-UNCERTAIN answer-lost nobody remembers');
  });

  it('does not send a WATCH again, since its client may have read in the meantime', () => {
    world.commands(1, { ...set(11, 2), isWatch: true } as Routed);
    world.replies('s1', '+OK', '+OK', '+done', '-UNCERTAIN a copy fell silent');
    expect(world.answers.get(11)).to.match(/^-UNCERTAIN/);
    world.commands(1, { ...set(12, 2), isWatch: true } as Routed);
    world.close('s1');
    expect(world.answers.get(12)).to.match(/^-UNCERTAIN/);
  });
});

describe('gateway, when a link breaks', () => {
  it('repeats what had left, writes under the numbers that they had', () => {
    const world = quietWorld();
    world.commands(1, set(10, 0));
    world.commands(2, get(11, 0));
    world.close('s1');
    world.sentTo('s1');
    world.open('s1');
    expect(world.sentTo('s1')).to.deep.equal(['resume 0', 'again', 'set10', 'get11']);
  });

  it('does not bring to a third slave what was in flight when two were lost (B4)', () => {
    const world = quietWorld();
    world.commands(1, set(10, 0));
    world.view(viewOf(['s2', 's2', 's2', 's2'], [2, 1, 2, 1]));
    world.close('s1');
    expect(world.sentTo('s2')).to.include('set10');
    world.close('s2');
    expect(world.answers.get(10)).to.match(/^-UNCERTAIN connection-lost/);
  });

  it('knows at the end which writes had left', () => {
    const world = quietWorld();
    world.commands(1, set(10, 0), set(11, 0));
    world.close('s1', 1);
    world.pass(3000 + DEADLINE_GRAIN_MS);
    expect(world.answers.get(10)).to.match(/^-UNCERTAIN/);
    expect(world.answers.get(11)).to.match(/^-CLUSTERDOWN/);
  });

  it('does not repeat a read that came before a write of its own client', () => {
    const world = quietWorld();
    world.commands(1, get(10, 0), set(11, 0), get(12, 0));
    world.commands(2, get(13, 0));
    world.close('s1');
    world.sentTo('s1');
    world.open('s1');
    expect(world.answers.get(10)).to.match(/^-CLUSTERDOWN/);
    expect(world.sentTo('s1')).to.deep.equal(['resume 0', 'again', 'set11', 'get12', 'get13']);
  });

  it('goes on at the new owner if the view names one', () => {
    const world = quietWorld();
    world.commands(1, get(10, 0));
    world.view(viewOf(['s2', 's2', 's1', 's2'], [2, 1, 1, 1]));
    world.close('s1');
    expect(world.sentTo('s2')).to.deep.equal(['resume 0', 'get10']);
  });

  it('keeps what was refused before in front of what breaks now', () => {
    const world = quietWorld();
    world.commands(1, set(10, 0));
    world.commands(2, get(11, 0));
    world.replies('s1', '-TRYAGAIN moving');
    world.commands(1, get(12, 0));
    world.close('s1');
    world.sentTo('s1');
    world.open('s1');
    expect(world.sentTo('s1')).to.deep.equal(['resume 0', 'again', 'set10', 'get11', 'get12']);
  });
});

describe('gateway, when a client has left', () => {
  it('forgets what a client that left was still waiting for', () => {
    const world = quietWorld();
    world.close('s1');
    world.commands(1, set(10, 0), set(11, 0));
    world.commands(2, set(12, 0));
    world.sentTo('s1');
    world.feed({ kind: 'client-closed', client: 1 });
    world.open('s1');
    expect(world.sentTo('s1')).to.deep.equal(['resume 0', 'set12']);
  });

  it('does not repeat a wait whose client left before the link broke', () => {
    const world = quietWorld();
    for (const client of [1, 2]) world.commands(client, { ...set(10 + client, 0), isWait: true });
    world.sentTo('s1');
    world.feed({ kind: 'client-closed', client: 1 });
    world.close('s1');
    world.open('s1');
    expect(world.sentTo('s1').filter((sent) => sent.includes('set'))).to.deep.equal(['set12']);
    expect([...world.state.waits.keys()]).to.deep.equal([2]);
  });
});

describe('gateway, with a command that has strayed behind a refused one', () => {
  it('fails it when its time is over, so that it does not become a job', () => {
    const world = quietWorld();
    world.feed({
      kind: 'commands',
      client: 1,
      commands: [set(10, 0), set(11, 0)],
      inWave: 'kept',
      now: world.now,
    });
    world.replies('s1', '-TRYAGAIN moving', `${SPANNING}`.trimEnd());
    world.close('s1');
    world.pass(3_000 + 2 * DEADLINE_GRAIN_MS);
    expect(world.answers.get(11)).to.equal(`-${fault('TRYAGAIN').text}`);
  });
});
