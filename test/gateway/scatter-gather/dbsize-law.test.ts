/**
 * DBSIZE while partitions are handed over at any moment. Slaves hear of a fence and of a new owner when they like, and read
 * and answer when they like. The gateway hears of a new owner before them, as beside the leader. The sum is always right.
 */
import { expect } from 'chai';
import fc from 'fast-check';

import { DBSIZE } from '../../../src/gateway/scatter-gather/dbsize.ts';
import { viewOf, World } from '../../support/fakes/gateway-world.ts';

const SLAVES = ['s1', 's2', 's3'];
/** How many keys each partition has: a sum tells which were counted. */
const KEYS = [1, 10];
const TOTAL = '11';

const REFUSAL = '-CLUSTERDOWN changing hands';

/** What a slave knows of a partition. All slaves are members of all. */
interface Known {
  owner: string;
  isFenced: boolean;
}

/** A partition, from one leadership transfer to the next. */
interface Place {
  owner: string;
  epoch: number;
  /** Who has not heard of the fence yet, the owner first; then, of the new configuration. */
  unheard: string[];
  heir: string | undefined;
}

class Ring {
  readonly world = new World({ partitions: KEYS.length });
  readonly #places: Place[] = KEYS.map((_, index) => ({
    owner: SLAVES[index % 2] ?? '',
    epoch: 1,
    unheard: [],
    heir: undefined,
  }));
  readonly #known = new Map(
    SLAVES.map((slave) => [slave, this.#places.map(({ owner }): Known => ({ owner, isFenced: false }))]),
  );
  /** What a slave has not read, and answers that the gateway has not. */
  readonly #unread = new Map(SLAVES.map((slave): [string, string[]] => [slave, []]));
  readonly #replies = new Map(SLAVES.map((slave): [string, string[]] => [slave, []]));
  /** Partitions of which a slave refuses everything until it reads RESUME. */
  readonly #refused = new Set<string>();
  asked = 0;

  constructor() {
    this.#show();
    this.world.open(...SLAVES);
  }

  ask(): void {
    this.asked += 1;
    this.world.commands(1, { kind: 'dbsize', request: this.asked, bytes: DBSIZE });
    this.#collect();
  }

  /** The next thing that happens when a partition is handed over. */
  move(index: number, to: string): void {
    const place = this.#places[index];
    if (place === undefined) return;
    const next = place.unheard.shift();
    const known = next === undefined ? undefined : this.#known.get(next)?.[index];
    if (known !== undefined) {
      known.isFenced = place.heir !== undefined;
      known.owner = place.owner;
    } else if (place.heir !== undefined) {
      Object.assign(place, { owner: place.heir, heir: undefined, epoch: place.epoch + 1 });
      place.unheard = [to, ...SLAVES.filter((slave) => slave !== to)];
      this.#show();
    } else if (to !== place.owner) {
      place.heir = to;
      place.unheard = [place.owner, ...SLAVES.filter((slave) => slave !== place.owner)];
    }
  }

  read(slave: string): void {
    const text = this.#unread.get(slave)?.shift();
    if (text !== undefined) this.#replies.get(slave)?.push(this.#replyOf(slave, text));
  }

  deliver(slave: string): void {
    const reply = this.#replies.get(slave)?.shift();
    if (reply !== undefined) this.world.replies(slave, reply);
    this.#collect();
  }

  pass(ms: number): void {
    this.world.pass(ms);
    this.#collect();
  }

  settle(): void {
    for (const [index, place] of this.#places.entries())
      while (place.heir !== undefined || place.unheard.length > 0) this.move(index, place.owner);
    for (let round = 0; round < 5; round += 1) {
      for (const slave of SLAVES)
        while ([...(this.#unread.get(slave) ?? []), ...(this.#replies.get(slave) ?? [])].length > 0) {
          this.read(slave);
          this.deliver(slave);
        }
      this.pass(100);
    }
  }

  #replyOf(slave: string, text: string): string {
    const [arg, place] = text.split(/ (?=\d+$)/);
    if (place === undefined) return this.#countAt(slave);
    const name = `${slave} ${place}`;
    if (arg === 'resume') this.#refused.delete(name);
    if (arg === 'resume') return '+OK';
    const counted = this.#refused.has(name) ? undefined : this.#keysAt(slave, Number(place));
    if (counted === undefined) this.#refused.add(name);
    return counted === undefined ? REFUSAL : `*1\r\n*2\r\n:0\r\n:${counted}`;
  }

  /** As `countOwned`. */
  #countAt(slave: string): string {
    let sum = 0;
    for (const [index, { owner, isFenced }] of (this.#known.get(slave) ?? []).entries()) {
      const keys = owner === slave ? this.#keysAt(slave, index) : 0;
      if (isFenced || keys === undefined) return REFUSAL;
      sum += keys;
    }
    return `:${sum}`;
  }

  /** Undefined if this slave may not say it. A new owner is open when all members have heard of it. */
  #keysAt(slave: string, index: number): number | undefined {
    const known = this.#known.get(slave)?.[index];
    const { heir, unheard = [] } = this.#places[index] ?? {};
    const isOpen = heir !== undefined || unheard.length === 0;
    return known?.owner === slave && !known.isFenced && isOpen ? KEYS[index] : undefined;
  }

  #show(): void {
    const members = this.#places.map(({ owner }) =>
      [owner, ...SLAVES.filter((slave) => slave !== owner)].join(' '),
    );
    this.world.view(
      viewOf(
        members,
        this.#places.map(({ epoch }) => epoch),
      ),
    );
    this.#collect();
  }

  #collect(): void {
    for (const slave of SLAVES) this.#unread.get(slave)?.push(...this.world.sentTo(slave));
  }
}

const slave = fc.constantFrom(...SLAVES);
const event = fc.oneof(
  fc.record({ kind: fc.constant('ask' as const) }),
  {
    weight: 4,
    arbitrary: fc.record({ kind: fc.constant('move' as const), index: fc.nat(KEYS.length - 1), slave }),
  },
  fc.record({ kind: fc.constant('read' as const), slave }),
  fc.record({ kind: fc.constant('deliver' as const), slave }),
  fc.record({ kind: fc.constant('pass' as const), ms: fc.integer({ min: 1, max: 20 }) }),
);

type Event = typeof event extends fc.Arbitrary<infer One> ? One : never;

function happen(ring: Ring, next: Event): void {
  switch (next.kind) {
    case 'ask':
      return ring.ask();
    case 'move':
      return ring.move(next.index, next.slave);
    case 'read':
      return ring.read(next.slave);
    case 'deliver':
      return ring.deliver(next.slave);
    case 'pass':
      return ring.pass(next.ms);
  }
}

describe('DBSIZE, by law', () => {
  it('counts every key once, whatever is handed over meanwhile', () => {
    fc.assert(
      fc.property(fc.array(event, { maxLength: 80, size: 'max' }), (events) => {
        const ring = new Ring();
        for (const next of events) happen(ring, next);
        ring.settle();
        for (let request = 1; request <= ring.asked; request += 1)
          expect(ring.world.answers.get(request), `the answer to ${request}`).to.equal(TOTAL);
      }),
    );
  });
});
