import { expect } from 'chai';

import { storeId, type StoreId } from '../../../src/common/ids.ts';
import { Keeper, type Question } from '../../../src/common/journal/keeper.ts';
import { createMemoryStore } from '../../../src/common/store/memory-store.ts';
import { type Instant, instant } from '../../../src/common/time.ts';
import { Reseating } from '../../../src/coordination/leading/reseating.ts';
import { Writer } from '../../../src/coordination/leading/writer.ts';

const WINDOW_MS = 500;

const store = (name: string): StoreId => storeId(Buffer.from(name).toString('hex').padStart(32, '0'));
const nameOf = (keeper: StoreId): string => Buffer.from(keeper, 'hex').toString().replaceAll('\0', '');

/** A leader whose journal P, a and b keep. c could, too. */
class Bench {
  readonly writer: Writer;
  readonly #reseating = new Reseating(store('P'));
  readonly #disks = [...'Pabc'].map(() => createMemoryStore());
  readonly #keepers = [...'Pabc'].map((name, place) => {
    const disk = this.#disks[place] ?? createMemoryStore();
    const mark = { term: 1, at: { term: 1, number: 1 }, lists: [[...'Pab'].map(store)], isWhole: true };
    return new Keeper(store(name), disk, name === 'c' ? {} : mark);
  });
  #questions: (() => void)[] = [];

  constructor() {
    const [own] = this.#keepers;
    if (own === undefined) throw new Error('P is there');
    this.writer = new Writer({ term: 2, leader: 'P.1', own, deposed: () => undefined });
    for (const keeper of this.#keepers.slice(1))
      this.writer.opened(keeper.store, keeper.mark, (question) => this.#ask(keeper, question));
    this.writer.commit([], () => undefined);
    this.#arrive('Pabc');
  }

  #ask(keeper: Keeper, question: Question): void {
    this.#questions.push(() => {
      if (this.#answering.includes(nameOf(keeper.store)))
        keeper.hear(question, (answer) => this.writer.answered(keeper.store, answer));
    });
  }

  #answering = '';

  /** All that is on its way; only these keepers answer. */
  #arrive(answering: string): void {
    this.#answering = answering;
    for (let turn = 0; turn < 9; turn += 1) {
      for (const arrive of this.#questions.splice(0)) arrive();
      for (const disk of this.#disks) if (disk.pending > 0) disk.completeNext();
    }
  }

  /** The lists of votes after ten seconds in which these are connected, and those answer. */
  listsWith(connected: string, answering: string): string {
    const seats = [...connected].map((name) => ({
      keeper: store(name),
      machine: name,
      zone: undefined,
      isServer: false,
      isLeaving: false,
    }));
    for (let now: Instant = instant(0); now < 10_000; now = instant(now + 100)) {
      this.#reseating.seat({ seats, most: 3, windowMs: WINDOW_MS });
      this.#reseating.go(this.writer, now);
      this.#arrive(answering);
    }
    return this.writer.lists.map((list) => list.map(nameOf).join('')).join(' ');
  }
}

describe('a change of the keepers', () => {
  it('replaces one that is silent', () => {
    expect(new Bench().listsWith('Pac', 'Pac')).to.equal('Pac');
  });

  it('does not begin while those who stay do not answer', () => {
    expect(new Bench().listsWith('Pac', 'Pc')).to.equal('Pab');
  });

  it('does not begin while the leader hears nobody', () => {
    expect(new Bench().listsWith('P', 'P')).to.equal('Pab');
  });
});
