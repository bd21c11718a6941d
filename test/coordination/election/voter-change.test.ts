import { expect } from 'chai';

import { storeId, type StoreId } from '../../../src/common/ids.ts';
import { Voter, type Question } from '../../../src/common/metadata-log/voter.ts';
import { createMemoryStore } from '../../../src/storage/memory/memory-store.ts';
import { type Instant, instant } from '../../../src/common/time.ts';
import { VoterChange } from '../../../src/coordination/election/voter-change.ts';
import { MetadataLogWriter } from '../../../src/coordination/election/metadata-log-writer.ts';

const FAILURE_TIMEOUT_MS = 500;

const store = (name: string): StoreId => storeId(Buffer.from(name).toString('hex').padStart(32, '0'));
const nameOf = (voter: StoreId): string => Buffer.from(voter, 'hex').toString().replaceAll('\0', '');

/** A leader whose metadata log P, a and b keep. c could, too. */
class Bench {
  readonly writer: MetadataLogWriter;
  readonly #voterChange = new VoterChange(store('P'));
  readonly #disks = [...'Pabc'].map(() => createMemoryStore());
  readonly #voters = [...'Pabc'].map((name, place) => {
    const disk = this.#disks[place] ?? createMemoryStore();
    const mark = { term: 1, at: { term: 1, number: 1 }, lists: [[...'Pab'].map(store)], isWhole: true };
    return new Voter(store(name), disk, name === 'c' ? {} : mark);
  });
  #questions: (() => void)[] = [];

  constructor() {
    const [own] = this.#voters;
    if (own === undefined) throw new Error('P is there');
    this.writer = new MetadataLogWriter({ term: 2, leader: 'P.1', own, deposed: () => undefined });
    for (const voter of this.#voters.slice(1))
      this.writer.opened(voter.store, voter.mark, (question) => this.#ask(voter, question));
    this.writer.commit([], () => undefined);
    this.#arrive('Pabc');
  }

  #ask(voter: Voter, question: Question): void {
    this.#questions.push(() => {
      if (this.#answering.includes(nameOf(voter.store)))
        voter.hear(question, (reply) => this.writer.answered(voter.store, reply));
    });
  }

  #answering = '';

  /** All that is on its way; only these voters answer. */
  #arrive(answering: string): void {
    this.#answering = answering;
    for (let turn = 0; turn < 9; turn += 1) {
      for (const arrive of this.#questions.splice(0)) arrive();
      for (const disk of this.#disks) if (disk.pending > 0) disk.completeNext();
    }
  }

  /** The lists of votes after ten seconds in which these are connected, and those answer. */
  listsWith(connected: string, answering: string): string {
    const candidates = [...connected].map((name) => ({
      voter: store(name),
      machine: name,
      zone: undefined,
      isServer: false,
      isLeaving: false,
    }));
    for (let now: Instant = instant(0); now < 10_000; now = instant(now + 100)) {
      this.#voterChange.nominate({ candidates, votersMax: 3, failureTimeoutMs: FAILURE_TIMEOUT_MS });
      this.#voterChange.advance(this.writer, now);
      this.#arrive(answering);
    }
    return this.writer.lists.map((list) => list.map(nameOf).join('')).join(' ');
  }
}

describe('a change of the voters', () => {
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
