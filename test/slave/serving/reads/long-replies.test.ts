/** Replies that are too long for one turn. */
import { expect } from 'chai';

import { K1 } from '../../../support/fakes/slave-bench.ts';
import { DispatcherClient } from '../../../support/fakes/dispatcher-client.ts';
import { ServingScene } from '../../../support/fakes/serving-scene.ts';
import { FOR_PROTOCOL } from '../../../../src/common/wire/greeting.ts';

const COUNT = 10_000;

describe('a long reply of a slave', () => {
  let scene: ServingScene;
  const args = Array.from({ length: COUNT }, (_, index) => `word-${index}`);
  const whole = `*${COUNT} ${args.map((arg) => `$${arg.length} ${arg}`).join(' ')}`;

  const say = (...lines: readonly string[]): readonly string[] => scene.say(...lines);

  beforeEach(() => {
    scene = new ServingScene();
    say(`RPUSH ${K1} ${args.join(' ')}`);
  });

  it('is whole, in its place among others, and of the time before the writes behind it', () => {
    expect(say(`LRANGE ${K1} 0 -1`)).to.deep.equal([whole]);
    const heard = say('PING', `LRANGE ${K1} 0 -1`, `DEL ${K1}`, `LRANGE ${K1} 0 -1`);
    expect(heard).to.deep.equal(['+PONG', whole, ':1', '*0']);
  });

  it('shows a write before it that is not committed yet', () => {
    const [pushed, list] = say(`LSET ${K1} 0 first`, `LRANGE ${K1} 0 -1`);
    expect(pushed).to.equal('+OK');
    expect(list).to.equal(whole.replace('$6 word-0', '$5 first'));
  });

  it('has the form of RESP3', () => {
    say(`DEL ${K1}`, `HSET ${K1} ${args.join(' ')}`, 'HELLO 3');
    expect(say(`HGETALL ${K1}`)[0]).to.match(/^%5000 /);
  });

  it('is whole inside a transaction', () => {
    expect(say('MULTI', `LRANGE ${K1} 0 -1`, 'EXEC').at(-1)).to.equal(`*1 ${whole}`);
  });

  describe('to a gateway', () => {
    let gateway: DispatcherClient;

    const ask = (line: string): string => {
      const [reply] = gateway.say(line);
      return reply ?? '';
    };
    const announced = (): string => /^\+PARTS a (\S+)$/.exec(ask(`LRANGE ${K1} 0 -1`))?.[1] ?? '';

    beforeEach(() => {
      gateway = new DispatcherClient(scene.slave.dispatcher, { id: 8 });
      ask(`PIAZZA GATEWAY 0123456789abcdef 1 ${FOR_PROTOCOL}`);
    });

    it('is announced, and given in parts, while its key is changed', () => {
      const name = announced();
      const found: string[] = [];
      let parts = 0;
      for (let next = 0, total = 1; next < total; parts += 1) {
        const part = ask(`PIAZZA PART ${name} ${next}`);
        const [, theirNext, theirTotal] = /^\*3 :(\d+) :(\d+) /.exec(part) ?? [];
        found.push(...(part.match(/word-\d+/g) ?? []));
        [next, total] = [Number(theirNext), Number(theirTotal)];
        say(`LPOP ${K1}`, `RPUSH ${K1} later`);
        scene.bench.fill();
      }
      expect(found).to.deep.equal(args);
      expect(parts).to.equal(20);
      expect(ask(`PIAZZA PART ${name} 0`)).to.match(/^-CLUSTERDOWN .*expired/);
    });

    it('is forgotten if nobody asks, and given at once if there are many', () => {
      const names = Array.from({ length: 32 }, announced);
      expect(names).to.not.include('');
      expect(ask(`LRANGE ${K1} 0 -1`)).to.equal(whole);
      scene.bench.wait(6_000);
      scene.slave.review();
      expect(ask(`PIAZZA PART ${names[0]} 0`)).to.match(/^-CLUSTERDOWN/);
      scene.bench.tick();
      expect(announced()).to.not.equal('');
    });
  });
});
