/** Scatter-gather commands over a ring of a few partitions, whose keys lie in a list. */
import { expect } from 'chai';

import { scatterGatherOf } from '../../../src/redis/commands/key-listing.ts';
import {
  NO_SWAPS,
  WAS_SWAPPED,
  type ScatterGather,
  type Question,
} from '../../../src/redis/commands/scatter-gather.ts';
import { flush } from '../../../src/redis/commands/generic/flush-command.ts';
import { matchesExactly } from '../../../src/common/glob/glob.ts';
import { CursorTable } from '../../../src/redis/keyspace/cursor-table.ts';
import { fault, uncertain } from '../../../src/common/fault.ts';
import { limitMemoryTo } from '../../../src/common/memory/limits.ts';
import { key, type Key, keyBytes } from '../../../src/common/ids.ts';
import { Failure, OK, type Reply } from '../../../src/common/reply.ts';
import { partitionOf, slotOf } from '../../../src/common/slot.ts';

const PARTITIONS = 8;

/** Keys in the order of a slave's store: by slot, then by name. */
class Ring {
  keys: readonly Key[];
  /** Deletions in these partitions are refused. */
  readonly down = new Set<number>();
  questions = 0;
  /** Whether the client may see a key. */
  isVisible: ((name: string) => boolean) | undefined;

  constructor(names: readonly string[]) {
    this.keys = names.map((name) => key(Buffer.from(name))).sort(inOrder);
  }

  run(scatterGather: ScatterGather | Failure | undefined): Reply {
    if (scatterGather === undefined || scatterGather instanceof Failure) return scatterGather;
    for (let replies: readonly Reply[] = []; ;) {
      const { done, value } = scatterGather.next(replies);
      if (done === true) return value;
      this.questions += value.length;
      replies = value.map((question) => this.#answer(question));
    }
  }

  command(...argv: readonly string[]): Reply {
    const args = argv.map((arg) => Buffer.from(arg));
    const { cursorTable, isVisible } = this;
    const about = { partitions: PARTITIONS, database: 0 };
    const deps = { ...about, cursorTable, asksOwners: false, random: 0.7, isVisible };
    return this.run(scatterGatherOf((argv[0] ?? '').toLowerCase(), args, deps));
  }

  cursorTable = new CursorTable(1);

  #answer(question: Question): Reply {
    const { partition } = question;
    if (question.kind === 'databases') return [0];
    if (question.kind === 'indexes') return 1;
    if (question.kind === 'delete') {
      if (this.down.has(partition)) return fault('CLUSTERDOWN');
      const gone = new Set(question.keys.map((name) => key(name)));
      for (const name of gone) expect(partitionOf(slotOf(name), PARTITIONS)).to.equal(partition);
      this.keys = this.keys.filter((name) => !gone.has(name));
      return gone.size;
    }
    const { place, count, match, type } = question;
    const here = this.keys.filter((name) => partitionOf(slotOf(name), PARTITIONS) === partition);
    const left = here.filter((name) =>
      place.after === undefined ? slotOf(name) >= place.slot : inOrder(name, place.after) > 0,
    );
    const page = left.slice(0, count);
    const last = page.at(-1);
    const next = left.length > count && last !== undefined ? keyBytes(last) : undefined;
    return [
      next,
      page.length,
      page
        .filter((name) => matchesExactly(match, name) && (type ?? typeOf(name)) === typeOf(name))
        .map(keyBytes),
    ];
  }
}

const typeOf = (name: Key): string => (name.startsWith('hash') ? 'hash' : 'string');

const inOrder = (a: Key, b: Key): number => slotOf(a) - slotOf(b) || (a < b ? -1 : a > b ? 1 : 0);

const failureOf = (reply: Reply): string | undefined => (reply instanceof Failure ? reply.text : undefined);

const names = (count: number, tag = ''): readonly string[] =>
  Array.from({ length: count }, (_, number) => `${tag}key:${number}`);

/** Every key that a whole SCAN shows, in its order. */
function scanned(ring: Ring, ...options: readonly string[]): readonly string[] {
  const found: string[] = [];
  let cursor = '0';
  do {
    const [next, keys] = ring.command('SCAN', cursor, ...options) as readonly [Buffer, readonly Buffer[]];
    cursor = next.toString();
    expect(cursor).to.match(/^\d+$/);
    found.push(...keys.map(String));
  } while (cursor !== '0');
  return found;
}

describe('SCAN over the ring', () => {
  it('shows every key once, wherever it lies', () => {
    const all = names(300);
    expect([...scanned(new Ring(all))].sort()).to.deep.equal([...all].sort());
  });

  it('goes on in the midst of a slot that holds many', () => {
    const all = names(100, '{same}');
    expect([...scanned(new Ring(all), 'COUNT', '7')].sort()).to.deep.equal([...all].sort());
  });

  it('begins the slot again where the place in it is forgotten, and leaves nothing out', () => {
    const ring = new Ring(names(50, '{same}'));
    const [cursor, first] = ring.command('SCAN', '0', 'COUNT', '20') as readonly [Buffer, readonly Buffer[]];
    ring.cursorTable = new CursorTable(1_000_000);
    const [, again] = ring.command('SCAN', cursor.toString(), 'COUNT', '50') as readonly [
      Buffer,
      readonly Buffer[],
    ];
    expect([first.length, again.length]).to.deep.equal([20, 50]);
  });

  it('shows those that match, and those of a type', () => {
    const ring = new Ring([...names(40), 'other', 'hash']);
    expect(scanned(ring, 'MATCH', 'oth*')).to.deep.equal(['other']);
    expect(scanned(ring, 'TYPE', 'string')).to.have.length(41);
    expect(scanned(ring, 'TYPE', 'HASH')).to.deep.equal(['hash']);
  });

  it('passes over partitions without keys in one go', () => {
    const ring = new Ring(['one']);
    expect(scanned(ring)).to.deep.equal(['one']);
    expect(ring.questions).to.equal(PARTITIONS);
  });

  it('looks at all keys with a huge COUNT', () => {
    const ring = new Ring(names(25_000));
    const page = ring.command('SCAN', '0', 'MATCH', 'key:7777', 'COUNT', '9223372036854775807');
    expect(page).to.deep.equal([Buffer.from('0'), [Buffer.from('key:7777')]]);
  });

  it('remembers the place of a slow scan while quick ones go on', () => {
    const cursorTable = new CursorTable(1);
    const place = { slot: slotOf(key(Buffer.from('a'))), after: key(Buffer.from('a')) };
    const slow = cursorTable.note(place);
    for (let page = 0; page < 30_000; page += 1) cursorTable.recall(cursorTable.note(place));
    expect([cursorTable.recall(slow), cursorTable.recall(slow)]).to.deep.equal([place, place]);
  });

  it('refuses a type that there is not', () => {
    expect(failureOf(new Ring([]).command('SCAN', '0', 'TYPE', 'Tree'))).to.equal(
      "ERR unknown type name 'Tree'",
    );
  });

  it('refuses what makes no sense', () => {
    const ring = new Ring([]);
    const texts = [['x'], ['0', 'COUNT', '0'], ['0', 'COUNT', 'x'], ['0', 'MATCH'], ['0', 'FOO', 'x']].map(
      (args) => failureOf(ring.command('SCAN', ...args)),
    );
    expect(texts).to.deep.equal([
      'ERR invalid cursor',
      'ERR syntax error',
      'ERR value is not an integer or out of range',
      'ERR syntax error',
      'ERR syntax error',
    ]);
  });
});

describe('KEYS', () => {
  it('answers with all that match, and not with a flood', () => {
    const ring = new Ring(names(120));
    expect((ring.command('KEYS', 'key:1?') as readonly Buffer[]).map(String).sort()).to.deep.equal(
      names(20).slice(10),
    );
    const flood = new Ring(names(1_100).map((name) => `{a}${name}`.padEnd(65_000, 'x')));
    limitMemoryTo(256 << 20);
    try {
      expect(flood.command('KEYS', '*')).to.be.instanceOf(Failure);
    } finally {
      limitMemoryTo(Infinity);
    }
  });
});

describe('RANDOMKEY', () => {
  it('finds the only key there is, and nothing where there is none', () => {
    expect(new Ring(['lonely']).command('RANDOMKEY')).to.deep.equal(Buffer.from('lonely'));
    expect(new Ring([]).command('RANDOMKEY')).to.equal(undefined);
  });
});

describe('FLUSHALL', () => {
  it('deletes every key, those of one partition with one command', () => {
    const ring = new Ring([...names(300), ...names(20, '{same}')]);
    expect(ring.run(flush(PARTITIONS, 0))).to.have.property('text', 'OK');
    expect(ring.keys).to.deep.equal([]);
    // One more drops the search indexes.
    expect(ring.questions).to.equal(2 * PARTITIONS + 1);
  });

  it('does not say OK if SWAPDB comes in between, wherever that is', () => {
    const name = Buffer.from('k');
    const replies = [0, [undefined, 1, []], [[0, 2]], [name, 1, [name]], 1, 0, [undefined, 1, [name]], 1, 1];
    const afterSwap = (reply: Reply, { kind, swaps }: Question): Reply => {
      if (kind === 'keys') return [...reply, 77];
      return kind === 'flush' && swaps === NO_SWAPS ? WAS_SWAPPED : reply;
    };
    const endOf = (swapAt: number): unknown => {
      const scatterGather = flush(1, undefined);
      let step = scatterGather.next();
      for (const [at, reply] of replies.entries())
        if (step.done !== true)
          step = scatterGather.next([at < swapAt ? reply : afterSwap(reply, step.value[0])]);
      return step.value;
    };
    for (let at = 2; at < replies.length; at += 1) expect(endOf(at)).to.deep.equal(uncertain('partial'));
    expect([endOf(0), endOf(1), endOf(replies.length)]).to.deep.equal([OK, OK, OK]);
  });

  it('deletes nothing more after a SWAPDB between two scans', () => {
    const scatterGather = flush(1, 0);
    const name = Buffer.from('k');
    let flushes = 0;
    const replyTo = ({ kind }): unknown => {
      if (kind === 'flush') return Number((flushes += 1) > 2);
      if (kind === 'keys') return flushes < 2 ? [undefined, 0, []] : [undefined, 1, [name], 77];
      return flushes < 2 ? [] : [[0, 1]];
    };
    let step = scatterGather.next();
    while (step.done !== true) step = scatterGather.next(step.value.map(replyTo));
    expect([step.value, flushes]).to.deep.equal([uncertain('partial'), 2]);
  });

  it('scans again while too much is left for the last step, and in the end does not say OK', () => {
    const endAfter = (refusals: number): unknown => {
      const scatterGather = flush(1, 0);
      let left = refusals;
      const replyTo = ({ kind }): unknown =>
        kind === 'flush' ? Number((left -= 1) < 0) : kind === 'keys' ? [undefined, 0, []] : [];
      for (let step = scatterGather.next(); ; step = scatterGather.next(step.value.map(replyTo)))
        if (step.done === true) return [step.value, left < 0];
    };
    expect([endAfter(3), endAfter(100)]).to.deep.equal([
      [OK, true],
      [uncertain('partial'), false],
    ]);
  });

  it('is refused where nothing was deleted, and uncertain where something was', () => {
    const ring = new Ring(names(300));
    ring.down.add(3);
    expect(ring.run(flush(PARTITIONS, 0))).to.deep.equal(uncertain('partial'));
    expect(ring.keys.length, 'those of one partition are left').to.be.within(1, 299);
    expect(ring.run(flush(PARTITIONS, 0))).to.deep.equal(fault('CLUSTERDOWN'));
  });
});

describe('a client that may not see every key', () => {
  it('hears after few questions that there is no random one for it', () => {
    const ring = new Ring(names(20_000, '{same}'));
    ring.isVisible = () => false;
    expect(ring.command('RANDOMKEY')).to.equal(undefined);
    expect(ring.questions).to.be.below(30);
  });

  it('is shown only the others, by SCAN, KEYS and RANDOMKEY', () => {
    const ring = new Ring(names(400));
    const visible = ['key:300', 'key:7'];
    ring.isVisible = (name) => visible.includes(name);
    expect([...scanned(ring)].sort()).to.deep.equal(visible);
    expect((ring.command('KEYS', '*') as readonly Buffer[]).map(String).sort()).to.deep.equal(visible);
    expect(visible).to.include((ring.command('RANDOMKEY') as Buffer).toString());
    ring.isVisible = () => false;
    expect(ring.command('RANDOMKEY')).to.equal(undefined);
  });
});
