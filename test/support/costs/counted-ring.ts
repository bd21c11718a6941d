/**
 * A ring and its gateway in this process, from the bytes of commands to the bytes of replies. The placement is the real one, with
 * two replicas. Disks and links only count, unless they are given delays. Time passes only in `rest` and `loop`.
 */
import { PAGES, slaveId } from '../../../src/common/ids.ts';
import { invariant } from '../../../src/common/invariant.ts';
import { instant, stamp } from '../../../src/common/time.ts';
import { partitionOfKey } from '../../../src/common/slot.ts';
import { ownerOf, viewOf, type WireView } from '../../../src/common/view.ts';
import { placementOf } from '../../../src/coordination/placement/placement.ts';
import { ringOf } from '../../../src/coordination/placement/ring.ts';
import { GatewayCommands } from '../../../src/gateway/commands/gateway-commands.ts';
import { batchLinkOf, largeLinkOf, slaveOf } from '../../../src/gateway/state.ts';
import { isOpen } from '../../../src/slave/replication/replica.ts';
import { committedOf } from '../../../src/slave/serving/scans/scan.ts';
import { replicasOf } from '../../../src/slave/state.ts';
import * as gateway from '../../../src/gateway/gateway.ts';
import { greetingOf } from '../../../src/gateway/greeting.ts';
import { RequestParser } from '../../../src/redis/resp/request.ts';
import { ReplyScanner } from '../../../src/redis/resp/scanner.ts';
import { encodeCommand, encodeReply, RespWriter } from '../../../src/redis/resp/writer.ts';
import { InputBatch } from '../../../src/slave/inputs/input-batch.ts';
import { decodePeer, encodePeer } from '../../../src/slave/peers/codec.ts';
import { SlaveCommands } from '../../../src/slave/serving/dispatch/slave-commands.ts';
import { step, wakeAt } from '../../../src/slave/slave.ts';
import { costOf } from '../../../src/slave/persistence/commit-watch.ts';
import { DispatcherClient } from '../fakes/dispatcher-client.ts';
import { dispatcherOptionsOf } from '../fakes/dispatcher-options.ts';
import { HandClock } from '../fakes/hand-clock.ts';
import {
  configuration,
  exchange,
  member,
  SETTINGS,
  SlaveBench,
  WALL_AT_START,
  wireView,
} from '../fakes/slave-bench.ts';

const NAMES = 'abcdefghijklmnopqrstuvwxyz';
const CLUSTER_ID = 'c'.repeat(32);
const GATEWAY = { id: 'e'.repeat(32), start: 1 };
const TOKENS = 32;
const REST_STEP_MS = 10;
const SAY_MS_MAX = 60_000;

export function ringViewOf(names: readonly string[], partitions: number): WireView {
  const settings = { ...SETTINGS, partitions, tokens: TOKENS };
  const { slaves, ...view } = wireView(configuration(1, 'a'), settings);
  const recordOf = (name: string) => ({
    ...slaves[0],
    id: slaveId(name),
    store: member(name).store,
    boot: { count: 1, nonce: `${name}.1` },
  });
  const placement = placementOf(ringOf(names.map(slaveId), TOKENS), settings);
  const configurations = placement.map((members) => configuration(3, members.join('')));
  return { ...view, slaves: names.map(recordOf), configurations };
}

/** A connection to a dispatcher. Its replies leave in the order of its commands. */
class Wire {
  readonly #parser = new RequestParser();
  readonly #writer = new RespWriter();
  readonly #replies: { raw: Buffer | undefined }[] = [];
  readonly #dispatcher;
  #unread = [];
  readonly connection;

  constructor(dispatcher, id?: number) {
    const defer = () => {
      const reply = { raw: undefined };
      this.#replies.push(reply);
      this.connection.nextReply += 1;
      return { answer: (one) => (reply.raw = encodeReply(one, 2)), answerRaw: (raw) => (reply.raw = raw) };
    };
    const [reply, replyRaw] = [(one) => defer().answer(one), (raw) => defer().answerRaw(raw)];
    this.#dispatcher = dispatcher;
    this.connection = Object.assign(new DispatcherClient(dispatcher, { id }).connection, {
      defer,
      reply,
      replyRaw,
    });
    // A slave numbers a gateway's writes by their places on the link.
    Object.defineProperty(this.connection, 'nextReply', { value: 0, writable: true });
  }

  /** Plain commands take the fast path of this slave or gateway. */
  send(
    bytes: Buffer,
    { slave, gateway: plain }: { slave?: SlaveCommands; gateway?: GatewayCommands } = {},
  ): void {
    const input = { bytes, at: 0, end: bytes.length };
    plain?.plainCommands.take(this.connection, input);
    if (slave !== undefined) this.#sendInPlace(input, slave);
    this.#parser.push(bytes.subarray(input.at));
    for (let next = this.#parser.next(); next !== undefined; next = this.#parser.next())
      this.#unread.push(next.request);
    this.goOn();
  }

  /** Gives the dispatcher the commands that it has left while the connection was suspended. */
  goOn(): void {
    const { connection } = this;
    if (this.#unread.length === 0 || !connection.isOpen) return;
    const first = connection.nextReply;
    this.#dispatcher.commands(connection, this.#unread);
    this.#unread = connection.isOpen ? [] : this.#unread.slice(connection.nextReply - first);
  }

  #sendInPlace(input, slave: SlaveCommands): void {
    const { connection } = this;
    while (slave.takeInPlace(connection, input));
    for (let count = 1; count > 0 && this.#replies.length === 0; connection.nextReply += count)
      count = slave.answerInPlace(connection, input, this.#writer.room());
    for (const raw of this.#writer.take()) this.#replies.push({ raw });
  }

  get hasReplies(): boolean {
    return this.#replies.length > 0;
  }

  take(): readonly Buffer[] {
    const owed = this.#replies.findIndex(({ raw }) => raw === undefined);
    return this.#replies.splice(0, owed === -1 ? Infinity : owed).map(({ raw }) => raw);
  }
}

interface Slave {
  readonly bench: SlaveBench;
  readonly inputs: InputBatch;
  readonly commands: SlaveCommands;
  /** The gateway's links, by name. */
  readonly wires: ReadonlyMap<string, Wire>;
}

/** Each function draws a time in milliseconds. `client` is the time from a reply to the client's next command. */
export type Delays = Readonly<Record<'link' | 'flush' | 'client', (slave?: string) => number>>;

export class CountedRing {
  /** Of all servers. `sent` and `frames` are between the slaves, and `forwarded` is from the gateway. The first three are bytes. `appends` are the frames with entries. */
  readonly sums = {
    logged: 0,
    sent: 0,
    forwarded: 0,
    frames: 0,
    commits: 0,
    flushes: 0,
    appends: 0,
    entries: 0,
  };
  readonly #slaves = new Map<string, Slave>();
  readonly #due: (() => void)[] = [];
  readonly #scanner = new ReplyScanner();
  readonly #clock = new HandClock();
  readonly #state: gateway.State;
  readonly #commands: GatewayCommands;
  readonly #client: Wire;
  #delays: Delays | undefined;
  /** By link or disk: the last events that were delayed together. */
  readonly #batches = new Map<string, { beganAt: number; endsAt: number; events: (() => void)[] }>();

  constructor(size: number, partitions: number, pipelineOrder = 'connection') {
    const names = [...NAMES.slice(0, size)];
    const view = ringViewOf(names, partitions);
    const { requestTimeoutMs } = view.settings;
    const limits = { commandsMax: gateway.COMMANDS_MAX, readersMax: 0, largeBytes: Infinity };
    this.#state = gateway.init({ partitions, requestTimeoutMs, readFrom: 'owner', ...limits });
    this.#commands = new GatewayCommands(
      { changes: { name: 'gateway' }, feed: (input) => this.#feedGateway(input) },
      { ...dispatcherOptionsOf(this.#clock), partitions, requestTimeoutMs, name: GATEWAY, pipelineOrder },
    );
    this.#commands.view = viewOf(CLUSTER_ID, view);
    this.#feedGateway({ kind: 'view', view: this.#commands.view, unavailable: new Set() });
    this.#client = new Wire(this.#commands.dispatcher);
    const benches = names.map((name) => new SlaveBench(name, { settings: view.settings }));
    for (const bench of benches) {
      bench.open(...names.filter((name) => name !== bench.name));
      bench.control({ kind: 'registered', clusterId: CLUSTER_ID, view });
    }
    exchange(benches);
    for (const bench of benches) this.#link(bench);
  }

  /** The gateway takes these commands in one turn. Returns their replies. */
  run(bytes: Buffer): readonly Buffer[] {
    this.#client.send(bytes, { gateway: this.#commands });
    this.#settle();
    return this.#client.take();
  }

  /** Like `run`, but lets time pass until all commands have their replies. */
  say(commands: readonly (readonly string[])[]): readonly string[] {
    const replies = [...this.run(Buffer.concat(commands.map(encodeCommand)))];
    const deadline = this.#clock.time + SAY_MS_MAX;
    while (replies.length < commands.length) {
      invariant(this.#clock.time < deadline, 'every command gets a reply');
      this.#client.goOn();
      this.#advance();
      replies.push(...this.#client.take());
    }
    return replies.map(String);
  }

  delay(delays: Delays): void {
    this.#delays = delays;
  }

  /** Lets the slaves do their background work for so long. */
  rest(ms: number): void {
    for (let left = ms; left > 0; left -= REST_STEP_MS) {
      for (const { bench } of this.#slaves.values()) bench.wait(REST_STEP_MS);
      this.#tick();
    }
  }

  /**
   * Lets clients send for so long, each its next command after its last reply. `next` gives a client's command, and
   * `answered` gets its reply and latency.
   */
  loop({ clients, ms, delays, next, answered }): void {
    this.delay(delays);
    const end = this.#clock.time + ms;
    const loops = Array.from({ length: clients }, (_, index) => ({
      index,
      wire: new Wire(this.#commands.dispatcher, 100 + index),
      sentAt: 0,
    }));
    const sendSoon = (client): void =>
      void this.#clock.after(delays.client(), () => {
        client.sentAt = this.#clock.time;
        client.wire.send(next(client.index), { gateway: this.#commands });
      });
    for (const client of loops) sendSoon(client);
    while (this.#clock.time < end) {
      this.#advance();
      for (const client of loops)
        for (const reply of client.wire.take()) {
          answered({
            client: client.index,
            reply,
            at: this.#clock.time,
            tookMs: this.#clock.time - client.sentAt,
          });
          sendSoon(client);
        }
    }
  }

  /** The committed pages of large values, at their owners. */
  get pages(): number {
    const owned = [...this.#slaves.values()].flatMap(({ bench: { state } }) =>
      replicasOf(state).flatMap((replica) => (isOpen(replica) ? [committedOf(state, replica)] : [])),
    );
    return owned.reduce((sum, committed) => sum + [...committed.entriesIn(PAGES, 0)].length, 0);
  }

  /** The owner of a key. */
  ownerOf(key: string): string {
    const { view } = this.#commands;
    return ownerOf(view, partitionOfKey(key, view.settings)).slave;
  }

  /** Moves on to the next timer of the gateway, a link, a disk or a slave. */
  #advance(): void {
    const slaves = [...this.#slaves.values()];
    const waits = slaves.map(({ bench }) => wakeAt(bench.state) - bench.now);
    const ms = Math.max(
      0.001,
      Math.min(...waits, ...this.#clock.timers.map(({ at }) => at - this.#clock.time)),
    );
    for (const { bench } of slaves) bench.wait(ms);
    this.#clock.advance(ms);
    this.#tick();
  }

  #tick(): void {
    for (const slave of this.#slaves.values())
      if (wakeAt(slave.bench.state) <= slave.bench.now) this.#feed(slave, { kind: 'tick' });
    this.#settle();
  }

  /** What is put on a link at one instant arrives together. A disk begins a flush when it has ended the one before. */
  #delay(kind: 'link' | 'flush', [slave, to]: readonly string[], then: () => void): void {
    if (this.#delays === undefined) return void this.#due.push(then);
    const [name, now] = [`${kind} ${slave} ${to}`, this.#clock.time];
    const last = this.#batches.get(name);
    const joins = kind === 'link' ? last?.beganAt === now : last?.beganAt >= now;
    if (joins) return void last.events.push(then);
    const beganAt = kind === 'link' ? now : Math.max(now, last?.endsAt ?? 0);
    const batch = {
      beganAt,
      endsAt: Math.max(beganAt + this.#delays[kind](slave), last?.endsAt ?? 0),
      events: [then],
    };
    this.#batches.set(name, batch);
    if (kind === 'flush') this.sums.flushes += 1;
    this.#clock.after(batch.endsAt - now, () => this.#due.push(...batch.events));
  }

  #settle(): void {
    while (this.#due.length > 0) this.#due.shift()();
  }

  #link(bench: SlaveBench): void {
    const atTurnEnd = (then): void => void this.#due.push(then);
    const feed = (input): void => this.#feed(this.#slaves.get(bench.name), input);
    const inputs = new InputBatch({ atTurnEnd, feed });
    const host = {
      state: bench.state,
      feed,
      feedSoon: (take) => inputs.add(take),
      now: () => instant(bench.now),
      wall: () => stamp(WALL_AT_START + bench.now),
      isAwake: () => true,
      atTurnEnd: (then) =>
        atTurnEnd(() => {
          then();
          this.#reply(this.#slaves.get(bench.name));
        }),
    };
    const options = { ...dispatcherOptionsOf(this.#clock), allowFlush: false, isAlone: () => false };
    const commands = new SlaveCommands(host, options);
    const names = [bench.name, largeLinkOf(bench.name), batchLinkOf(bench.name)];
    const wires = new Map(names.map((name, id) => [name, new Wire(commands.dispatcher, id + 1)]));
    this.#slaves.set(bench.name, { bench, inputs, commands, wires });
    for (const [name, wire] of wires) {
      wire.send(encodeCommand(greetingOf(GATEWAY)));
      invariant(wire.take().join('').startsWith('+'), 'a slave accepts the gateway');
      this.#feedGateway({ kind: 'link-opened', slave: name });
    }
  }

  #feedGateway(input): void {
    for (const effect of gateway.step(this.#state, Object.assign(input, { now: this.#clock.now() }))) {
      if (effect.kind === 'answer') this.#commands.answer(effect);
      if (effect.kind === 'send') this.#forward(effect.slave, Buffer.concat(effect.parts));
    }
  }

  #forward(link: string, bytes: Buffer): void {
    const slave = this.#slaves.get(slaveOf(link));
    this.sums.forwarded += bytes.length;
    this.#delay('link', ['gateway', link], () => {
      slave.wires.get(link).send(bytes, { slave: slave.commands });
      this.#reply(slave);
    });
  }

  #reply({ wires }: Slave): void {
    for (const [link, wire] of wires) if (wire.hasReplies) this.#replyOn(link, wire);
  }

  #replyOn(link: string, wire: Wire): void {
    const pieces = wire.take();
    if (pieces.length === 0) return;
    const replies = [];
    this.#scanner.push(Buffer.concat(pieces));
    for (let next = this.#scanner.next(); next !== undefined; next = this.#scanner.next())
      replies.push(next.raw);
    this.#delay('link', [link, 'gateway'], () =>
      this.#feedGateway({ kind: 'replies', slave: link, replies }),
    );
  }

  #feed(slave: Slave, input): void {
    const { state, now, name } = slave.bench;
    const time = { now: instant(now), wall: stamp(WALL_AT_START + now) };
    for (const effect of step(state, Object.assign(input, time))) {
      if (effect.kind === 'answer') slave.commands.data.answer(effect.replies);
      if (effect.kind === 'round') slave.commands.rounds.hear(effect.from, effect.bytes);
      if (effect.kind === 'send') this.#send(name, effect);
      if (effect.kind === 'commit') this.#commit(slave, effect);
    }
    this.#reply(slave);
  }

  #send(from: string, { to, messages }): void {
    const frames = messages.map((message) => Buffer.concat(encodePeer(message)));
    this.sums.frames += frames.length;
    for (const { items } of messages.filter(({ kind }) => kind === 'append')) {
      this.sums.appends += 1;
      this.sums.entries += items.length;
    }
    for (const { length } of frames) this.sums.sent += length;
    const arrival = () => ({ kind: 'peer', from, messages: frames.map(decodePeer) });
    this.#delay('link', [from, to], () => this.#slaves.get(to).inputs.add(arrival));
  }

  #commit(slave: Slave, { store, changes }): void {
    const done = (): void => this.#feed(slave, { kind: 'durable', store });
    if (store === 'tables') {
      slave.bench.tables.commit(changes, done);
      return void this.#due.push(() => slave.bench.tables.completeNext());
    }
    this.sums.commits += 1;
    this.sums.logged += costOf(changes);
    this.#delay('flush', [slave.bench.name], done);
  }
}
