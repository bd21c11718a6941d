/** A gateway with model slaves and links, which checks its laws after each event. */
import { expect } from 'chai';
import { uncertain } from '../../src/common/fault.ts';
import { partition } from '../../src/common/ids.ts';
import { encodeReply } from '../../src/redis/resp/writer.ts';
import type { NamedText } from '../../src/redis/frontend/scripting/script-cache.ts';
import { stamp } from '../../src/common/time.ts';
import type { View } from '../../src/common/view.ts';
import { DedupTable, type Sender } from '../../src/slave/log/dedup-table.ts';
import { LinkOrder, type Ordered, OVERTAKEN } from '../../src/slave/serving/links/link-order.ts';
import {
  type AtFollower,
  CLIENTS,
  type Event,
  LINKS,
  type Mood,
  PARTITIONS,
  SLAVES,
} from '../support/fakes/gateway-events.ts';
import { get, set, viewOf, World } from '../support/fakes/gateway-world.ts';

/** Every third command is written so, and is large. */
const LARGE_BYTES = 8;
/** Long enough to be kept only until it is heard. */
const REPLY_BYTES = 1_100;

interface Socket {
  /** Sent by the gateway and not read by the slave. */
  unread: string[];
  /** Written by the slave and not read by the gateway. */
  replies: string[];
  /** The scripts that it has read and may not forget. */
  readonly scripts: Set<string>;
  /** Partitions of which it has refused a command since it last read RESUME. */
  readonly latched: Set<number>;
  /** How many commands it has read, and how it numbers writes. */
  place: number;
  readonly order: LinkOrder<Ordered>;
}

/** One thing that took effect at a slave; a read's counts if its reply reached the client. */
interface Deed {
  readonly request: number;
  readonly write: boolean;
}

export class Model {
  readonly world: World;
  readonly deeds: Deed[][] = Array.from({ length: PARTITIONS }, () => []);
  readonly accounts = Array.from({ length: PARTITIONS }, () => new DedupTable());
  readonly issued: { client: number; write: boolean; partition: number }[] = [];
  readonly sockets = new Map<string, Socket>();
  /** The read links'. */
  readonly readSockets = new Map<string, Pick<Socket, 'unread' | 'replies' | 'scripts'>>();
  /** How many writes of a partition a slave shows as a follower, by slave and partition. */
  readonly shown = new Map<string, number>();
  readonly overtaken = new Set<number>();
  readonly owners: string[] = ['s1', 's2', 's1'];
  readonly epochs: number[] = [1, 1, 1];
  readonly clients: number[] = [0, 1, 2];
  newest = CLIENTS - 1;

  constructor(readFrom: 'owner' | 'any') {
    // So few readers that some are crowded out.
    this.world = new World({
      partitions: PARTITIONS,
      commandsMax: 60,
      readFrom,
      readersMax: 7,
      largeBytes: LARGE_BYTES - 1,
    });
    this.tell(undefined);
  }

  happen(event: Event): void {
    this.world.pass(1);
    this.collect();
    if ('atFollower' in event) this.happenAtFollower(event);
    else this.happenElsewhere(event);
    this.collect();
    for (const name of this.world.hungUp.splice(0)) this.readSockets.delete(name);
    for (const name of this.world.dropped.splice(0)) this.breakLink(name, { readFirst: 2, unsent: 0 });
  }

  happenAtFollower(event: AtFollower): void {
    const name = slaveName(event.slave);
    switch (event.kind) {
      case 'read':
        return this.readAtCopy(name, event.count, event.mood);
      case 'deliver':
        return this.deliverFromCopy(name, event.count);
      case 'break':
        return this.breakReads(name);
      case 'catch-up':
        return this.catchUp(name, event.partition, event.by);
    }
  }

  happenElsewhere(event: Exclude<Event, AtFollower>): void {
    switch (event.kind) {
      case 'commands':
        this.issue(this.clientAt(event.client), event.shape);
        break;
      case 'read':
        this.read(linkName(event.slave), event.count, event.mood);
        break;
      case 'deliver':
        this.deliver(linkName(event.slave), event.count);
        break;
      case 'break':
        this.breakLink(linkName(event.slave), event);
        break;
      case 'reopen':
        this.reopen(linkName(event.slave));
        break;
      case 'move':
        this.move(event.partition, slaveName(event.slave));
        break;
      case 'tell':
        this.tell(event.lost);
        break;
      case 'leave':
        this.leave(event.client);
        break;
      case 'pass':
        this.world.pass(event.ms);
    }
  }

  clientAt(seat: number): number {
    return this.clients[seat] ?? 0;
  }

  /** Another takes the seat, under a number of its own. */
  leave(seat: number): void {
    this.world.feed({ kind: 'client-closed', client: this.clientAt(seat) });
    this.newest += 1;
    this.clients[seat] = this.newest;
  }

  move(partition: number, owner: string): void {
    this.owners[partition] = owner;
    this.epochs[partition] = (this.epochs[partition] ?? 0) + 1;
  }

  issue(client: number, shape: readonly (readonly [boolean, number])[]): void {
    const commands = shape.map(([write, partition]) => {
      const request = this.issued.push({ client, write, partition }) - 1;
      const bytes = `${request}`.padStart(request % 3 === 0 ? LARGE_BYTES : 0);
      return { ...(write ? set : get)(request, partition, bytes), scripts: scriptsOf(request) };
    });
    this.world.commands(client, ...commands);
  }

  /** Moves what the gateway wrote into the sockets. */
  collect(): void {
    for (const link of LINKS) {
      // Taken in any case: what was sent on a link that is gone does not come out of the next.
      const sent = this.world.numberedTo(link);
      this.sockets.get(link)?.unread.push(...sent);
    }
    for (const slave of SLAVES) {
      this.readSockets.get(slave)?.unread.push(...this.world.askedOf(slave));
    }
  }

  readAtCopy(slave: string, count: number, mood: Mood): void {
    const socket = this.readSockets.get(slave);
    for (const command of socket?.unread.splice(0, count) ?? []) {
      socket?.replies.push(this.serveAtCopy(slave, socket, command, mood));
    }
  }

  serveAtCopy(slave: string, socket: Pick<Socket, 'scripts'>, command: string, mood: Mood): string {
    if (this.hearScript(socket, command)) return '+OK';
    const { partition = 0, write = true } = this.issued[Number(command)] ?? {};
    expect(write, 'a write was sent to a copy').to.equal(false);
    if (this.owners[partition] === slave) this.catchUp(slave, partition, Infinity);
    return mood === 'refuses' ? '-MOVED 1 x:1' : `+${command}#${this.shownBy(slave, partition)}`;
  }

  deliverFromCopy(slave: string, count: number): void {
    const replies = this.readSockets.get(slave)?.replies.splice(0, count) ?? [];
    if (replies.length > 0) this.world.readReplies(slave, ...replies);
  }

  breakReads(slave: string): void {
    if (this.readSockets.delete(slave)) this.world.closeReads(slave);
  }

  shownBy = (slave: string, partition: number): number => this.shown.get(`${slave} ${partition}`) ?? 0;

  catchUp(slave: string, partition: number, by: number): void {
    const shown = Math.min(this.writesOf(partition), this.shownBy(slave, partition) + by);
    this.shown.set(`${slave} ${partition}`, shown);
  }

  writesOf = (partition: number): number => (this.deeds[partition] ?? []).filter(({ write }) => write).length;

  read(slave: string, count: number, mood: Mood): void {
    const socket = this.sockets.get(slave);
    for (const command of socket?.unread.splice(0, count) ?? []) {
      socket?.replies.push(this.serve(slave, socket, command, mood));
    }
  }

  serve(slave: string, socket: Socket, command: string, mood: Mood): string {
    socket.place += 1;
    const [arg, first, second] = command.split(' ');
    if (arg === 'resume') {
      socket.latched.delete(Number(first));
      socket.order.lane(partition(Number(first))).resume(socket.place, Number(second));
      return '+OK';
    }
    if (arg === 'again') {
      socket.order.repeats(socket.place + 1, Number(first));
      return '+OK';
    }
    if (arg === 'heard') {
      if (this.owners[Number(first)] === slave.split(' ')[0])
        this.accounts[Number(first)]?.hear(SENDER, Number(second), stamp(this.world.now));
      return '+OK';
    }
    if (this.hearScript(socket, command)) return '+OK';
    const request = Number(command);
    const { partition: index, write } = this.issued[request] ?? { partition: 0, write: false };
    if (socket.latched.has(index)) return '-TRYAGAIN behind a refusal';
    const refusal = this.refusalOf(slave, index, write, mood);
    if (refusal !== undefined) {
      socket.latched.add(index);
      return refusal;
    }
    if (write) return this.writeOnce(socket, request, index);
    return this.readAgain(request, index);
  }

  /** The first time, some reads are refused, and the writes behind them are not. */
  readAgain(request: number, index: number): string {
    if (request % 4 === 1 && !this.overtaken.has(request)) {
      this.overtaken.add(request);
      return `-${OVERTAKEN.text}`;
    }
    return `+${request}@${this.deeds[index]?.push({ request, write: false })}`;
  }

  /** Whether it is the text of a script, or that all may be forgotten. Any other command names only what was read before. */
  hearScript({ scripts }: Pick<Socket, 'scripts'>, command: string): boolean {
    const [arg, name] = command.split(' ');
    if (arg !== 'script') {
      const unknown = scriptsOf(Number(command)).filter(({ sha }) => !scripts.has(sha));
      expect(unknown, `scripts of ${command} that the slave does not know`).to.deep.equal([]);
      return false;
    }
    if (name === undefined) scripts.clear();
    else scripts.add(name);
    return true;
  }

  writeOnce(socket: Socket, request: number, index: number): string {
    const accounts = this.accounts[index] ?? new DedupTable();
    const once = socket.order.onceOf(socket.order.lane(partition(index)), socket.place);
    const verdict = accounts.judge(once);
    if (verdict.kind === 'done') {
      const { reply } = verdict;
      return reply instanceof Buffer ? `$${reply.toString()}` : encodeReply(reply, 2).toString().trimEnd();
    }
    if (verdict.kind === 'refused') {
      socket.latched.add(index);
      return '-TRYAGAIN behind what was not done';
    }
    const reply = `${request}@${this.deeds[index]?.push({ request, write: true })}`;
    accounts.note(once, Buffer.from(reply.padEnd(REPLY_BYTES)), stamp(this.world.now), true);
    return `$${reply}`;
  }

  refusalOf(slave: string, partition: number, write: boolean, mood: Mood): string | undefined {
    if (this.owners[partition] !== slave.split(' ')[0]) return '-MOVED 1 elsewhere:1';
    if (mood === 'refuses') return '-CLUSTERDOWN no promise';
    return mood === 'lacks copies' && write ? '-NOREPLICAS too few' : undefined;
  }

  deliver(slave: string, count: number): void {
    const replies = this.sockets.get(slave)?.replies.splice(0, count) ?? [];
    if (replies.length > 0) this.world.replies(slave, ...replies);
  }

  /** The slave may still have read some; what it answered since is lost. */
  breakLink(
    slave: string,
    { readFirst, unsent }: { readonly readFirst: number; readonly unsent: number },
  ): void {
    const socket = this.sockets.get(slave);
    if (socket === undefined) return;
    const neverSent = Math.min(unsent, socket.unread.length);
    socket.unread.length -= neverSent;
    this.read(slave, readFirst, 'serves');
    this.sockets.delete(slave);
    this.world.close(slave, neverSent);
  }

  reopen(slave: string): void {
    if (
      SLAVES.includes(slave) &&
      !this.readSockets.has(slave) &&
      this.world.state.config.readFrom === 'any'
    ) {
      this.readSockets.set(slave, { unread: [], replies: [], scripts: new Set() });
      this.world.openReads(slave);
    }
    if (this.sockets.has(slave)) return;
    const order = new LinkOrder<Ordered>(SENDER);
    this.sockets.set(slave, {
      unread: [],
      replies: [],
      scripts: new Set(),
      latched: new Set(),
      place: 0,
      order,
    });
    this.world.open(slave);
  }

  tell(lost: number | undefined): void {
    const members = this.owners.map((owner) =>
      [owner, ...SLAVES.filter((slave) => slave !== owner)].join(' '),
    );
    const view: View = viewOf(members, this.epochs);
    this.world.view(view, ...(lost === undefined ? [] : [lost]));
  }

  /** Everything works from here on, for longer than anybody waits; what comes now must be answered well. */
  settle(): void {
    this.tell(undefined);
    for (const link of LINKS) this.reopen(link);
    this.calm();
    const before = this.issued.length;
    for (const client of this.clients) {
      for (let partition = 0; partition < PARTITIONS; partition += 1) this.issue(client, [[true, partition]]);
    }
    this.calm();
    for (let request = before; request < this.issued.length; request += 1) {
      expect(this.world.answers.get(request), 'once all is calm').to.match(GOOD);
    }
  }

  calm(): void {
    for (let round = 0; round < 100; round += 1) {
      this.collect();
      for (const link of LINKS) {
        this.read(link, Infinity, 'serves');
        this.deliver(link, Infinity);
      }
      for (const slave of SLAVES) {
        this.readAtCopy(slave, Infinity, 'serves');
        this.deliverFromCopy(slave, Infinity);
      }
      for (const name of this.world.hungUp.splice(0)) this.readSockets.delete(name);
      this.world.pass(round < 50 ? 20 : 100);
    }
  }

  check(): void {
    const { answers, state } = this.world;
    expect([state.live, state.deadlineAt], 'all is answered').to.deep.equal([0, undefined]);
    this.issued.forEach(({ write, partition }, request) => {
      const reply = answers.get(request);
      expect(reply, `the answer to ${request}`).to.match(/^[+$-][^|]*$/);
      expect(reply).to.not.equal(LOST);
      const times = this.deeds[partition]?.filter((deed) => deed.request === request).length ?? 0;
      if (!write) return;
      if (GOOD.test(reply ?? '')) expect(times, `write ${request}, answered well`).to.equal(1);
      else if (reply?.startsWith('-UNCERTAIN') === true) expect(times, `write ${request}`).to.be.at.most(1);
      else expect(times, `write ${request}, refused`).to.equal(0);
    });
    this.deeds.forEach((deeds, partition) => {
      this.checkOrder(deeds, partition);
      for (let client = 0; client <= this.newest; client += 1) this.checkSights(deeds, partition, client);
    });
  }

  /** What a client sees of a partition goes on, its own writes included; no read sees a write behind it. */
  checkSights(deeds: readonly Deed[], partition: number, client: number): void {
    let seen = 0;
    this.issued.forEach((command, request) => {
      const reply = this.world.answers.get(request) ?? '';
      if (command.client !== client || command.partition !== partition || !GOOD.test(reply)) return;
      const place = command.write ? deeds.findIndex((deed) => deed.request === request) + 1 : placeOf(reply);
      const found = Number(/#(\d+)$/.exec(reply)?.[1] ?? countWrites(deeds, place));
      expect(found, `${reply} to client ${client}, in partition ${partition}`).to.be.at.least(
        command.write ? seen + 1 : seen,
      );
      seen = found;
    });
  }

  checkOrder(deeds: readonly Deed[], partition: number): void {
    for (let client = 0; client <= this.newest; client += 1) {
      const counting = deeds.filter(
        ({ request, write }, place) =>
          this.issued[request]?.client === client &&
          (write || this.world.answers.get(request) === `+${request}@${place + 1}`),
      );
      const order = counting.map(({ request }) => request);
      const sorted = [...order].sort((a, b) => a - b);
      expect(order, `client ${client} at partition ${partition}`).to.deep.equal(sorted);
    }
  }
}

/** Some commands name a script or two. A long one is more than a slave keeps for long. */
const scriptsOf = (request: number): readonly NamedText[] =>
  Array.from({ length: [0, 0, 1, 2][request % 4] ?? 0 }, (_, place) => {
    const number = (request + place) % 7;
    return { sha: `name${number}`, text: 'x'.repeat(number % 2 === 0 ? 2 : 120) };
  });

/** Writes are answered with data, reads with a text. */
const GOOD = /^[+$]/;

const LOST = `-${uncertain('answer-lost').text}`;

const SENDER: Sender = { writer: 'gateway1' as Sender['writer'], start: 1 }; // Eight characters.

/** Where in the deeds of its partition the owner answered a read. */
const placeOf = (reply: string): number => Number(/@(\d+)$/.exec(reply)?.[1] ?? 0);

const countWrites = (deeds: readonly Deed[], upTo: number): number =>
  deeds.slice(0, upTo).filter(({ write }) => write).length;

const slaveName = (index: number): string => SLAVES[index] ?? 's1';

const linkName = (index: number): string => LINKS[index] ?? 's1';
