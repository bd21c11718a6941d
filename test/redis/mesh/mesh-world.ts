/** Servers with a mesh and a subscribers each, whose links, clocks and turns a test moves by hand. */
import { checkCommand } from '../../../src/redis/commands/check.ts';
import { Failure, type Reply } from '../../../src/common/reply.ts';
import { decodeReply } from '../../../src/redis/resp/scanner.ts';
import { type Frame, frameIn, argsOfFrame } from '../../../src/redis/mesh/frames.ts';
import { type Link, TICK_MS } from '../../../src/redis/mesh/mesh.ts';
import { PubSub } from '../../../src/redis/frontend/pubsub/pubsub.ts';
import { ScriptCache } from '../../../src/redis/frontend/scripting/script-cache.ts';
import { Subscribers, type Spectator } from '../../../src/redis/frontend/pubsub/subscribers.ts';
import { Settings } from '../../../src/redis/settings/settings.ts';
import { fakeSession } from '../commands/fake-session.ts';

export function surely<T>(value: T | undefined): T {
  if (value === undefined) throw new Error('it should be there');
  return value;
}

export class Server {
  readonly name: string;
  readonly scriptCache = new ScriptCache();
  readonly settings = new Settings();
  readonly pubsub: PubSub;
  readonly subscribers: Subscribers;
  isAlive = true;
  wallMs = 0;
  /** The others, as far as the cluster says that they are busy. */
  readonly busy = new Set<string>();
  readonly #soon: (() => void)[] = [];
  readonly #timers: (() => void)[] = [];

  constructor(name: string) {
    this.name = name;
    const after = (_: number, then: () => void) => {
      this.#timers.push(then);
      return () => undefined;
    };
    const { scriptCache, settings } = this;
    const isBusy = (peer: string): boolean => this.busy.has(peer);
    this.pubsub = new PubSub({
      name,
      isBusy,
      scriptCache,
      settings,
      after,
      wall: () => this.wallMs,
      soon: (then) => this.#soon.push(then),
    });
    this.subscribers = new Subscribers({
      pubsub: this.pubsub,
      after,
      nowMs: () => 0,
      wantedEvents: () => '',
    });
  }

  /** Returns whether there was anything to do. */
  endTurn(): boolean {
    const due = this.#soon.splice(0);
    for (const then of due) then();
    return due.length > 0;
  }

  tick(): void {
    for (const then of this.#timers.splice(0)) then();
  }
}

/** One direction of a link. */
export class End implements Link {
  readonly server: Server;
  readonly peer: Server;
  readonly frames: Frame[] = [];
  stage: 'new' | 'open' | 'closed' = 'new';
  other: End = this;

  constructor(server: Server, peer: Server) {
    this.server = server;
    this.peer = peer;
  }

  send(frame: Frame): void {
    this.frames.push(surely(frameIn(argsOfFrame(frame).map((arg) => Buffer.from(arg)))));
  }

  open(): void {
    if (this.stage !== 'new') return;
    this.stage = 'open';
    this.server.pubsub.mesh.opened(this.peer.name, this);
  }

  /** What it has sent may still arrive. */
  close(): void {
    const wasOpen = this.stage === 'open';
    this.stage = 'closed';
    if (wasOpen) this.server.pubsub.mesh.closed(this.peer.name, this);
  }

  /** The other end opens, gets the next frame, or hears that this one is closed. Returns whether anything happened. */
  carry(): boolean {
    const { other } = this;
    if (other.stage === 'closed' || !this.peer.isAlive) return false;
    const frame = other.stage === 'open' ? this.frames.shift() : undefined;
    if (other.stage === 'new') other.open();
    else if (frame !== undefined) this.peer.pubsub.mesh.heard(this.server.name, other, frame);
    else if (this.stage === 'closed') other.close();
    else return false;
    return true;
  }
}

/** A connection that says one command at a time. */
export class Client {
  readonly server: Server;
  /** Their payloads. */
  readonly messages: string[] = [];
  readonly replies: Reply[] = [];
  readonly #session: Spectator;
  #pending = 0;

  constructor(server: Server) {
    this.server = server;
    const open = (): (() => void) => {
      this.#pending += 1;
      return () => (this.#pending -= 1);
    };
    this.#session = {
      ...fakeSession(),
      protocol: 3,
      pending: 0,
      firstUnwritten: 0,
      withhold: open,
      reply: (reply) => this.replies.push(reply),
      replyRaw: () => undefined,
      defer: () => {
        const close = open();
        return { answer: (reply) => (this.replies.push(reply), close()), answerRaw: close };
      },
      push: (bytes) =>
        this.messages.push(String(decodeReply(Buffer.concat([Buffer.from('*'), bytes.subarray(1)])).at(-1))),
    };
  }

  get isAnswered(): boolean {
    return this.#pending === 0;
  }

  get isCutOff(): boolean {
    return this.#session.isClosing;
  }

  say(...argv: readonly (string | Buffer)[]): this {
    const args = argv.map((arg) => (typeof arg === 'string' ? Buffer.from(arg) : arg));
    const checked = checkCommand(args);
    if (checked instanceof Failure) throw new Error(checked.text);
    this.server.subscribers.take(this.#session, checked.spec, args);
    return this;
  }
}

export class World {
  readonly servers: Server[] = [];
  ends: End[] = [];

  get living(): readonly Server[] {
    return this.servers.filter(({ isAlive }) => isAlive);
  }

  start(): Server {
    const server = new Server(`s${this.servers.length}`);
    this.servers.push(server);
    return server;
  }

  /** Tells it who lives. */
  inform(server: Server, timeoutMs: number): void {
    const others = this.living.filter((other) => other !== server);
    server.pubsub.mesh.follow(new Map(others.map(({ name }) => [name, timeoutMs])));
  }

  dial(from: Server, to: Server): void {
    const [here, there] = [new End(from, to), new End(to, from)];
    [here.other, there.other] = [there, here];
    this.ends.push(here, there);
    there.open();
  }

  /** All that live know each other, and have links. */
  connect(timeoutMs = 10_000): void {
    for (const server of this.living) this.inform(server, timeoutMs);
    for (const from of this.living) for (const to of this.living) if (from !== to) this.dial(from, to);
    this.settle();
  }

  /** All frames on their way are lost, and all links are closed. */
  breakLinks(): void {
    for (const end of this.ends.splice(0)) {
      end.frames.length = 0;
      if (end.server.isAlive) end.close();
    }
  }

  /** Until nothing moves any more. Those that are `busy` do nothing. */
  settle(...busy: readonly Server[]): void {
    const isFree = (server: Server): boolean => !busy.includes(server);
    for (let hasMoved = true; hasMoved;) {
      const moves = [
        ...this.living.filter(isFree).map((server) => server.endTurn()),
        ...this.ends.filter(({ peer }) => isFree(peer)).map((end) => end.carry()),
      ];
      hasMoved = moves.includes(true);
    }
  }

  pass(ms: number, ...busy: readonly Server[]): void {
    for (let passed = 0; passed < ms; passed += TICK_MS) {
      this.settle(...busy);
      for (const server of this.living) if (!busy.includes(server)) server.tick();
    }
    this.settle(...busy);
  }
}
