import { expect } from 'chai';

import { instant } from '../../../src/common/time.ts';
import { CrossSlots } from '../../../src/gateway/commands/cross-slots.ts';
import { crossSlot, nonLocalKey } from '../../../src/redis/resp/errors.ts';

interface Refused {
  readonly id?: number;
  readonly name?: string;
  readonly user?: string;
  readonly error?: string;
  readonly at?: number;
}

function newsOf(watch: CrossSlots, line: string, refused: Refused = {}): string | undefined {
  const { id = 1, name = '', user = 'default', error = crossSlot.text, at = 1 } = refused;
  const client = { id, name, user: { name: user }, remoteAddress: `10.0.0.1:${id}` };
  const args = line.split(' ').map((arg) => Buffer.from(arg));
  const news = watch.newsOf(client, args, error, instant(at));
  return news && `${news.command} of ${news.client}`;
}

describe('a client whose keys are in different partitions', () => {
  it('is told of with its first such command, and without keys or values', () => {
    const watch = new CrossSlots();
    expect(newsOf(watch, 'incr a', { error: 'WRONGTYPE no' })).to.equal(undefined);
    expect(newsOf(watch, 'mset a 1 b 2', { name: 'web' })).to.equal('MSET of default at 10.0.0.1:1 (web)');
    expect(newsOf(watch, 'rename a b')).to.equal(undefined);
  });

  it('is also one whose script reaches for another partition', () => {
    const error = `${nonLocalKey.text} script: 12ab, on @user_script:1.`;
    expect(newsOf(new CrossSlots(), 'PIAZZA IN 5 PIAZZA ONCE w 1 9 evalsha 12ab 0', { error })).to.match(
      /^EVALSHA of/,
    );
  });

  it('is told of once a minute, however many connections it opens', () => {
    const watch = new CrossSlots();
    const told = Array.from({ length: 1_000 }, (_, id) =>
      newsOf(watch, 'mset a 1 b 2', { id, at: id * 100 }),
    );
    expect(told.filter(Boolean)).to.have.length(2);
  });

  it('cannot flood the leader by changing its name', () => {
    const watch = new CrossSlots();
    const told = Array.from({ length: 1_000 }, (_, id) =>
      newsOf(watch, 'mset a 1 b 2', { id, name: `n${id}` }),
    );
    expect(told.filter(Boolean)).to.have.length(10);
  });

  it('has a name that is short and printable', () => {
    const news = newsOf(new CrossSlots(), 'mset', { user: '\x1b[2J\x9b', name: 'n'.repeat(10_000) });
    expect(news).to.equal(`MSET of \\x1b[2J\\x9b at 10.0.0.1:1 (${'n'.repeat(64)})`);
  });
});
