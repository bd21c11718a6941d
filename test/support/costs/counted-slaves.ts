/**
 * An owner and two followers in this process, from the bytes of commands to the bytes of replies. Disks and links take no time, and
 * only count. No tick is fed, so there is no background work.
 */
import { instant, stamp } from '../../../src/common/time.ts';
import { usersFrom } from '../../../src/redis/acl/users.ts';
import { RequestParser } from '../../../src/redis/resp/request.ts';
import { RespWriter } from '../../../src/redis/resp/writer.ts';
import { decodePeer, encodePeer } from '../../../src/slave/peers/codec.ts';
import { SlaveCommands } from '../../../src/slave/serving/dispatch/slave-commands.ts';
import { step } from '../../../src/slave/slave.ts';
import { costOf } from '../../../src/slave/persistence/commit-watch.ts';
import { DispatcherClient } from '../fakes/dispatcher-client.ts';
import { dispatcherOptionsOf } from '../fakes/dispatcher-options.ts';
import { HandClock } from '../fakes/hand-clock.ts';
import { cluster, configuration, SETTINGS, WALL_AT_START } from '../fakes/slave-bench.ts';

export class CountedSlaves {
  /** Of all three. `logged` and `sent` are bytes. */
  readonly sums = { commits: 0, logged: 0, sent: 0 };
  readonly #benches = cluster(configuration(3, 'abc'), { settings: { ...SETTINGS, partitions: 1 } });
  readonly #due: (() => void)[] = [];
  readonly #parser = new RequestParser();
  readonly #writer = new RespWriter();
  readonly #slave: SlaveCommands;
  readonly #connection;

  constructor() {
    const [owner] = this.#benches;
    const host = {
      state: owner.state,
      feed: (input) => this.#feed(owner, input),
      feedSoon: (take) => this.#due.push(() => this.#feed(owner, take() ?? { kind: 'turn', inputs: [] })),
      now: () => instant(owner.now),
      wall: () => stamp(WALL_AT_START + owner.now),
      isAwake: () => true,
      atTurnEnd: (then) => this.#due.push(then),
    };
    const options = { allowFlush: false, isAlone: () => false };
    this.#slave = new SlaveCommands(host, { ...dispatcherOptionsOf(new HandClock()), ...options });
    this.#slave.dispatcher.accounts.replace(usersFrom(['user app on nopass ~* +@all -@dangerous']));
    const ticket = { answer: (reply) => this.#writer.write(reply, 2) };
    const { connection } = new DispatcherClient(this.#slave.dispatcher);
    this.#connection = Object.assign(connection, { reply: ticket.answer, defer: () => ticket });
  }

  /** Takes these commands in one turn. Returns the pieces of their replies. */
  run(bytes: Buffer): readonly Buffer[] {
    const connection = this.#connection;
    const input = { bytes, at: 0, end: bytes.length };
    while (this.#slave.answerInPlace(connection, input, this.#writer.room()) > 0);
    while (this.#slave.takeInPlace(connection, input));
    const requests = [];
    this.#parser.push(bytes.subarray(input.at));
    for (let next = this.#parser.next(); next !== undefined; next = this.#parser.next())
      requests.push(next.request);
    this.#slave.dispatcher.commands(connection, requests);
    while (this.#due.length > 0) this.#due.shift()();
    return this.#writer.take();
  }

  #feed(bench, input): void {
    const time = { now: instant(bench.now), wall: stamp(WALL_AT_START + bench.now) };
    for (const effect of step(bench.state, Object.assign(input, time))) {
      if (effect.kind === 'answer') this.#slave.data.answer(effect.replies);
      if (effect.kind === 'send') this.#send(bench, effect);
      if (effect.kind === 'commit') this.#commit(bench, effect);
    }
  }

  #send({ name: from }, { to, messages }): void {
    const frames = messages.map((message) => Buffer.concat(encodePeer(message)));
    for (const { length } of frames) this.sums.sent += length;
    const receiver = this.#benches.find(({ name }) => name === to);
    this.#due.push(() => this.#feed(receiver, { kind: 'peer', from, messages: frames.map(decodePeer) }));
  }

  #commit(bench, { store, changes }): void {
    this.sums.commits += 1;
    this.sums.logged += costOf(changes);
    this.#due.push(() => this.#feed(bench, { kind: 'durable', store }));
  }
}
