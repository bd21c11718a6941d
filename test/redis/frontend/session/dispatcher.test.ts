/** The way of a client's command, in front of a role that only notes what it is asked. */
import { expect } from 'chai';

import { nameOf } from '../../../../src/redis/commands/registry.ts';
import { key } from '../../../../src/common/ids.ts';
import type { Wait } from '../../../../src/redis/frontend/blocking/wait.ts';
import { slotOf } from '../../../../src/common/slot.ts';
import { Failure, NO_LIST, OK, type Reply } from '../../../../src/common/reply.ts';
import {
  type Client,
  type Finish,
  Dispatcher,
  type RoleCommands,
} from '../../../../src/redis/frontend/session/dispatcher.ts';
import type { Ticket } from '../../../../src/redis/resp/reply-queue.ts';
import { librariesFrom } from '../../../../src/redis/frontend/scripting/libraries.ts';
import { type OwnerStep, Transaction } from '../../../../src/redis/frontend/transactions/transaction.ts';
import { DispatcherClient } from '../../../support/fakes/dispatcher-client.ts';
import { dispatcherOptionsOf, interpreter } from '../../../support/fakes/dispatcher-options.ts';
import { HandClock } from '../../../support/fakes/hand-clock.ts';

const ABORTED = '-EXECABORT Transaction discarded because of previous errors.';

class FakeRole implements RoleCommands<Client> {
  readonly noted: string[] = [];
  /** Commands that have to wait, or are refused, by name. */
  readonly waiting = new Set<string>();
  readonly refused = new Set<string>();
  isQueueRefused = false;
  step: OwnerStep | undefined;
  finish: Finish | undefined;

  /** Since the last time. */
  heard(): readonly string[] {
    return this.noted.splice(0);
  }

  clientOf = (connection: Client['connection']): Client => ({
    connection,
    transaction: new Transaction(),
    isServer: connection.id >= 100,
  });

  databases = (): number => 16;
  batchTaken = (): void => void this.noted.push('batch');
  closed = (): void => void this.noted.push('closed');

  mustWait: NonNullable<RoleCommands<Client>['mustWait']> = ({ connection }, { name }) => {
    if (!this.waiting.has(name)) return false;
    connection.suspend();
    return true;
  };

  refusalOf: NonNullable<RoleCommands<Client>['refusalOf']> = (_, { name }) =>
    this.refused.has(name) ? new Failure('MOVED 1 elsewhere') : undefined;

  refusalToQueue = (): Failure | undefined =>
    this.isQueueRefused ? new Failure('CLUSTERDOWN not here') : undefined;

  onKeys: RoleCommands<Client>['onKeys'] = ({ connection }, { name }) => {
    this.noted.push(`keys ${name}`);
    connection.reply(OK);
  };

  readonly waits: Wait[] = [];

  /** There is nothing yet. */
  wait: RoleCommands<Client>['wait'] = ({ connection }, { spec }, wait) => {
    this.noted.push(`${spec.name} in ${connection.database}`);
    this.waits.push(wait);
    return () => wait.outcome.answer(NO_LIST);
  };

  onAllKeys: RoleCommands<Client>['onAllKeys'] = ({ connection }, { name }) => {
    this.noted.push(`all keys ${name}`);
    connection.reply(OK);
  };

  onTransaction: RoleCommands<Client>['onTransaction'] = ({ connection }, step, finish) => {
    this.noted.push(step.kind);
    this.step = step;
    this.finish = finish;
    connection.reply(OK);
  };

  onPiazza: RoleCommands<Client>['onPiazza'] = ({ connection }, arg) => {
    this.noted.push(`piazza ${arg.toString()}`);
    connection.reply(OK);
  };

  clusterReply: RoleCommands<Client>['clusterReply'] = (_, spec, args): Reply => {
    this.noted.push(nameOf(spec, args));
    return OK;
  };

  onUsersChange = (): void => void this.noted.push('users');
  onLibrariesChange = (): void => void this.noted.push('functions');
}

describe('the dispatcher', () => {
  let clock: HandClock;
  let role: FakeRole;
  let dispatcher: Dispatcher<Client>;
  let client: DispatcherClient;

  beforeEach(() => {
    clock = new HandClock();
    role = new FakeRole();
    dispatcher = new Dispatcher(role, dispatcherOptionsOf(clock));
    client = new DispatcherClient(dispatcher);
  });

  it('holds clients back after slow commands, and lets the first one go last', () => {
    const scripts = interpreter(() => clock.now());
    dispatcher = new Dispatcher(role, { ...dispatcherOptionsOf(clock), scripts });
    const clients = [1, 2].map((id) => new DispatcherClient(dispatcher, { id }));
    const order: number[] = [];
    scripts.cooldown.end(-200);
    for (const one of clients) {
      expect(one.say('PING')).to.deep.equal([]);
      const resume = one.connection.resume.bind(one.connection);
      one.connection.resume = () => {
        order.push(one.connection.id);
        resume();
      };
    }
    clock.ring();
    expect([clock.now(), order]).to.deep.equal([4, [2, 1]]);
    expect(clients.flatMap((one) => one.heard())).to.deep.equal(['+PONG', '+PONG']);
  });

  it('leaves to the role what depends on it, and answers the rest', () => {
    const table: readonly (readonly [command: string, answer: string, byRole?: string])[] = [
      ['GET a', '+OK', 'keys get'],
      ['SET a 1', '+OK', 'keys set'],
      ['DBSIZE', '+OK', 'all keys dbsize'],
      ['CLUSTER INFO', '+OK', 'cluster|info'],
      ['PIAZZA STATUS now', '+OK', 'piazza STATUS'],
      ['piazza', "-ERR wrong number of arguments for 'piazza' command"],
      ['PUBLISH news x', ':0'],
      ['PING', '+PONG'],
      ['CONFIG GET nothing', '*0'],
      ['EXEC', '-ERR EXEC without MULTI'],
      ['GET', "-ERR wrong number of arguments for 'get' command"],
      ['NONSENSE a', "-ERR unknown command 'NONSENSE', with args beginning with: 'a'"],
    ];
    for (const [command, reply, byRole] of table) {
      expect(client.say(command), command).to.deep.equal([reply]);
      expect(role.heard(), command).to.deep.equal(byRole === undefined ? ['batch'] : [byRole, 'batch']);
    }
    expect(client.say('OBJECT HELP')[0]).to.match(/^\*\d+ \+OBJECT <subcommand>/);
    expect(role.heard(), 'help needs no key').to.deep.equal(['batch']);
    expect(dispatcher.commandCount).to.equal(table.length + 1);
  });

  it('answers PIAZZA HELP itself, with what clients can send', () => {
    const [help] = client.say('piazza help');
    expect(help).to.match(/^\*\d+ \+PIAZZA <subcommand>/);
    expect(help).to.include('+RESCUE YES-THE-OTHERS-ARE-GONE').and.not.to.include('SCANPART');
    expect(role.heard()).to.deep.equal(['batch']);
    expect(client.say('PIAZZA HELP me')).to.deep.equal([
      "-ERR wrong number of arguments for 'piazza|help' command",
    ]);
  });

  it('takes a batch in its order, up to the end of the connection', () => {
    expect(client.say('SET a 1', 'PING', 'GET a', 'QUIT', 'SET a 2')).to.deep.equal([
      '+OK',
      '+PONG',
      '+OK',
      '+OK',
    ]);
    expect(role.heard()).to.deep.equal(['keys set', 'keys get', 'batch']);
  });

  describe('asked for SHUTDOWN', () => {
    let reasons: string[];

    beforeEach(() => {
      reasons = [];
      dispatcher = new Dispatcher(role, {
        ...dispatcherOptionsOf(clock),
        shutDown: (why) => reasons.push(why),
      });
      client = new DispatcherClient(dispatcher);
    });

    it('stops when the earlier commands are answered, and answers nothing more', () => {
      let ticket: Ticket | undefined;
      role.onKeys = ({ connection }) => void (ticket = connection.defer());
      client.say('SET a 1', 'SHUTDOWN nosave NOW', 'PING');
      expect([client.heard(), reasons]).to.deep.equal([[], []]);
      ticket?.answer(OK);
      expect([client.heard(), reasons]).to.deep.equal([['+OK'], ['SHUTDOWN by default at 127.0.0.1:50000']]);
    });

    it('refuses what Redis refuses', () => {
      const wrong = ['SHUTDOWN x', 'SHUTDOWN SAVE NOSAVE', 'SHUTDOWN NOW ABORT'];
      expect(client.say(...wrong)).to.deep.equal(wrong.map(() => '-ERR syntax error'));
      expect(client.say('SHUTDOWN ABORT', 'MULTI', 'SHUTDOWN', 'EXEC')).to.deep.equal([
        '-ERR No shutdown in progress.',
        '+OK',
        "-ERR Command 'shutdown' not allowed inside a transaction",
        ABORTED,
      ]);
      expect(reasons).to.deep.equal([]);
    });

    it('refuses it where clients cannot stop the process', () => {
      const other = new DispatcherClient(new Dispatcher(role, dispatcherOptionsOf(clock)));
      expect(other.say('SHUTDOWN')[0]).to.match(/^-ERR unknown command 'shutdown': .* SIGTERM/);
    });
  });

  describe('during a pause', () => {
    it('holds back a command and everything behind it, until the pause is over', () => {
      expect(client.say('CLIENT PAUSE 100 WRITE', 'GET a', 'SET a 1', 'GET b')).to.deep.equal(['+OK', '+OK']);
      expect(role.heard()).to.deep.equal(['keys get', 'batch']);
      expect(client.heard()).to.deep.equal([]);
      clock.ring();
      expect(client.heard()).to.deep.equal(['+OK', '+OK']);
      expect(role.heard()).to.deep.equal(['keys set', 'keys get', 'batch']);
    });

    it('holds back a transaction only if it may write, and counts its client as blocked', () => {
      const [writer, reader] = [
        new DispatcherClient(dispatcher, { id: 8 }),
        new DispatcherClient(dispatcher, { id: 9 }),
      ];
      writer.say('MULTI', 'GET a', 'SET a 1');
      client.say('CLIENT PAUSE 100 WRITE');
      expect(reader.say('MULTI', 'GET a', 'EXEC')).to.deep.equal(['+OK', '+QUEUED', '+OK']);
      expect(writer.say('EXEC')).to.deep.equal([]);
      expect(client.say('INFO clients')[0]).to.include('blocked_clients:1 ');
      expect(client.say('CLIENT LIST ID 8')[0]).to.match(/ flags=(xb|bx) /);
    });

    it('runs scripts and functions that have the flag no-writes', () => {
      const scripts = interpreter();
      const reads = '#!lua\tflags=no-writes\nreturn(1)';
      const sha = scripts.scriptCache.load(Buffer.from(reads)) as string;
      scripts.libraries = librariesFrom([
        "#!lua name=l\nredis.register_function{function_name='r', callback=function() end, flags={'no-writes'}}\n" +
          "redis.register_function('w', function() end)",
      ]);
      dispatcher = new Dispatcher(role, { ...dispatcherOptionsOf(clock), scripts });
      new DispatcherClient(dispatcher).say('CLIENT PAUSE 100 WRITE');
      const runs = (call: string, id: number): boolean =>
        new DispatcherClient(dispatcher, { id }).say(`${call} 0`).length > 0;
      expect([`EVAL ${reads}`, `EVALSHA ${sha}`, 'FCALL r'].map(runs)).to.not.include(false);
      expect(['EVAL #!lua\nreturn(1)', 'EVALSHA x', 'FCALL w'].map(runs)).to.not.include(true);
    });

    it('serves other servers, and does not count them among the clients', () => {
      const server = new DispatcherClient(dispatcher, { id: 100 });
      client.say('CLIENT PAUSE 100');
      expect(server.say('SET a 1')).to.deep.equal(['+OK']);
      expect(server.say('INFO clients')[0]).to.include('connected_clients:1 ');
      expect(server.say('CLIENT KILL TYPE normal SKIPME no')).to.deep.equal([':1']);
    });
  });

  it('shows a command to those who monitor when it is taken, and only once', () => {
    const monitor = new DispatcherClient(dispatcher, { id: 8 });
    monitor.say('MONITOR');
    role.waiting.add('set');
    expect(client.say('SET a 1', 'PING')).to.deep.equal([]);
    expect([monitor.heard(), client.connection.lastCommand]).to.deep.equal([[], '']);
    role.waiting.clear();
    role.refused.add('set');
    client.connection.resume();
    expect(client.heard()).to.deep.equal(['-MOVED 1 elsewhere', '+PONG']);
    expect(monitor.heard().map((line) => line.split('] ')[1])).to.deep.equal(['"SET" "a" "1"', '"PING"']);
  });

  it('knows what a client leaves with it: commands that wait for EXEC, and names of channels', () => {
    const long = 'x'.repeat(1_000_000);
    const keptAfter = (...lines: readonly string[]): number => {
      client.say(...lines);
      return client.connection.keptBytes;
    };
    expect(keptAfter('MULTI', `SET a ${long}`)).to.be.least(long.length);
    expect(keptAfter('DISCARD')).to.equal(0);
    expect(keptAfter(`SUBSCRIBE ${long}`)).to.be.least(long.length);
    expect(keptAfter(`UNSUBSCRIBE ${long}`)).to.equal(0);
  });

  describe('with a transaction', () => {
    it('gives the owner what is on keys, and answers the rest when that is done', () => {
      const queued = ['+OK', '+QUEUED', '+QUEUED', '+QUEUED'];
      const lines = ['MULTI', 'GET a', 'PUBLISH news x', 'CLUSTER INFO'];
      const listener = new DispatcherClient(dispatcher, { id: 8 });
      listener.say('SUBSCRIBE news');
      role.heard();
      expect(client.say(...lines, 'EXEC')).to.deep.equal(queued);
      expect(role.heard(), 'nothing is done before the owner has').to.deep.equal(['execute', 'batch']);
      expect(role.finish?.(new Failure('TRYAGAIN'))).to.deep.equal(new Failure('TRYAGAIN'));
      expect([role.heard(), listener.heard()], 'or if it has done nothing').to.deep.equal([[], []]);
      client.say(...lines, 'EXEC');
      role.heard();
      expect(role.finish?.([1])).to.deep.equal([1, 1, OK]);
      expect(role.heard()).to.deep.equal(['cluster|info']);
      expect(listener.heard()).to.deep.equal(['*3 $7 message $4 news $1 x']);
    });

    it('has the owner publish if it writes or has a script, but not between its own subscriptions', () => {
      const atOwner = (...lines: readonly string[]): string => {
        new DispatcherClient(dispatcher).say('MULTI', 'PUBLISH c 1', ...lines, 'PUBLISH c 2', 'EXEC');
        const commands = role.step?.kind === 'execute' ? role.step.commands : [];
        return commands.map(({ args }) => [args[0], ...args.slice(3)].join(' ')).join();
      };
      expect(atOwner('SET k v')).to.equal('EVAL publish c 1,SET,EVAL publish c 2');
      expect(atOwner('EVAL return 1 k')).to.equal('EVAL publish c 1,EVAL k,EVAL publish c 2');
      expect(atOwner('EVAL return 1 k', 'UNSUBSCRIBE c')).to.equal('EVAL publish c 1,EVAL k');
    });

    it('needs no owner where there are no keys', () => {
      expect(client.say('MULTI', 'PING', 'EXEC')).to.deep.equal(['+OK', '+QUEUED', '*1 +PONG']);
      expect(role.heard()).to.deep.equal(['batch']);
    });

    it('has the owner of their first key run scripts whose commands name none, and otherwise any', () => {
      const exec = (...lines: readonly string[]): OwnerStep | undefined => {
        client.say('MULTI', ...lines, 'EXEC');
        return role.step;
      };
      expect(exec('EVAL return 0')).to.include({ kind: 'execute', slot: 0 });
      const script = "EVAL redis.call('get','b') 0";
      expect(exec('EVAL return 0', script)).to.include({
        kind: 'execute',
        slot: slotOf(key(Buffer.from('b'))),
      });
      expect(client.say('MULTI', 'SET a 1', script)[2]).to.match(/^-CROSSSLOT/);
    });

    it('remembers each WATCH under a number of its own', () => {
      const numbers = ['WATCH a', 'WATCH {a}b'].map((line) => {
        client.say(line);
        return role.step?.kind === 'watch' ? role.step.watch : undefined;
      });
      client.say('MULTI', 'SET a 1', 'EXEC');
      expect(role.step).to.deep.include({ kind: 'execute', watches: numbers });
      expect(new Set(numbers).size).to.equal(2);
    });

    it('does nothing of it if a command was refused', () => {
      const refusals: Readonly<Record<string, () => unknown>> = {
        'NONSENSE a': () => undefined,
        GET: () => undefined,
        'SET a 1': () => role.refused.add('set'),
        'GET a': () => (role.isQueueRefused = true),
      };
      for (const [line, prepare] of Object.entries(refusals)) {
        prepare();
        const [, refusal, end] = client.say('MULTI', line, 'EXEC');
        expect(refusal, line).to.match(/^-/);
        expect(end, line).to.equal(ABORTED);
      }
      expect(new Set(role.heard())).to.deep.equal(new Set(['batch']));
      expect(client.say('MULTI', 'PING', 'EXEC'), 'the next is a new one').to.have.length(3);
    });

    it('ends it at RESET', () => {
      expect(client.say('MULTI', 'SET a 1', 'RESET', 'GET a')).to.deep.equal([
        '+OK',
        '+QUEUED',
        '+RESET',
        '+OK',
      ]);
      expect(role.heard()).to.deep.equal(['keys get', 'batch']);
    });
  });

  it('asks for one who waits in the database that the command has named, each time', () => {
    client.say('PIAZZA IN 3 BLPOP q 0');
    role.waits[0].outcome.answer(NO_LIST);
    expect(role.heard()).to.deep.equal(['blpop in 3', 'batch', 'blpop in 3']);
  });

  it('lets a listener say little, until RESET', () => {
    client.say('SUBSCRIBE news');
    expect(client.say('GET a')[0]).to.match(/^-ERR Can't execute 'get'/);
    expect(client.say('RESET', 'GET a')).to.deep.equal(['+RESET', '+OK']);
    expect(new DispatcherClient(dispatcher, { id: 8 }).say('PUBLISH news x')).to.deep.equal([':0']);
  });

  it('forgets a client that has left', () => {
    client.say('SUBSCRIBE news');
    expect(dispatcher.isConnected(7)).to.equal(true);
    client.leave();
    expect([dispatcher.isConnected(7), role.heard().at(-1)]).to.deep.equal([false, 'closed']);
    expect(new DispatcherClient(dispatcher, { id: 8 }).say('PUBLISH news x')).to.deep.equal([':0']);
  });
});
