/** The code that a client's commands pass in the main thread of a machine, without sockets and disks. */
import { invariant } from '../../../src/common/invariant.ts';
import type { Reply } from '../../../src/common/reply.ts';
import { instant, stamp } from '../../../src/common/time.ts';
import { GatewayCommands } from '../../../src/gateway/commands/gateway-commands.ts';
import type { GatewayHost } from '../../../src/gateway/commands/gateway-host.ts';
import { ChangeFeed } from '../../../src/gateway/change-feed.ts';
import type { Request } from '../../../src/redis/resp/request.ts';
import { encodeReply } from '../../../src/redis/resp/writer.ts';
import { Accounts } from '../../../src/redis/acl/accounts.ts';
import { passwords } from '../../../src/redis/acl/io/passwords.ts';
import { changedUsers } from '../../../src/redis/acl/change.ts';
import { RuleProblem } from '../../../src/redis/acl/rules.ts';
import { linesOf, openUsers, usersFrom } from '../../../src/redis/acl/users.ts';
import { step } from '../../../src/slave/slave.ts';
import type { Effect } from '../../../src/slave/state.ts';
import { DispatcherClient, requestOf } from '../fakes/dispatcher-client.ts';
import { dispatcherOptionsOf } from '../fakes/dispatcher-options.ts';
import { HandClock } from '../fakes/hand-clock.ts';
import { WALL_AT_START } from '../fakes/slave-bench.ts';
import { SlaveDispatcher } from '../fakes/slave-dispatcher.ts';
import { SEEDS } from './forms.ts';
import { processorMs, slowness } from './pace.ts';

const nothing = (): undefined => undefined;

/** The master of one Redis, or another machine, which only forwards. */
export class Machine {
  /** The beginning of each reply. */
  readonly replies: string[] = [];
  readonly #slave: SlaveDispatcher;
  readonly #gateway: GatewayCommands;
  readonly #connection: DispatcherClient['connection'];
  #restedMs = 0;

  /** `scriptTimeLimitMs`: of the reference machine's processor time. Without it, time stands still. */
  constructor(isMaster: boolean, scriptTimeLimitMs?: number) {
    this.#slave = new SlaveDispatcher(scriptTimeLimitMs === undefined ? {} : { scriptTimeLimitMs });
    const { bench, commands } = this.#slave;
    const factor = slowness();
    if (scriptTimeLimitMs !== undefined) bench.realClock = () => processorMs() / factor + this.#restedMs;
    // The bench would check invariants, keep replies as text and fill a store, and none of that notes progress.
    bench.feed = (input) => this.#perform(step(bench.state, { ...input, ...NOW }));
    const accounts = new Accounts({ passwords, isProtected: false });
    accounts.replace(openUsers);
    this.#gateway = new GatewayCommands(this.#host(), {
      ...dispatcherOptionsOf(new HandClock()),
      accounts,
      partitions: 1,
      allowFlush: true,
      isStandalone: true,
      local: isMaster ? commands.local : undefined,
    });
    this.#gateway.view = bench.state.view;
    this.#connection = this.#connect();
    if (isMaster) this.take(...SEEDS.map((line) => requestOf(line)));
    invariant(this.replies.length === (isMaster ? SEEDS.length : 0), 'all seeds are answered');
    this.replies.length = 0;
  }

  /** Several requests arrive as one pipeline. */
  take(...requests: Request[]): void {
    // Nothing ticks here, so a command that came in the rest after a slow one would stay parked (B2).
    this.#restedMs += this.#slave.bench.state.config.scripts.cooldownMs;
    this.#gateway.dispatcher.commands(this.#connection, requests);
    this.#slave.say();
  }

  #connect(): DispatcherClient['connection'] {
    const { connection } = new DispatcherClient(this.#gateway.dispatcher);
    const answerRaw = (bytes: Buffer): void => void this.replies.push(bytes.toString('latin1', 0, 100));
    const answer = (reply: Reply): void => answerRaw(encodeReply(reply, connection.protocol));
    const pushes = { push: nothing, pushFirst: nothing, pushBefore: nothing };
    return Object.assign(connection, pushes, {
      reply: answer,
      replyRaw: answerRaw,
      defer: () => ({ answer, answerRaw }),
    });
  }

  #perform(effects: readonly Effect[]): readonly Effect[] {
    const { bench, commands } = this.#slave;
    for (const effect of effects) {
      if (effect.kind === 'notifications') commands.notifications(effect.changes);
      if (effect.kind === 'answer') commands.data.answer(effect.replies);
    }
    for (const effect of effects)
      if (effect.kind === 'commit' && effect.store === 'log') bench.feed({ kind: 'durable', store: 'log' });
    return effects;
  }

  #host(): GatewayHost {
    const events = { changed: nothing, missed: nothing };
    return {
      changes: new ChangeFeed({ send: nothing, after: nothing }, events, 'gateway'),
      feed: nothing,
      admin: nothing,
      address: () => ({ host: 'gateway', port: 1, peerPort: 2 }),
      clusterReply: undefined,
      changeLibraries: (_, __, then) => then(undefined),
      changeUsers: (_, request, then) => {
        const { accounts } = this.#gateway.dispatcher;
        if (request.kind === 'set' || request.kind === 'delete') {
          const users = changedUsers(accounts.users, request);
          invariant(!(users instanceof RuleProblem), 'the gateway has checked the change');
          accounts.replace(usersFrom(linesOf(users)));
        }
        then(undefined);
      },
    };
  }
}

const NOW = { now: instant(0), wall: stamp(WALL_AT_START) };
