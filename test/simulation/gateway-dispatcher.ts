/**
 * The gateway in a world: its production machine, clients on one side, slaves on the other.
 *
 * It is part of the coordination server's process, or of a slave's, and dies with it. Connections to slaves are made, greeted,
 * stuck by a cut and made again; whatever the machine sends goes through the production parser at the slave. There are
 * two to each slave, one of them for large commands, one that tells which keys change, and one where copies answer reads.
 */
import type { Partition, SlaveId } from '../../src/common/ids.ts';
import { OK } from '../../src/common/reply.ts';
import { traits } from '../../src/common/replication.ts';
import type { ClusterSettings, View } from '../../src/common/view.ts';
import { type UntimedInput, type Performers, Runner } from '../../src/common/runner.ts';
import { type Request, RequestParser } from '../../src/redis/resp/request.ts';
import { decodeReply } from '../../src/redis/resp/scanner.ts';
import { encodeCommand, encodeReply } from '../../src/redis/resp/writer.ts';
import type { Users } from '../../src/redis/acl/users.ts';
import { commandListOf } from '../../src/gateway/dial-list.ts';
import { greetingOf } from '../../src/gateway/greeting.ts';
import { GatewayCommands } from '../../src/gateway/commands/gateway-commands.ts';
import type { GatewayHost } from '../../src/gateway/commands/gateway-host.ts';
import type { Routed } from '../../src/gateway/routing.ts';
import type { LocalSlave } from '../../src/redis/frontend/session/local-slave.ts';
import { ChangeFeed } from '../../src/gateway/change-feed.ts';
import { CHANGES_GREETING } from '../../src/gateway/change-subscription.ts';
import type { LinkName } from '../../src/gateway/state.ts';
import {
  checkInvariants,
  COMMANDS_MAX,
  type Effect,
  init,
  type Input,
  READERS_MAX,
  type State,
  step,
  wakeAt,
} from '../../src/gateway/gateway.ts';
import { type Instant, later, LONG_AGO } from '../../src/common/time.ts';
import { dispatcherOptionsIn } from './dispatcher-options.ts';
import { commandLinkOf, nameOf, type Purpose, PURPOSES, type SlaveLink } from './gateway-links.ts';
import type { LongTurns, OpenLink } from './long-turns.ts';
import { Connection, type ReplyHandler } from './connection.ts';
import { takeInPlace, type Taker, takerOf } from './in-place.ts';
import { clockOf, type Process } from './process.ts';
import type { SlaveProcess } from './slave.ts';
import type { Cuts, Place } from './weather.ts';
import { FOR_PROTOCOL } from '../../src/common/wire/greeting.ts';

/** Most writes are longer than this and count as large here; most reads are not. */
const LARGE_BYTES = 33;

/** A slave that has not answered a greeting for so long is dialled again, as in production. */
const GREETING_MS = 1_000;

/** The slave in whose process a gateway stands for one Redis. */
export interface Within {
  readonly slave: SlaveId;
  readonly busyAt: Instant;
  /** That of its present start. */
  local(): LocalSlave;
  /** The process handles a client's command. */
  serve(connection: Connection, args: readonly Buffer[], handle: () => void): void;
  /** These go to the gateway's machine. */
  forwards(commands: readonly Routed[]): void;
}

interface Options {
  /** The server of which it is a part, and the id of its gateway. */
  readonly name: Place;
  readonly id: () => string;
  readonly within?: Within;
  /** When its server last saw a leader come or go. */
  readonly ledAnewAt?: () => Instant;
  readonly cuts: Cuts;
  readonly settings: ClusterSettings;
  readonly readFrom: 'owner' | 'any';
}

export class GatewayDispatcher {
  readonly process: Process;
  /** When a slave was last known to be busy. */
  busyAt = LONG_AGO;
  /** Called before commands leave for a slave. */
  beforeSend: () => void = () => undefined;
  /** Set by a port. */
  longTurns: LongTurns | undefined;
  readonly #slaves: ReadonlyMap<SlaveId, SlaveProcess>;
  readonly #name: Place;
  readonly #id: () => string;
  readonly #within: Within | undefined;
  readonly #ledAnewAt: () => Instant;
  readonly #cuts: Cuts;
  readonly #settings: ClusterSettings;
  readonly #readFrom: 'owner' | 'any';
  /** By `nameOf`. */
  readonly #links = new Map<string, SlaveLink>();
  readonly #connections = new Set<Connection>();
  #runner: Runner<State, Input, Effect>;
  #changes: ChangeFeed;
  #commands: GatewayCommands;
  inPlace: Taker | undefined;
  #accepted = 0;
  #starts = 0;

  constructor(process: Process, slaves: ReadonlyMap<SlaveId, SlaveProcess>, options: Options) {
    this.process = process;
    this.#slaves = slaves;
    this.#name = options.name;
    this.#id = options.id;
    this.#within = options.within;
    this.#ledAnewAt = options.ledAnewAt ?? (() => LONG_AGO);
    this.#cuts = options.cuts;
    this.#settings = options.settings;
    const { replication } = options.settings;
    this.#readFrom = traits[replication].isReadAnywhere ? 'any' : options.readFrom;
    this.#runner = this.#fresh();
    this.#changes = this.#freshChanges();
    this.#commands = this.#freshCommands();
  }

  get isUp(): boolean {
    return this.process.isUp;
  }

  get dispatcher(): GatewayCommands['dispatcher'] {
    return this.#commands.dispatcher;
  }

  /** The commands that this gateway has had run in rounds, and its checked reads. */
  get jobs(): number {
    return this.#commands.waves.counts.committed + this.#commands.waves.counts.read;
  }

  get isStandalone(): boolean {
    return this.#within !== undefined;
  }

  /** Its requests wait anew when a leader comes or goes (U8). */
  get sinceLeaderChangeMs(): number {
    return this.process.clock.monotonic() - this.#ledAnewAt();
  }

  /** `number`: higher with each start. */
  start(number: number): void {
    this.#starts = number;
    this.#runner = this.#fresh();
    this.#changes = this.#freshChanges();
    this.#commands = this.#freshCommands();
    this.inPlace = takerOf(this.#commands, this.#within?.local());
  }

  setUsers(users: Users): void {
    this.#commands.dispatcher.accounts.replace(users);
  }

  /** Its clients' connections end, behind the replies that are on their way. */
  sendAway(): void {
    for (const connection of this.#connections) this.process.world.in(5, () => this.hangUp(connection));
  }

  /** The process is gone, and every connection with it. */
  stop(): void {
    for (const link of this.#links.values()) this.#unlink(link);
    this.#links.clear();
    for (const connection of this.#connections) connection.isOpen = false;
    this.#connections.clear();
  }

  follow(view: View, unavailable: ReadonlySet<Partition>): void {
    this.#commands.view = view;
    this.#feed({ kind: 'view', view, unavailable });
    const list = commandListOf(view);
    for (const [name, link] of this.#links) {
      if (list.get(link.slave.id)?.nonce === link.nonce) continue;
      this.#links.delete(name);
      this.#unlink(link);
      this.#tellClosed(link);
    }
    for (const [id, { nonce }] of list) {
      for (const purpose of PURPOSES) if (this.#needs(id, purpose)) this.#connect(id, nonce, purpose);
    }
  }

  #needs(slave: SlaveId, purpose: Purpose): boolean {
    if (purpose === 'steps' && this.#settings.partitions === 1) return false;
    if (purpose === 'changes') return slave !== this.#within?.slave;
    return purpose !== 'reads' || this.#readFrom === 'any';
  }

  #connect(id: SlaveId, nonce: string, purpose: Purpose): void {
    const slave = this.#slaves.get(id);
    const name = nameOf(id, purpose);
    if (slave === undefined || this.#links.has(name)) return;
    const link = {
      slave,
      purpose,
      nonce,
      parser: new RequestParser(),
      connection: undefined,
      isGreeted: false,
      isWanted: true,
    };
    this.#links.set(name, link);
    this.#dial(link);
  }

  /** A client connects; `heard` hears its replies. */
  accept(heard: ReplyHandler): Connection {
    const connection = new Connection((this.#accepted += 1), this.process.world, heard);
    this.#connections.add(connection);
    this.#commands.dispatcher.opened(connection);
    return connection;
  }

  hangUp(connection: Connection): void {
    connection.isOpen = false;
    if (this.#connections.delete(connection))
      this.process.to(() => this.#commands.dispatcher.closed(connection));
  }

  /** A command comes in on one of its connections. */
  take(connection: Connection, args: readonly Buffer[]): void {
    connection.receive(args, this.process, (request) => this.#handle(connection, request));
  }

  #handle(connection: Connection, request: Request): void {
    const { args, raw } = request;
    const handle = (): void => {
      if (this.inPlace !== undefined && takeInPlace(this.inPlace, connection, raw)) return;
      this.#commands.dispatcher.commands(connection, [request]);
    };
    if (this.#within === undefined) handle();
    else this.#within.serve(connection, args, handle);
  }

  /** Connections to this slave's process break, as they do when it ends. */
  breakLinks(slave: SlaveProcess): void {
    for (const purpose of PURPOSES) {
      const link = this.#links.get(nameOf(slave.id, purpose));
      if (link?.connection !== undefined) this.process.to(() => this.#lose(link));
    }
  }

  dropCommandLinks(): void {
    for (const link of this.#commandLinks()) this.#lose(link);
  }

  /** The commands that leave during `happen` take so much longer. */
  delayCommands(ms: number, happen: () => void): void {
    const usual = this.#commandLinks().flatMap(({ connection }) =>
      connection === undefined ? [] : [[connection, connection.delayOf] as const],
    );
    for (const [connection] of usual) connection.delayOf = (isReply) => (isReply ? 0 : ms);
    happen();
    for (const [connection, delayOf] of usual) connection.delayOf = delayOf;
  }

  #commandLinks(): readonly SlaveLink[] {
    return [...this.#links.values()].filter(({ purpose }) => purpose !== 'changes' && purpose !== 'reads');
  }

  /** Nothing else times out a link for changes that a cut has silenced. A real one is mended or ended by TCP. */
  breakSilentFeeds(): void {
    for (const link of this.#links.values())
      if (link.purpose === 'changes' && (link.connection?.isStuck || link.connection?.isOpen === false))
        this.process.to(() => this.#lose(link));
  }

  /** A link that a cut has silenced while it had no command would cost the next one its request timeout. */
  breakSilentLinks(): void {
    for (const link of this.#links.values())
      if (link.connection?.isStuck === true) this.process.to(() => this.#lose(link));
  }

  #fresh(): Runner<State, Input, Effect> {
    const { partitions, requestTimeoutMs } = this.#settings;
    const state = init({
      partitions,
      requestTimeoutMs,
      commandsMax: COMMANDS_MAX,
      readFrom: this.#readFrom,
      areFollowersStrong: traits[this.#settings.replication].isReadAnywhere,
      readersMax: READERS_MAX,
      largeBytes: LARGE_BYTES,
    });
    return new Runner(
      { step: checkedStep, wakeAt },
      {
        state,
        clock: clockOf(this.process),
        perform: this.#performers(),
        tick: () =>
          this.#feed({ kind: 'tick', busyAt: later((this.#within ?? this).busyAt, this.#ledAnewAt()) }),
      },
    );
  }

  #freshChanges(): ChangeFeed {
    return new ChangeFeed(
      {
        after: (ms, then) => void this.process.in(ms, then),
        send: (slave, bytes) => this.#send(nameOf(slave, 'changes'), bytes),
      },
      {
        changed: (changes, source) =>
          this.#commands.notificationOrder.changed(changes, {
            source,
            areFollowersRead: this.#readFrom === 'any',
          }),
        missed: () => this.#commands.dispatcher.subscribers.missed(),
      },
      `${this.#name}-${this.#starts}`,
    );
  }

  #freshCommands(): GatewayCommands {
    const host: GatewayHost = {
      changes: this.#changes,
      feed: (input) => {
        if (input.kind === 'commands') this.#within?.forwards(input.commands);
        this.#feed(input);
      },
      admin: (connection) => connection.reply(OK),
      address: () => ({ host: 'gateway', port: 1, peerPort: 2 }),
      clusterReply: undefined,
    };
    const { partitions } = this.#settings;
    return new GatewayCommands(host, {
      ...dispatcherOptionsIn(this.process),
      partitions,
      name: { id: this.#id(), start: this.#starts },
      requestTimeoutMs: this.#settings.requestTimeoutMs,
      allowFlush: true,
      isStandalone: this.isStandalone,
      local: this.#within?.local(),
    });
  }

  #dial(link: SlaveLink): void {
    const { slave, nonce } = link;
    this.process.in(this.process.world.between(1, 30), () => {
      if (!link.isWanted) return;
      // One that stands still is connected by its kernel, and answers when it goes on.
      const isThere = slave.isUp && slave.nonce === nonce && this.#cuts.joins(this.#name, slave.id);
      if (!isThere) return this.process.in(this.process.world.between(50, 400), () => this.#dial(link));
      const connection = slave.accept((reply, protocol) =>
        this.process.to(() => this.#hear(link, encodeReply(reply, protocol))),
      );
      connection.notified = (bytes) =>
        this.process.to(() => link.connection === connection && this.#hear(link, bytes));
      connection.reaches = (isReply) =>
        isReply ? this.#cuts.reaches(slave.id, this.#name) : this.#cuts.reaches(this.#name, slave.id);
      connection.delayOf = (isReply, frame) =>
        isReply
          ? this.#cuts.delayOf(slave.id, this.#name, frame)
          : this.#cuts.delayOf(this.#name, slave.id, frame);
      connection.ended = () =>
        this.process.to(() => {
          if (link.connection === connection) this.#lose(link);
        });
      link.connection = connection;
      this.#write(link, connection, encodeCommand(this.#greetingFor(link.purpose)));
      this.process.in(GREETING_MS, () => {
        if (link.connection === connection && !link.isGreeted) this.#lose(link);
      });
    });
  }

  #greetingFor(purpose: Purpose): readonly string[] {
    if (purpose === 'changes') return CHANGES_GREETING;
    return purpose === 'reads'
      ? ['PIAZZA', 'READER', FOR_PROTOCOL]
      : greetingOf({ id: this.#id(), start: this.#starts }, true);
  }

  openLink(name: LinkName): OpenLink {
    const link = this.#links.get(name);
    const send = (bytes: Buffer): void => this.#send(name, bytes);
    return { state: this.#runner.state, connection: link?.connection, send, lose: () => this.#lose(link) };
  }

  #send(name: string, bytes: Buffer): void {
    const link = this.#links.get(name);
    if (link?.connection !== undefined) this.#write(link, link.connection, bytes);
  }

  #write(link: SlaveLink, connection: Connection, bytes: Buffer): void {
    connection.carry(() => {
      link.slave.process.to(() => {
        if (!connection.isOpen) return;
        link.parser.push(bytes);
        for (let next = link.parser.next(); next?.kind === 'request'; next = link.parser.next())
          link.slave.take(connection, next.request.args);
      });
    }, bytes.length);
  }

  #hear(link: SlaveLink, bytes: Buffer): void {
    if (!link.isWanted || link.connection?.isOpen !== true) return;
    const { isGreeted } = link;
    link.isGreeted = true;
    const slave = link.slave.id;
    if (link.purpose === 'changes') {
      if (isGreeted) this.#changes.hear(slave, decodeReply(bytes));
      else this.#changes.opened(slave);
    } else if (link.purpose === 'reads') {
      this.#feed(
        isGreeted ? { kind: 'read-replies', slave, replies: [bytes] } : { kind: 'read-link-opened', slave },
      );
    } else {
      const name = commandLinkOf(slave, link.purpose);
      this.#feed(
        isGreeted ? { kind: 'replies', slave: name, replies: [bytes] } : { kind: 'link-opened', slave: name },
      );
    }
  }

  #lose(link: SlaveLink): void {
    if (link.connection === undefined) return;
    this.#unlink(link);
    link.isWanted = true;
    this.#tellClosed(link);
    this.#dial(link);
  }

  #unlink(link: SlaveLink): void {
    if (link.connection !== undefined) link.slave.hangUp(link.connection);
    link.connection = undefined;
    link.isWanted = false;
  }

  #tellClosed(link: SlaveLink): void {
    if (!link.isGreeted) return;
    link.isGreeted = false;
    if (link.purpose === 'changes') this.#changes.closed(link.slave.id);
    else if (link.purpose === 'reads') this.#feed({ kind: 'read-link-closed', slave: link.slave.id });
    else this.#feed({ kind: 'link-closed', slave: commandLinkOf(link.slave.id, link.purpose), unsent: 0 });
  }

  #feed(input: UntimedInput<Input>): void {
    if (this.isUp) this.#runner.feed(input);
  }

  #performers(): Performers<Effect> {
    const lose = (name: string): void => {
      const link = this.#links.get(name);
      if (link !== undefined) this.#lose(link);
    };
    return {
      answer: (effect) => this.#commands.answer(effect),
      notice: ({ raw }) => this.#commands.waits.onNotice(raw),
      'waits-lost': ({ partitions }) => this.#commands.waits.doubt(partitions),
      send: ({ slave, parts, commands }) => {
        this.beforeSend();
        if (this.longTurns?.holds(slave, parts, commands) !== true) this.#send(slave, Buffer.concat(parts));
      },
      ask: ({ slave, parts }) => this.#send(nameOf(slave, 'reads'), Buffer.concat(parts)),
      drop: ({ slave }) => lose(slave),
      'hang-up': ({ slave }) => lose(nameOf(slave, 'reads')),
    };
  }
}

function checkedStep(state: State, input: Input): readonly Effect[] {
  const effects = step(state, input);
  checkInvariants(state);
  return effects;
}
