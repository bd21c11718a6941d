import { expect } from 'chai';

import { DEADLINE_GRAIN_MS } from '../../src/gateway/gateway.ts';
import { quietWorld, get, set, viewOf, World } from '../support/fakes/gateway-world.ts';

const LATCHED = '-TRYAGAIN behind a refusal';

/** The request timeout, and two looks. */
const SILENCE_MS = 3_000 + 2 * DEADLINE_GRAIN_MS;

describe('gateway', () => {
  it('forwards to the owner and hands the reply on as it came', () => {
    const world = quietWorld();
    world.commands(7, set(10, 0), get(11, 1), get(12, 0));
    expect(world.sentTo('s1')).to.deep.equal(['set10', 'get12']);
    expect(world.sentTo('s2')).to.deep.equal(['get11']);
    world.replies('s1', '+OK', '$-1');
    world.replies('s2', '-WRONGTYPE no');
    expect([...world.answers]).to.deep.equal([
      [10, '+OK'],
      [12, '$-1'],
      [11, '-WRONGTYPE no'],
    ]);
  });

  it('writes once to each slave in a step, however many commands there are', () => {
    const world = quietWorld();
    const effects = world.feed({
      kind: 'commands',
      client: 1,
      commands: [get(10, 0), get(11, 2), get(12, 0)],
      now: world.now,
    });
    expect(effects.map(({ kind }) => kind)).to.deep.equal(['send']);
    expect(effects[0]).to.include({ commands: 3 });
  });

  it('keeps commands until there is a view and a link', () => {
    const world = new World();
    world.commands(1, set(10, 0));
    world.view(viewOf(['s1', 's1', 's1', 's1']));
    expect(world.sentTo('s1')).to.deep.equal([]);
    world.open('s1');
    expect(world.sentTo('s1')).to.deep.equal(['resume 0', 'set10']);
    world.replies('s1', '+OK', '+OK');
    expect([...world.answers]).to.deep.equal([[10, '+OK']]);
  });

  describe('with large commands', () => {
    const LARGE = 'large'.padEnd(2_000, '.');

    function worldWithLinks(): World {
      const world = quietWorld();
      world.open('s1 large', 's2 large');
      return world;
    }

    it('sends them on a link of their own, so that other partitions need not wait', () => {
      const world = worldWithLinks();
      world.commands(1, set(10, 0, LARGE), get(11, 2));
      expect(world.sentTo('s1 large')).to.deep.equal(['resume 0', LARGE]);
      expect(world.sentTo('s1')).to.deep.equal(['get11']);
    });

    it('changes links in a partition only when nothing of it is in flight', () => {
      const world = worldWithLinks();
      world.commands(1, get(10, 0), set(11, 0, LARGE), get(12, 0));
      expect([world.sentTo('s1'), world.sentTo('s1 large')]).to.deep.equal([['get10'], []]);
      world.replies('s1', '+first');
      expect([world.sentTo('s1'), world.sentTo('s1 large')]).to.deep.equal([[], ['resume 0', LARGE]]);
      world.replies('s1 large', '+OK', '+OK');
      expect([world.sentTo('s1'), world.sentTo('s1 large')]).to.deep.equal([['resume 0', 'get12'], []]);
    });

    it('leaves transactions where what they watch is remembered', () => {
      const world = worldWithLinks();
      world.commands(1, { ...set(10, 0, LARGE), isTransaction: true });
      expect(world.sentTo('s1 large')).to.deep.equal([]);
      expect(world.sentTo('s1')).to.have.length(1);
    });

    it('sends them again on a link of their own if it breaks', () => {
      const world = worldWithLinks();
      world.commands(1, set(10, 0, LARGE), get(11, 0), set(12, 2));
      world.sentTo('s1 large');
      world.close('s1 large');
      expect(world.sentTo('s1')).to.deep.equal(['set12']);
      world.open('s1 large');
      expect(world.sentTo('s1 large')).to.deep.equal(['resume 0', 'again', LARGE]);
      world.replies('s1 large', '+OK', '+OK', '+OK');
      expect(world.sentTo('s1')).to.deep.equal(['resume 0', 'get11']);
    });
  });

  describe('after a refusal', () => {
    it('sends again what was in flight behind it, then what came later, in order', () => {
      const world = quietWorld();
      world.commands(1, set(10, 0), set(11, 0));
      world.replies('s1', '-TRYAGAIN moving');
      world.commands(1, set(12, 0));
      world.sentTo('s1');
      world.pass(50);
      expect(world.sentTo('s1'), 'set11 is still in flight').to.deep.equal([]);

      world.replies('s1', LATCHED);
      world.pass(10);
      expect(world.sentTo('s1')).to.deep.equal(['resume 0', 'again', 'set10', 'again', 'set11', 'set12']);
      world.replies('s1', '+OK', '+OK', '+a', '+OK', '+b', '+c');
      expect([...world.answers.values()]).to.deep.equal(['+a', '+b', '+c']);
    });

    it('leaves other partitions of the same slave alone', () => {
      const world = quietWorld();
      world.commands(1, set(10, 0), set(11, 2));
      world.replies('s1', '-CLUSTERDOWN no promise', '+OK');
      world.commands(1, set(12, 2));
      expect(world.answers.get(11)).to.equal('+OK');
      expect(world.sentTo('s1')).to.deep.equal(['set10', 'set11', 'set12']);
    });

    it('waits 10 ms, doubling to 100, as long as nothing changes', () => {
      const world = quietWorld();
      world.commands(1, get(10, 0));
      world.replies('s1', '-TRYAGAIN moving');
      const pauses: number[] = [];
      let before = world.now;
      while (pauses.length < 6) {
        world.sentTo('s1');
        while (world.sentTo('s1').length === 0) world.pass(1);
        pauses.push(world.now - before);
        before = world.now;
        world.replies('s1', '+OK', '-TRYAGAIN moving');
      }
      expect(pauses).to.deep.equal([10, 20, 40, 80, 100, 100]);
    });

    it('is answered with the refusal, and not sent again, when its client withdraws it', () => {
      const world = quietWorld();
      world.commands(1, set(10, 0));
      world.replies('s1', '-TRYAGAIN moving');
      world.sentTo('s1');
      world.feed({ kind: 'client-closed', client: 1, isStillReading: true });
      world.pass(100);
      expect([world.sentTo('s1'), world.state.live]).to.deep.equal([[], 0]);
    });

    it('keeps the pause in mind for a command that comes later', () => {
      const world = quietWorld();
      const refuse = (): void => {
        world.replies('s1', '+OK', '-TRYAGAIN moving');
      };
      world.commands(1, get(10, 0));
      world.replies('s1', '-TRYAGAIN moving');
      for (const pause of [10, 20, 40]) {
        world.pass(pause);
        refuse();
      }
      world.feed({ kind: 'client-closed', client: 1 });

      // Partition 0 would wait 80 ms, had it anybody; meanwhile partition 2 wants its ticks.
      world.commands(2, get(11, 2));
      world.replies('s1', '-TRYAGAIN moving');
      world.pass(10);
      refuse();
      world.pass(20);
      world.sentTo('s1');
      world.commands(3, get(12, 0));
      world.pass(60);
      expect(world.sentTo('s1')).to.deep.equal(['resume 0', 'get12']);
    });

    it('goes to the new owner as soon as the view names it', () => {
      const world = quietWorld();
      world.commands(1, set(10, 0));
      world.replies('s1', '-MOVED 7 elsewhere:1');
      expect(world.sentTo('s2')).to.deep.equal([]);
      world.view(viewOf(['s2', 's2', 's1', 's2'], [2, 1, 1, 1]));
      expect(world.sentTo('s2')).to.deep.equal(['resume 0', 'again', 'set10']);
    });

    it('tries at once when the view was already newer than what was refused', () => {
      const world = quietWorld();
      world.commands(1, set(10, 0));
      world.view(viewOf(['s1', 's2', 's1', 's2'], [2, 1, 1, 1]));
      world.sentTo('s1');
      world.replies('s1', '-TRYAGAIN fenced');
      expect(world.sentTo('s1')).to.deep.equal(['resume 0', 'again', 'set10']);
    });

    it('takes NOREPLICAS for a reason to wait only from a write', () => {
      const world = quietWorld();
      world.commands(1, get(10, 0), set(11, 0));
      world.replies('s1', '-NOREPLICAS why a read', '-NOREPLICAS too few');
      expect(world.answers.get(10)).to.equal('-NOREPLICAS why a read');
      for (let tries = 0; tries < 40; tries += 1) {
        world.pass(100);
        if (world.sentTo('s1').length > 0) world.replies('s1', '+OK', '+OK', '-NOREPLICAS too few');
      }
      expect(world.answers.get(11)).to.equal('-NOREPLICAS too few');
    });

    it('lets no read wait behind writes once NOREPLICAS has lasted', () => {
      const world = quietWorld();
      world.commands(1, set(10, 0));
      world.replies('s1', '-NOREPLICAS too few');
      world.sentTo('s1');
      for (let tries = 0; tries < 40; tries += 1) {
        world.pass(100);
        if (world.sentTo('s1').length > 0) world.replies('s1', '+OK', '+OK', '-NOREPLICAS too few');
      }
      world.commands(1, set(11, 0), set(12, 0));
      world.commands(2, get(13, 0));
      world.sentTo('s1');
      world.replies('s1', '+OK', '-NOREPLICAS too few', '-TRYAGAIN later', '-TRYAGAIN later');
      expect([11, 12].map((one) => world.answers.get(one))).to.deep.equal(
        Array(2).fill('-NOREPLICAS too few'),
      );
      expect(world.sentTo('s1')).to.deep.equal(['resume 0', 'get13']);
    });
  });

  describe('when a partition changes hands', () => {
    it('sends nothing to the new owner before the old one has answered', () => {
      const world = quietWorld();
      world.commands(1, set(10, 0));
      world.view(viewOf(['s2', 's2', 's1', 's2'], [2, 1, 1, 1]));
      world.commands(1, set(11, 0));
      expect(world.sentTo('s2')).to.deep.equal([]);
      world.replies('s1', '+OK');
      expect(world.sentTo('s2')).to.deep.equal(['resume 0', 'set11']);
    });

    it('says RESUME when it comes back to a slave that had refused', () => {
      const world = quietWorld();
      world.commands(1, set(10, 0));
      world.replies('s1', '-MOVED 7 elsewhere:1');
      world.view(viewOf(['s2', 's2', 's1', 's2'], [2, 1, 1, 1]));
      world.replies('s2', '+OK', '+OK', '+OK');
      world.view(viewOf(['s1', 's2', 's1', 's2'], [3, 1, 1, 1]));
      world.sentTo('s1');
      world.commands(1, set(11, 0));
      expect(world.sentTo('s1')).to.deep.equal(['resume 0', 'set11']);
    });

    it('does not mind a new view in which nothing changed for it', () => {
      const world = quietWorld();
      world.commands(1, set(10, 0));
      world.view(viewOf(['s1', 's1', 's1', 's2'], [1, 2, 1, 1]));
      world.commands(1, set(11, 0));
      expect(world.sentTo('s1')).to.deep.equal(['set10', 'set11']);
    });
  });

  describe('when time runs out', () => {
    it('answers what waits with its last refusal, or CLUSTERDOWN', () => {
      const world = quietWorld();
      world.commands(1, set(10, 0));
      world.replies('s1', '-NOREPLICAS too few');
      world.commands(1, set(11, 0));
      for (let tries = 0; tries < 40; tries += 1) {
        world.pass(100);
        if (world.sentTo('s1').length > 0) world.close('s1', 9);
      }
      expect(world.answers.get(10)).to.equal('-NOREPLICAS too few');
      expect(world.answers.get(11)).to.match(/^-CLUSTERDOWN .*partition 0/);
    });

    it('answers in time behind a command that is refused slowly, again and again', () => {
      const world = quietWorld();
      const large = set(11, 0, 'x'.repeat(2_000));
      world.open('s1 large');
      world.commands(1, set(10, 0), large);
      for (let tries = 0; tries < 4; tries += 1) {
        world.pass(1_600);
        const sent = world.sentTo('s1');
        world.replies('s1', ...sent.map((text) => (text === 'set10' ? '-CLUSTERDOWN no promise' : '+OK')));
      }
      expect(world.answers.get(10)).to.match(/^-CLUSTERDOWN no promise/);
    });

    it('does not send a client away: MOVED becomes TRYAGAIN', () => {
      const world = quietWorld();
      world.commands(1, get(10, 0));
      world.replies('s1', '-MOVED 7 elsewhere:1');
      world.close('s1');
      world.pass(3000 + DEADLINE_GRAIN_MS);
      expect(world.answers.get(10)).to.match(/^-TRYAGAIN/);
    });

    it('answers what is in flight at a slave that has long been silent, and swallows the late reply', () => {
      const world = quietWorld();
      world.commands(1, set(10, 0), get(11, 0));
      world.pass(SILENCE_MS);
      expect(world.answers.get(10)).to.match(/^-UNCERTAIN/);
      expect(world.answers.get(11)).to.match(/^-CLUSTERDOWN/);
      world.commands(1, get(12, 0));
      world.replies('s1', '+late', '+later', '+fresh');
      expect(world.answers.get(12)).to.equal('+fresh');
      expect([...world.answers.values()].join()).not.to.include('late');
    });

    it('answers in time what comes back from a slave that was busy, and has died', () => {
      const world = quietWorld();
      world.commands(1, get(10, 0));
      world.pass(1_000);
      world.commands(2, get(11, 2));
      world.pass(1_990);
      world.replies('s1', '+10');
      world.pass(100);
      world.close('s1');
      world.pass(900);
      expect(world.answers.has(11)).to.equal(false);
      world.pass(20);
      expect(world.answers.get(11)).to.match(/^-CLUSTERDOWN/);
    });

    it('minds a late refusal too', () => {
      const world = quietWorld();
      world.commands(1, set(10, 0));
      world.pass(SILENCE_MS);
      world.commands(1, set(11, 0));
      world.replies('s1', '-TRYAGAIN moving', LATCHED);
      world.sentTo('s1');
      world.pass(10);
      expect(world.sentTo('s1')).to.deep.equal(['resume 0', 'again', 'set11']);
    });

    it('answers what is in flight when the gateway stops, and says that it did', () => {
      const world = quietWorld();
      world.commands(1, set(10, 0), get(11, 0));
      world.feed({ kind: 'stop', now: world.now });
      expect(world.answers.get(10)).to.match(/^-UNCERTAIN .* the gateway stopped/);
      expect(world.answers.get(11)).to.match(/^-CLUSTERDOWN the gateway stopped/);
    });

    it('gives slaves longer where the machines are busy', () => {
      const world = quietWorld();
      world.commands(1, set(10, 0));
      world.slackMs = 2_000;
      world.pass(SILENCE_MS + 1_900);
      expect(world.answers.has(10)).to.equal(false);
      world.pass(200);
      expect(world.answers.get(10)).to.match(/^-UNCERTAIN/);
    });

    it('drops the link of a slave that stays silent for the same time again', () => {
      const world = quietWorld();
      world.commands(1, set(10, 0));
      world.pass(SILENCE_MS);
      expect(world.dropped).to.deep.equal([]);
      world.pass(3000);
      expect(world.dropped).to.include('s1');
    });

    it('waits for a slave that goes on answering, however busy it is', () => {
      const world = quietWorld();
      world.commands(1, set(10, 0), set(11, 0), set(12, 0));
      for (const reply of ['+first', '+second']) {
        world.pass(SILENCE_MS - 1_000);
        world.replies('s1', reply);
      }
      expect(world.answers.get(11)).to.equal('+second');
      expect(world.answers.has(12)).to.equal(false);
    });

    it('has nothing to wake for once all is answered', () => {
      const world = quietWorld();
      world.pass(4000);
      expect(world.state.deadlineAt).to.equal(undefined);
      expect(world.state.retryAt).to.equal(undefined);
    });
  });

  describe('when a partition is lost', () => {
    it('answers at once, and names it', () => {
      const world = quietWorld();
      world.close('s1');
      world.commands(1, get(10, 2));
      world.view(viewOf(['s1', 's2', 's1', 's2']), 0, 2);
      world.commands(1, get(11, 0), get(12, 1));
      expect(world.answers.get(10)).to.match(/^-CLUSTERDOWN .*partition 2 is lost/);
      expect(world.answers.get(11)).to.match(/^-CLUSTERDOWN .*partition 0 is lost/);
      expect(world.sentTo('s2')).to.deep.equal(['get12']);
    });

    it('answers a read whose link breaks with it', () => {
      const world = quietWorld();
      world.commands(1, get(10, 0));
      world.view(viewOf(['s1', 's2', 's1', 's2']), 0);
      world.close('s1');
      expect(world.answers.get(10)).to.match(/^-CLUSTERDOWN .*partition 0 is lost/);
    });

    it('serves again when it is back', () => {
      const world = quietWorld();
      world.view(viewOf(['s1', 's2', 's1', 's2']), 0);
      world.view(viewOf(['s1', 's2', 's1', 's2'], [2, 1, 1, 1]));
      world.commands(1, get(10, 0));
      expect(world.sentTo('s1')).to.deep.equal(['resume 0', 'get10']);
    });
  });

  it('withdraws the commands that wait for an owner, and serves later ones', () => {
    const world = new World();
    world.commands(1, set(10, 0));
    world.feed({ kind: 'withdraw' });
    expect(world.answers.get(10)).to.match(/^-CLUSTERDOWN/);
    world.commands(1, set(11, 0));
    world.view(viewOf(['s1', 's2', 's1', 's2']));
    world.open('s1');
    expect(world.sentTo('s1')).to.deep.equal(['resume 0', 'set11']);
  });

  it('refuses what would be too much, with nothing done', () => {
    const world = quietWorld({ commandsMax: 2 });
    world.commands(1, get(10, 0), get(11, 0), get(12, 0));
    expect(world.answers.get(12)).to.match(/^-TRYAGAIN/);
    world.replies('s1', '+a', '+b');
    world.commands(1, get(13, 0));
    expect(world.sentTo('s1')).to.include('get13');
  });

  it('drops a slave that answers what nobody asked', () => {
    const world = quietWorld();
    world.replies('s1', '+what');
    expect(world.dropped).to.deep.equal(['s1']);
  });
});
