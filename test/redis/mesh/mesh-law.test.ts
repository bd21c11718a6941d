/** The promise of the mesh, while links break, frames are late or lost, and servers die and start. */
import { expect } from 'chai';
import fc from 'fast-check';

import { below, type Prng, prng } from '../../../src/common/util/prng.ts';
import { Client, type Server, surely, World } from './mesh-world.ts';

const STEPS = 400;
const CHANNELS = ['a', 'b', 'c'];

interface Subscriber {
  readonly client: Client;
  /** A channel, or `*`. */
  readonly name: string;
  /** The messages that were published while its subscription was confirmed. */
  readonly owed: Published[];
  hasLeft: boolean;
}

interface Published {
  readonly text: string;
  readonly channel: string;
  readonly client: Client;
}

class Run {
  readonly world = new World();
  readonly subscribers: Subscriber[] = [];
  readonly published: Published[] = [];
  readonly #random: Prng;
  readonly #timeoutMs: number;

  constructor(seed: number, timeoutMs: number) {
    this.#random = prng(seed);
    this.#timeoutMs = timeoutMs;
    for (let count = 0; count < 3; count += 1) this.world.start();
  }

  go(moves: readonly (readonly [weight: number, move: () => unknown])[]): void {
    const all = moves.flatMap(([weight, move]) => Array.from({ length: weight }, () => move));
    for (let step = 0; step < STEPS; step += 1) this.#any(all)?.();
    this.world.breakLinks();
    this.world.connect(this.#timeoutMs);
    this.world.pass(1_000);
  }

  readonly usual = [
    [40, () => this.#any(this.world.ends)?.carry()],
    [20, () => this.#server.endTurn()],
    [6, () => this.#server.tick()],
    [8, () => this.#publish()],
    [3, () => this.#subscribe()],
    [1, () => this.#unsubscribe()],
    [3, () => this.#dial()],
    [2, () => this.#breakLink()],
  ] as const;

  readonly grave = [
    [2, () => this.world.inform(this.#server, this.#timeoutMs)],
    [1, () => this.#server.pubsub.mesh.follow(new Map())],
    [1, () => below(this.#random, 4) === 0 && this.#restart()],
  ] as const;

  get #server(): Server {
    return surely(this.#any(this.world.living));
  }

  #any<T>(all: readonly T[]): T | undefined {
    return all.length === 0 ? undefined : all[below(this.#random, all.length)];
  }

  #publish(): void {
    const [channel, text] = [surely(this.#any(CHANNELS)), `${this.published.length}`];
    const message = { channel, text, client: new Client(this.#server) };
    this.published.push(message);
    for (const subscriber of this.subscribers) {
      const { client, hasLeft, owed } = subscriber;
      if (client.isAnswered && !hasLeft && wants(subscriber, message)) owed.push(message);
    }
    message.client.say('PUBLISH', channel, text);
  }

  #subscribe(): void {
    const name = surely(this.#any([...CHANNELS, '*']));
    const client = new Client(this.#server).say(name === '*' ? 'PSUBSCRIBE' : 'SUBSCRIBE', name);
    this.subscribers.push({ client, name, owed: [], hasLeft: false });
  }

  #unsubscribe(): void {
    const subscriber = this.#any(this.subscribers.filter(({ client }) => client.server.isAlive));
    if (subscriber === undefined) return;
    subscriber.hasLeft = true;
    subscriber.client.say(subscriber.name === '*' ? 'PUNSUBSCRIBE' : 'UNSUBSCRIBE');
  }

  #dial(): void {
    const [from, to] = [this.#server, this.#server];
    if (from !== to) this.world.dial(from, to);
  }

  /** One end hears of it. What is on its way from there is lost in part. */
  #breakLink(): void {
    const end = this.#any(this.world.ends.filter(({ server }) => server.isAlive));
    if (end === undefined) return;
    end.frames.length = below(this.#random, end.frames.length + 1);
    end.close();
    this.world.ends = this.world.ends.filter((one) => one.stage !== 'closed' || one.other.stage !== 'closed');
  }

  #restart(): void {
    this.#server.isAlive = false;
    this.world.start();
  }
}

const wants = ({ name }: Subscriber, { channel }: Published): boolean => name === '*' || name === channel;

const stays = ({ client, hasLeft }: Subscriber): boolean =>
  client.server.isAlive && !client.isCutOff && !hasLeft;

/** From each server a subscriber gets what it is owed in order, once and without a gap; all of it if both stay. */
function checkSubscriber({ world, published }: Run, subscriber: Subscriber): void {
  const heard = subscriber.client.messages.map((text) => surely(published[Number(text)]));
  for (const server of world.servers) {
    const from = (all: readonly Published[]): number[] =>
      all.filter(({ client }) => client.server === server).map(({ text }) => Number(text));
    const [got, owed] = [from(heard), from(subscriber.owed)];
    if (got.some((number, at) => number <= (got[at - 1] ?? -1))) expect.fail(`out of order: ${got.join()}`);
    const upTo = stays(subscriber) && server.isAlive ? Infinity : (got.at(-1) ?? -1);
    const missed = owed.filter((number) => number <= upTo && !got.includes(number));
    if (missed.length > 0) expect.fail(`a gap: ${missed.join()} among ${got.join()}`);
  }
}

function check(run: Run): void {
  const { world, subscribers, published } = run;
  for (const subscriber of subscribers) checkSubscriber(run, subscriber);
  for (const { client } of [...subscribers, ...published])
    if (client.server.isAlive) expect(client.isAnswered, 'every command is answered').to.equal(true);
  for (const message of published) {
    const reached = subscribers.filter(
      (one) => one.client.messages.includes(message.text) || (wants(one, message) && !stays(one)),
    );
    expect(message.client.replies[0] ?? 0, 'whoever is counted has it, or is gone').to.be.at.most(
      reached.length,
    );
  }
  for (const { pubsub } of world.living)
    for (const name of CHANNELS) {
      const count = subscribers.filter((one) => stays(one) && one.name === name).length;
      expect(pubsub.countOf('channel', name), 'in the end all servers count alike').to.equal(count);
    }
}

describe('the mesh, by law', () => {
  it('leaves no subscriber connected with a gap, whatever fails', () => {
    fc.assert(
      fc.property(fc.nat(), fc.constantFrom(200, 1_000), (seed, timeoutMs) => {
        const run = new Run(seed, timeoutMs);
        run.go([...run.usual, ...run.grave]);
        check(run);
      }),
    );
  });

  it('cuts off nobody and counts every confirmed subscriber while only links break', () => {
    fc.assert(
      fc.property(fc.nat(), (seed) => {
        const run = new Run(seed, Infinity);
        run.world.connect(Infinity);
        run.go(run.usual);
        check(run);
        expect(run.subscribers.filter(({ client }) => client.isCutOff)).to.have.length(0);
        for (const message of run.published) {
          const owedTo = run.subscribers.filter(({ owed }) => owed.includes(message));
          expect(message.client.replies[0]).to.be.at.least(owedTo.length);
        }
      }),
    );
  });
});
