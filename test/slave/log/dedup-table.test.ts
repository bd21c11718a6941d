/** Which writes a partition knows: they are answered again, and never done twice. */
import { expect } from 'chai';
import fc from 'fast-check';

import { uncertain } from '../../../src/common/fault.ts';
import { NO_LIST, OK, type Reply } from '../../../src/common/reply.ts';
import { stamp } from '../../../src/common/time.ts';
import { UNTIL_MS_MAX } from '../../../src/redis/commands/piazza/once.ts';
import { areDedupEntries, HEAD_BYTES, type WriterId } from '../../../src/slave/log/dedup-lines.ts';
import { DedupTable, costToKeep, type Once, onceOfClient } from '../../../src/slave/log/dedup-table.ts';

const G = 'gateway1' as WriterId; // Eight characters.
const OTHER = 'gateway2' as WriterId;
const NOW = stamp(1_000);
const NEW = { kind: 'new' } as const;
const REFUSED = { kind: 'refused' } as const;
const LOST = { kind: 'done', reply: uncertain('answer-lost') } as const;

const once = (number: number, after = 0, more: Partial<Once> = {}): Once => ({
  writer: G,
  start: 1,
  number,
  after,
  ...more,
});

const done = (reply: Reply): { readonly kind: 'done'; readonly reply: Reply } => ({ kind: 'done', reply });

/** What another slave knows when it has taken this in. */
function taken(bytes: Buffer, into = new DedupTable()): DedupTable {
  expect(areDedupEntries(bytes, 0, bytes.length)).to.equal(true);
  into.take(bytes, 0, bytes.length, NOW);
  return into;
}

describe('dedup entries of gateways', () => {
  let dedupTable: DedupTable;

  beforeEach(() => {
    dedupTable = new DedupTable();
  });

  it('know a write that comes again, and what it was answered', () => {
    const replies: readonly Reply[] = [OK, 7, undefined, Buffer.from('old'), NO_LIST, [1, Buffer.from('x')]];
    for (const [place, reply] of replies.entries()) {
      expect(dedupTable.judge(once(place + 1, place))).to.deep.equal(NEW);
      dedupTable.note(once(place + 1, place), reply, NOW);
    }
    const copy = taken(dedupTable.encode());
    for (const [place, reply] of replies.entries()) {
      expect(dedupTable.judge(once(place + 1))).to.deep.equal(done(reply));
      expect(copy.judge(once(place + 1))).to.deep.equal(done(reply));
    }
  });

  it('refuse a write if the one before it on its link was not done (E1)', () => {
    dedupTable.note(once(4), OK, NOW);
    expect(dedupTable.judge(once(9, 6))).to.deep.equal(REFUSED);
    expect(dedupTable.judge(once(9, 4))).to.deep.equal(NEW);
    expect(dedupTable.judge(once(9)), 'the first since RESUME').to.deep.equal(NEW);
  });

  it('call everything done that comes before a write that was done', () => {
    dedupTable.note(once(4), OK, NOW);
    expect(dedupTable.judge(once(3)).kind).to.equal('done');
  });

  it('begin anew for a newer start of the gateway, and refuse the older one (E5)', () => {
    dedupTable.note(once(4), OK, NOW);
    expect(dedupTable.judge(once(1, 0, { start: 2 }))).to.deep.equal(NEW);
    expect(dedupTable.judge(once(2, 1, { start: 2 }))).to.deep.equal(REFUSED);
    dedupTable.note(once(1, 0, { start: 2 }), OK, NOW);
    expect(dedupTable.judge(once(4))).to.deep.equal(REFUSED);
    expect(dedupTable.judge(once(4, 0, { writer: OTHER })), 'another gateway').to.deep.equal(NEW);
  });

  it('leave long replies out', () => {
    dedupTable.note(once(1), Buffer.alloc(5_000), NOW);
    expect(dedupTable.judge(once(1))).to.deep.equal(LOST);
    expect(taken(dedupTable.encode()).judge(once(1))).to.deep.equal(LOST);
  });

  it('keep the last 512 replies at least, and forget all when nobody asks any more', () => {
    for (let number = 1; number <= 5_000; number += 1) dedupTable.note(once(number, number - 1), number, NOW);
    expect(dedupTable.judge(once(4_489))).to.deep.equal(done(4_489));
    expect(dedupTable.judge(once(1))).to.deep.equal(LOST);
    dedupTable.takeUnlogged();
    dedupTable.forgetIdle(stamp(NOW + 1), 0);
    expect(dedupTable.judge(once(5_000))).to.deep.equal(LOST);
    expect(dedupTable.encode().length, 'one mark instead of the answers, and an empty reply cache').to.equal(
      30 + HEAD_BYTES,
    );
  });

  it("remember a client's write for as long as it may come again (O2)", () => {
    const own = onceOfClient({ writer: OTHER, number: 1 });
    dedupTable.note(own, 7, NOW);
    dedupTable.takeUnlogged();
    dedupTable.forgetIdle(stamp(NOW + UNTIL_MS_MAX), 0);
    expect(dedupTable.judge(own)).to.deep.equal(done(7));
    dedupTable.forgetIdle(stamp(NOW + UNTIL_MS_MAX + 1), 0);
    expect(dedupTable.judge(own)).to.deep.equal(NEW);
  });

  describe('whose replies have taken something away (E10)', () => {
    const value = (name: string, length = 60_000): Buffer => Buffer.alloc(length, name);

    /** Takes in what the next entry says, as a copy does. */
    const follow = (copy: DedupTable): DedupTable => taken(dedupTable.takeUnlogged().encode(), copy);

    it('keep them whatever their size, until the gateway has heard them, here and at the copies', () => {
      const copy = new DedupTable();
      for (const number of [1, 2, 3]) {
        dedupTable.note(once(number), value(`${number}`), NOW, true);
        follow(copy);
      }
      for (const known of [dedupTable, copy, dedupTable.copy()])
        expect(known.judge(once(2))).to.deep.equal(done(value('2')));
      expect(dedupTable.hear(once(0), 2, NOW)).to.equal(true);
      expect(dedupTable.hear(once(0), 2, NOW), 'nothing is left to forget').to.equal(false);
      follow(copy);
      for (const known of [dedupTable, copy, dedupTable.copy()]) {
        expect(known.judge(once(2))).to.deep.equal(LOST);
        expect(known.judge(once(3))).to.deep.equal(done(value('3')));
        expect(known.kept.replyCaches).to.be.within(60_000, 61_000);
      }
    });

    it('keep short ones, too, however many are on their way', () => {
      for (let number = 1; number <= 3_000; number += 1)
        dedupTable.note(once(number), value('x', 10), NOW, true);
      const copy = follow(new DedupTable());
      for (const known of [dedupTable, copy])
        expect(known.judge(once(1))).to.deep.equal(done(value('x', 10)));
    });

    it('keep them at each length around what 16 bits can say, and far above', () => {
      const lengths = [65_521, 65_522, 65_523, 65_524, 65_525, 65_526, 1 << 20];
      for (const length of lengths) dedupTable.note(once(length), value('a', length), NOW, true);
      for (const known of [follow(new DedupTable()), dedupTable.copy()])
        for (const length of lengths)
          expect(known.judge(once(length))).to.deep.equal(done(value('a', length)));
    });

    it('are no dedup entries if a long reply is cut off anywhere in its head or at its end', () => {
      dedupTable.note(onceOfClient({ writer: OTHER, number: 1 }), value('a', 70_000), NOW, true);
      const bytes = dedupTable.encode();
      for (const end of [29, 30, 31, 33, 34, bytes.length - 1])
        expect(areDedupEntries(bytes.subarray(0, end), 0, end), `at ${end}`).to.equal(false);
    });

    it('log what is left once more only when as much is forgotten', () => {
      for (const number of [1, 2, 3]) dedupTable.note(once(number), value('a', 1 << 20), NOW, true);
      dedupTable.takeUnlogged();
      expect([1, 2, 3].map((number) => dedupTable.hear(once(0), number, NOW))).to.deep.equal([
        false,
        true,
        true,
      ]);
      expect(dedupTable.kept.longReplyCaches).to.equal(0);
    });

    it('reach a learner with the last part of a snapshot, though the log has brought later ones', () => {
      dedupTable.note(once(1), value('a', 70_000), NOW, true);
      dedupTable.takeUnlogged();
      const learner = taken(dedupTable.encodeShort());
      expect(dedupTable.encodeShort().length).to.be.below(100);
      dedupTable.note(once(2), value('b'), NOW, true);
      follow(learner);
      learner.takeWhole(dedupTable.encode(), NOW);
      expect(learner.judge(once(1))).to.deep.equal(done(value('a', 70_000)));
      expect(learner.judge(once(2))).to.deep.equal(done(value('b')));
      expect(learner.kept).to.deep.equal(dedupTable.kept);
    });

    it('do not give them to a newer start of the gateway, or let an older one forget them', () => {
      dedupTable.note(once(5), value('old'), NOW, true);
      const copy = follow(new DedupTable());
      const newer = { start: 2 };
      dedupTable.note(once(5, 0, newer), value('not taken'), NOW);
      dedupTable.note(once(6, 0, newer), value('new'), NOW, true);
      follow(copy);
      expect(dedupTable.hear(once(0), 6, NOW)).to.equal(false);
      for (const known of [dedupTable, copy]) {
        expect(known.judge(once(5, 0, newer))).to.deep.equal(LOST);
        expect(known.judge(once(6, 0, newer))).to.deep.equal(done(value('new')));
      }
    });

    it('reach a follower from every start of the gateway, whatever it has heard before', () => {
      const steps = fc.array(fc.constantFrom('take', 'take', 'write', 'hear', 'restart', 'log'), {
        size: 'medium',
      });
      const law = fc.property(steps, (all) => {
        const [owner, follower] = [new DedupTable(), new DedupTable()];
        let last = once(0);
        let owed: Once[] = [];
        for (const step of [...all, 'log']) {
          if (step === 'restart') [last, owed] = [{ ...last, start: last.start + 1, number: 0 }, []];
          else if (step === 'hear') owed = owner.hear(last, last.number, NOW) ? [] : owed;
          else if (step === 'log') taken(owner.takeUnlogged().encode(), follower);
          else {
            last = { ...last, number: last.number + 1 };
            owner.note(last, value(`${last.start} ${last.number}`), NOW, step === 'take');
            if (step === 'take') owed.push(last);
          }
        }
        for (const one of owed)
          expect(follower.judge(one)).to.deep.equal(done(value(`${one.start} ${one.number}`)));
      });
      fc.assert(law);
    });

    it('are dropped for a newer start also by a copy that has not forgotten an idle reply cache yet', () => {
      dedupTable.note(once(2), value('old'), NOW, true);
      const copy = follow(new DedupTable());
      const [later, newer] = [stamp(NOW + 200_000), { start: 2 }];
      dedupTable.forgetIdle(later, 30_000);
      dedupTable.note(once(2, 0, newer), value('not taken'), later);
      expect(follow(copy).judge(once(2, 0, newer))).to.deep.equal(LOST);
    });

    it('know the next ones, though a copy has not forgotten an idle reply cache yet', () => {
      dedupTable.note(once(1), value('a'), NOW, true);
      const copy = follow(new DedupTable());
      const later = stamp(NOW + 200_000);
      dedupTable.forgetIdle(later, 30_000);
      expect(dedupTable.kept.replyCaches).to.equal(0);
      dedupTable.note(once(2), value('b'), later, true);
      expect(follow(copy).judge(once(2))).to.deep.equal(done(value('b')));
    });

    it('keep the last one of a client that numbers its writes, until its next write', () => {
      const own = (number: number): Once => onceOfClient({ writer: OTHER, number });
      dedupTable.note(own(1), value('a'), NOW, true);
      const copy = follow(new DedupTable());
      expect(copy.judge(own(1))).to.deep.equal(done(value('a')));
      dedupTable.note(own(2), OK, NOW);
      expect([dedupTable.kept.clients, follow(copy).kept.clients]).to.deep.equal([0, 0]);
    });

    it('have room for 16 MiB for each gateway', () => {
      let number = 0;
      const one = value('x');
      while (dedupTable.canKeep(once(number), costToKeep(once(number), one.length + 24)))
        dedupTable.note(once((number += 1)), one, NOW, true);
      expect(number).to.equal(Math.floor((16 << 20) / 60_300));
      expect(dedupTable.canKeep(once(1, 0, { writer: OTHER }), 60_000), 'another gateway').to.equal(true);
      dedupTable.hear(once(0), 10, NOW);
      expect(dedupTable.canKeep(once(number), 500_000)).to.equal(true);
    });
  });

  it('are the same at a slave that takes in what each entry changes, however often', () => {
    const write = fc.record({
      gateway: fc.constantFrom(G, OTHER),
      reply: fc.constantFrom<Reply>(OK, 3, Buffer.from('v'), Buffer.alloc(2_000)),
      isLogged: fc.boolean(),
    });
    fc.assert(
      fc.property(fc.array(write, { maxLength: 30 }), (writes) => {
        const owner = new DedupTable();
        const copy = new DedupTable();
        const changes: Buffer[] = [];
        for (const [place, { gateway, reply, isLogged }] of writes.entries()) {
          owner.note(once(place + 1, 0, { writer: gateway }), reply, NOW);
          if (isLogged) changes.push(owner.takeUnlogged().encode());
        }
        changes.push(owner.takeUnlogged().encode());
        for (const change of [...changes, ...changes]) taken(change, copy);
        for (let number = 1; number <= writes.length; number += 1)
          for (const gateway of [G, OTHER])
            expect(copy.judge(once(number, 0, { writer: gateway }))).to.deep.equal(
              owner.judge(once(number, 0, { writer: gateway })),
            );
      }),
    );
  });

  it('are told from all other bytes without harm', () => {
    dedupTable.note(onceOfClient({ writer: G, number: 1 }), 7, NOW);
    const bytes = dedupTable.encode();
    for (let length = 1; length < bytes.length; length += 1)
      expect(areDedupEntries(bytes, 0, length), `${length} bytes`).to.equal(false);
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 80 }), (noise) => {
        const hostile = Buffer.from(noise);
        if (areDedupEntries(hostile, 0, hostile.length)) taken(hostile).judge(once(1));
      }),
    );
  });
});
