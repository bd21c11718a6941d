/** A calm ring with two gateways, in which a test holds up chosen steps of transactions at the slaves. */
import { invariant } from '../../../src/common/invariant.ts';
import type { Replication } from '../../../src/common/replication.ts';
import { decoded } from '../../../src/common/wire/layout.ts';
import { STEPS, type StepsMessage } from '../../../src/redis/keyspace/locks/steps.ts';
import type { Answer } from '../../judge/history.ts';
import type { Server } from '../client-side.ts';
import type { Connection } from '../connection.ts';
import type { SlaveProcess } from '../slave.ts';
import { ask, Clients, type Command, type Task } from './clients.ts';
import { firstReaching } from '../situations.ts';
import { Ring } from './ring.ts';

export interface Call {
  /** The reply to the last command, once it has come. */
  reply?: Answer;
  wait(): Answer;
}

/** The next step of a kind at a slave waits, with all that follows on its link. */
export class HeldStep {
  #link: Connection | undefined;
  #held: (() => void)[] | undefined = [];

  constructor(slave: SlaveProcess, kind: StepsMessage['kind']) {
    const take = slave.take.bind(slave);
    slave.take = (connection, args) => {
      if (`${args.at(-2)}` === 'STEPS' && decoded(STEPS, args.at(-1)).kind === kind)
        this.#link ??= connection;
      if (this.#held !== undefined && connection === this.#link)
        this.#held.push(() => take(connection, args));
      else take(connection, args);
    };
  }

  release(): void {
    invariant(this.#link !== undefined, 'the step has come');
    for (const take of this.#held) take();
    this.#held = undefined;
  }
}

/** A transaction gets as far as it can in this time, and its locks are still young. */
const MOMENT_MS = 150;

const KEYS = [...'abcdefgh'];

export class Scene {
  readonly ring: Ring;
  /** Two keys with different owners. A transaction that names `a` first has its host there, and locks `b`. */
  readonly a = KEYS[0];
  readonly b: string;
  readonly #clients: Clients;

  constructor(replication: Replication = 'successor') {
    [this.ring, this.b] = firstReaching('two owners', (seed) => {
      const ring = new Ring(seed, replication, { hasGatewaysInSlaves: false, requestTimeoutMs: 3_000 });
      ring.open();
      const other = KEYS.find((key) => ring.membersOf(key)[0] !== ring.membersOf(this.a)[0]);
      return other === undefined ? undefined : ([ring, other] as const);
    });
    this.#clients = new Clients(this.ring.world);
    this.#clients.mayFail = true;
  }

  hold(kind: StepsMessage['kind'], key: string): HeldStep {
    return new HeldStep(this.ring.membersOf(key)[0], kind);
  }

  /** Sends the commands to a slave, or to the gateway with this number, and lets a moment pass. */
  send(to: Server | number, ...commands: readonly Command[]): Call {
    const { ring } = this;
    const call: Call = {
      wait() {
        ring.passUntil('a reply comes', () => ('reply' in call ? [] : commands.map(String)));
        return call.reply;
      },
    };
    function* task(): Task {
      call.reply = yield* ask(...commands);
    }
    this.#clients.start(typeof to === 'number' ? ring.gateways[to] : to, task());
    ring.pass(MOMENT_MS);
    return call;
  }

  /** Sends a command to the first gateway, and closes the connection a moment later. */
  abandon(...command: Command): void {
    const [gateway] = this.ring.gateways;
    const connection = gateway.accept(() => undefined);
    gateway.process.to(() =>
      gateway.take(
        connection,
        command.map((word) => Buffer.from(`${word}`)),
      ),
    );
    this.ring.pass(MOMENT_MS);
    gateway.hangUp(connection);
    this.ring.pass(MOMENT_MS);
  }

  /** Asks the first gateway. */
  say(...command: Command): Answer {
    return this.send(0, command).wait();
  }
}
