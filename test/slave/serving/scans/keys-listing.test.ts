/** A KEYS that waits for the disk between its pages gives the reply of one moment. */
import { expect } from 'chai';

import { DispatcherClient } from '../../../support/fakes/dispatcher-client.ts';
import { configuration, wireView } from '../../../support/fakes/slave-bench.ts';
import { SlaveDispatcher } from '../../../support/fakes/slave-dispatcher.ts';

/** Three pages, in one slot. */
const fill = (prefix: string, count = 5_000): string =>
  `MSET ${Array.from({ length: count }, (_, at) => `${prefix}${at} v`).join(' ')}`;

const namesIn = (reply: string): readonly string[] =>
  reply
    .split(' ')
    .filter((arg) => !arg.startsWith('$'))
    .sort();

class ColdScene {
  readonly dispatcher: SlaveDispatcher;
  readonly #other: DispatcherClient;
  #asked = 0;
  #arrived = 0;

  constructor(lines: readonly string[], partitions = 1) {
    const dispatcher = (this.dispatcher = new SlaveDispatcher({ partitions }));
    this.#other = new DispatcherClient(dispatcher.commands.dispatcher, { id: 2 });
    if (partitions > 1) this.announce(configuration(3, 'a'));
    this.write(...lines);
    dispatcher.bench.fill();
  }

  /** The first partition stays as it is, and the others get this configuration. */
  announce(others): void {
    const { bench } = this.dispatcher;
    const view = wireView(configuration(3, 'a'), bench.settings);
    const configurations = view.configurations.map((first, index) => (index === 0 ? first : others));
    const announced = { ...view, epoch: others.epoch, configurations };
    bench.control({ kind: 'registered', clusterId: 'c'.repeat(32), view: announced });
    bench.persist();
  }

  write(...lines: readonly string[]): void {
    for (const line of lines) {
      const heard = [...this.#other.say(line)];
      this.dispatcher.say();
      expect([...heard, ...this.#other.heard()], line.slice(0, 20)).to.match(/^[+:*]/);
    }
  }

  /** Compares the reply with that of a KEYS behind it. Returns the number of waits. */
  expectOneMoment(command: string, meanwhile: (wait: number) => void): number {
    const { answer, waits } = this.ask(command, meanwhile);
    expect(answer).to.match(/^\*/);
    expect(namesIn(answer)).to.deep.equal(namesIn(this.dispatcher.say(command)[0]));
    return waits;
  }

  /** `meanwhile` runs during each wait. */
  ask(command: string, meanwhile: (wait: number) => void) {
    const { bench, clock } = this.dispatcher;
    const prefetchScan = () => {
      const page = (this.#asked += 1);
      // Time passes while the slave looks for a page. Otherwise it would look again in each turn, for ever.
      return { isDone: () => ((bench.now += 1), this.#arrived >= page) };
    };
    Object.assign(bench.tables, { isCold: true, prefetch: () => undefined, prefetchScan });
    const heard = [...this.dispatcher.say(command)];
    let waits = 0;
    for (; heard.length === 0 && waits < 20; heard.push(...this.dispatcher.say())) {
      meanwhile((waits += 1));
      this.#arrived = this.#asked;
      clock.advance(1);
    }
    Object.assign(bench.tables, { isCold: false });
    return { answer: heard[0], waits };
  }
}

describe('a KEYS that waits for the disk', () => {
  const ELSEWHERE = ['SELECT 1', fill('{a}other'), 'SELECT 0'];

  const changes = {
    'a FLUSHALL': ['FLUSHALL', fill('{a}z', 10)],
    'a FLUSHDB beside another database': ['FLUSHDB', fill('{a}z', 10)],
    'a SWAPDB': ['SWAPDB 0 1'],
  };
  for (const [what, lines] of Object.entries(changes))
    it(`mixes no keys from before and after ${what}`, () => {
      const scene = new ColdScene([...ELSEWHERE, fill('{a}')]);
      scene.expectOneMoment('KEYS *', (wait) => wait === 2 && scene.write(...lines));
    });

  it('shows none that a flush of the few remaining keys has deleted', () => {
    const scene = new ColdScene([...ELSEWHERE, fill('{a}', 2_100)]);
    const most = Array.from({ length: 2_000 }, (_, at) => `{a}${at}`).join(' ');
    scene.expectOneMoment('KEYS *', (wait) => wait === 2 && scene.write(`DEL ${most}`, 'FLUSHDB'));
  });

  it('follows single writes of its database and its pattern without beginning again', () => {
    const scene = new ColdScene([fill('{a}')]);
    const lines = ['RENAME {a}0 {a}z', 'RENAME {a}999 {a}!', 'SET {a}1 w', 'SET b v', 'HSET {a}# f v'];
    const meanwhile = (wait) => wait === 2 && scene.write(...lines, ...ELSEWHERE);
    expect(scene.expectOneMoment('KEYS {a}*', meanwhile)).to.equal(3);
  });

  it('shows no half of a partition that has gone to another slave', () => {
    const scene = new ColdScene([fill('{a}'), fill('{b}')], 2);
    scene.expectOneMoment('KEYS *', (wait) => wait === 2 && scene.announce(configuration(4, 'b')));
  });

  it('is refused if databases are swapped during each wait', () => {
    const scene = new ColdScene([...ELSEWHERE, fill('{a}')]);
    expect(scene.ask('KEYS *', () => scene.write('SWAPDB 0 1')).answer).to.match(/^-TRYAGAIN /);
  });
});
