/** Three dispatchers that are one Redis, over a mesh that the test moves by hand. */
import { expect } from 'chai';

import { key } from '../../../../src/common/ids.ts';
import { OK } from '../../../../src/common/reply.ts';
import { itemOf } from '../../../../src/redis/mesh/frames.ts';
import { TICK_MS } from '../../../../src/redis/mesh/mesh.ts';
import { type Client, Dispatcher } from '../../../../src/redis/frontend/session/dispatcher.ts';
import { usersFrom } from '../../../../src/redis/acl/users.ts';
import { DispatcherClient } from '../../../support/fakes/dispatcher-client.ts';
import { dispatcherOptionsOf } from '../../../support/fakes/dispatcher-options.ts';
import { HandClock } from '../../../support/fakes/hand-clock.ts';
import { type Server, World } from '../../mesh/mesh-world.ts';
import { role } from './empty-role.ts';

interface Machine {
  readonly server: Server;
  readonly dispatcher: Dispatcher<Client>;
  readonly clock: HandClock;
}

const SILENT = /^-UNCERTAIN unconfirmed .*no answer from s2\b/;

describe('the clients of three machines', () => {
  let world: World;
  let a: Machine, b: Machine, c: Machine;
  let admin: DispatcherClient;

  function start(isOneOfSeveral = true): Machine {
    const [server, clock] = [world.start(), new HandClock()];
    const dispatcher = new Dispatcher(role, {
      ...dispatcherOptionsOf(clock),
      pubsub: server.pubsub,
      isOneOfSeveral,
    });
    return { server, dispatcher, clock };
  }

  const at = ({ dispatcher }: Machine, id: number): DispatcherClient =>
    new DispatcherClient(dispatcher, { id, remoteAddress: `10.0.0.9:${id}` });

  /** What the client hears until nothing moves any more. Those that are `busy` do nothing. */
  function ask(
    client: DispatcherClient,
    lines: string | readonly string[],
    ...busy: readonly Machine[]
  ): string {
    const heard = [...client.say(...[lines].flat())];
    for (let round = 0; round < 3; round += 1) {
      world.settle(...busy.map(({ server }) => server));
      heard.push(...client.heard());
    }
    return heard.join(' | ');
  }

  /** The same while the third machine is silent for longer than anybody waits. */
  function askWithoutThird(line: string | readonly string[]): string {
    const heard = ask(admin, line, c);
    world.pass(TICK_MS, c.server);
    return heard + ask(admin, [], c);
  }

  const idsIn = (list: string): readonly number[] =>
    [...list.matchAll(/\bid=(\d+)/g)].map(([, id]) => Number(id));

  function declareDead({ server }: Machine): void {
    server.isAlive = false;
    for (const one of world.living) world.inform(one, 10_000);
  }

  beforeEach(() => {
    world = new World();
    [a, b, c] = [start(), start(), start()];
    world.connect();
    admin = at(a, 20);
  });

  it('are one list, in the order of their ids, to which filters apply', () => {
    ask(at(b, 30), 'SUBSCRIBE news');
    at(c, 10);
    expect(idsIn(ask(admin, 'CLIENT LIST'))).to.deep.equal([10, 20, 30]);
    expect(idsIn(ask(admin, 'CLIENT LIST TYPE pubsub'))).to.deep.equal([30]);
    expect(idsIn(ask(admin, 'CLIENT LIST ID 10 99'))).to.deep.equal([10]);
    expect(ask(admin, 'CLIENT LIST TYPE x')).to.equal("-ERR Unknown client type 'x'");
  });

  it('are tracked by one HOTKEYS, whose figures add up', () => {
    const get = ({ dispatcher }: Machine, key: string, requestBytes: number): void => {
      const args = ['GET', key].map((arg) => Buffer.from(arg));
      const sent = { reply: OK, raw: undefined, protocol: 2 } as const;
      dispatcher.stats.keyCosts?.note({ args, requestBytes, database: 0, tookMs: 1, ...sent });
    };
    expect(ask(admin, 'HOTKEYS START METRICS 1 NET COUNT 1')).to.equal('+OK');
    expect(ask(at(b, 30), 'HOTKEYS START METRICS 1 NET')).to.include('already in progress');
    for (const [index, machine] of [a, b, c].entries()) {
      get(machine, `own${index}`, 95);
      get(machine, 'shared', 45);
    }
    expect(ask(admin, 'HOTKEYS GET')).to.match(/total-net-bytes :450 .* \*2 \$6 shared :150$/);
    expect(ask(admin, ['MULTI', 'HOTKEYS GET', 'HOTKEYS STOP', 'EXEC'])).to.match(/shared :150 \+OK$/);
    expect(ask(at(c, 31), ['HOTKEYS STOP', 'HOTKEYS RESET'])).to.equal('$-1 | +OK');
    expect(ask(admin, 'HOTKEYS GET')).to.equal('$-1');
  });

  it('may not all be tracked by HOTKEYS if a machine is silent', () => {
    expect(askWithoutThird('HOTKEYS START METRICS 1 NET')).to.match(SILENT);
  });

  it('are not added up in part by HOTKEYS if a machine is silent', () => {
    expect(askWithoutThird('HOTKEYS GET')).to.match(SILENT);
  });

  it('are listed also if that takes several items', () => {
    const name = 'n'.repeat(3 << 20);
    ask(at(b, 30), `CLIENT SETNAME ${name}`);
    expect(ask(admin, 'CLIENT LIST').includes(` name=${name} `)).to.equal(true);
  });

  it('are counted by INFO, with the last figures of a machine that is silent', () => {
    ask(at(b, 30), 'BLPOP queue 0');
    ask(at(c, 10), 'CLIENT TRACKING ON');
    const counts = /connected_clients:3 blocked_clients:1 .*tracking_clients:1/;
    expect(ask(admin, 'INFO clients')).to.match(counts);
    expect(askWithoutThird('INFO')).to.match(counts);
    expect(ask(admin, 'INFO', c), 'it is not waited for again').to.match(counts);
    declareDead(c);
    expect(ask(admin, 'INFO')).to.include('connected_clients:2 ');
  });

  it('count a key once at which they are blocked at several machines', () => {
    ask(at(a, 30), 'BLPOP queue first 0');
    ask(at(b, 31), 'BLPOP queue 0');
    ask(at(c, 32), 'BLPOP third queue 0');
    ask(at(a, 34), 'XREADGROUP GROUP g one BLOCK 0 STREAMS log >');
    ask(at(b, 35), 'XREADGROUP GROUP g two BLOCK 0 STREAMS log >');
    expect(ask(admin, 'INFO clients')).to.match(/total_blocking_keys:4\D+total_blocking_keys_on_nokey:1\b/);
  });

  it('are killed by user, by id and by address', () => {
    for (const { dispatcher } of [a, b, c])
      dispatcher.accounts.replace(
        usersFrom(['user default on nopass ~* &* +@all', 'user app on nopass ~* +@all']),
      );
    const clients = [at(a, 1), at(b, 2), at(c, 3), at(b, 4), at(c, 5)];
    for (const client of clients.slice(0, 3)) ask(client, 'AUTH app any');
    const closing = (): readonly boolean[] => clients.map(({ connection }) => connection.isClosing);
    expect(ask(admin, 'CLIENT KILL USER app')).to.equal(':3');
    expect(closing()).to.deep.equal([true, true, true, false, false]);
    expect(ask(admin, ['CLIENT KILL ID 4', 'CLIENT KILL 10.0.0.9:5'])).to.equal(':1 | +OK');
    expect(closing()).not.to.include(false);
    expect(ask(admin, ['CLIENT KILL ID 4', 'CLIENT KILL 10.0.0.9:5'])).to.equal(':0 | -ERR No such client');
  });

  it('are not killed by a user who may not', () => {
    a.dispatcher.accounts.replace(usersFrom(['user default on nopass ~* +@all -@admin']));
    const other = at(b, 2);
    expect(ask(at(a, 1), 'CLIENT KILL ID 2')).to.match(/^-NOPERM/);
    expect(other.connection.isClosing).to.equal(false);
  });

  it('are unblocked', () => {
    const blocked = at(c, 3);
    ask(blocked, 'BLPOP queue 0');
    expect(ask(admin, ['CLIENT UNBLOCK 3 ERROR', 'CLIENT UNBLOCK 3'])).to.equal(':1 | :0');
    expect(ask(blocked, [])).to.match(/^-UNBLOCKED/);
  });

  it('are paused when the OK comes, also inside PIAZZA ONCE, until an UNPAUSE at any machine', () => {
    const [writer, once] = [at(b, 2), at(c, 3)];
    expect(ask(admin, 'CLIENT PAUSE 9000 WRITE', c)).to.equal('');
    expect(ask(admin, [])).to.equal('+OK');
    expect(ask(writer, ['GET k', 'SET k v'])).to.equal('+OK');
    expect(ask(once, 'PIAZZA ONCE 0123456789abcdef 1 1 SET k v')).to.equal('');
    expect(ask(at(c, 4), 'CLIENT UNPAUSE')).to.equal('+OK');
    expect([ask(writer, []), ask(once, [])]).to.deep.equal(['+OK', '+OK']);
  });

  it('are paused at a machine that starts meanwhile, for the rest of the time', () => {
    ask(admin, 'CLIENT PAUSE 9000 WRITE');
    declareDead(c);
    const again = start();
    world.connect();
    const writer = at(again, 3);
    expect(ask(writer, 'SET k v')).to.equal('');
    again.clock.ring();
    expect([again.clock.now(), ask(writer, [])]).to.deep.equal([9_000, '+OK']);
  });

  it('are not paused again by a machine that has missed the end of the pause', () => {
    ask(admin, 'CLIENT PAUSE 9000 WRITE');
    declareDead(c);
    expect(ask(admin, 'CLIENT UNPAUSE')).to.equal('+OK');
    c.server.isAlive = true;
    world.connect();
    expect([a, b, c].map(({ dispatcher }) => dispatcher.pause.isOn)).to.deep.equal([false, false, false]);
  });

  describe('while one is silent', () => {
    for (const line of [
      'CLIENT KILL TYPE pubsub',
      'CLIENT KILL ID 9',
      'CLIENT PAUSE 10 WRITE',
      'CLIENT UNBLOCK 9',
    ])
      it(`${line} names it`, () => expect(askWithoutThird(line)).to.match(SILENT));

    it('it is named also when the mesh has dropped it', () => {
      ask(admin, 'SUBSCRIBE news', c);
      world.pass(11_000, c.server);
      admin = at(a, 21);
      expect(askWithoutThird('CLIENT KILL TYPE pubsub')).to.match(SILENT);
    });

    it('no list is given, but a client of the others is killed at once', () => {
      at(b, 30);
      at(c, 10);
      expect(askWithoutThird('CLIENT LIST')).to.match(SILENT);
      expect(ask(admin, 'CLIENT KILL ID 30', c)).to.equal(':1');
    });

    it('the reply comes when it is declared dead', () => {
      expect(ask(admin, 'CLIENT PAUSE 10 WRITE', c)).to.equal('');
      declareDead(c);
      expect(ask(admin, [])).to.equal('+OK');
    });

    it('a transaction that pauses is not answered', () => {
      let isBroken = false;
      admin.connection.destroy = () => void (isBroken = true);
      expect(askWithoutThird(['MULTI', 'CLIENT PAUSE 10 WRITE', 'EXEC'])).to.equal('+OK | +QUEUED');
      expect(isBroken).to.equal(true);
    });
  });

  it('leave out a server that takes no part', () => {
    const outsider = start(false);
    world.connect();
    at(outsider, 5);
    expect(idsIn(ask(admin, 'CLIENT LIST', outsider))).to.deep.equal([20]);
    expect(ask(admin, 'CLIENT PAUSE 10 WRITE', outsider)).to.equal('+OK');
  });

  it('are listed, counted, unblocked and paused in a transaction', () => {
    const blocked = at(b, 30);
    ask(blocked, 'BLPOP queue 0');
    const lines = ['SET k v', 'CLIENT LIST', 'INFO clients', 'CLIENT UNBLOCK 30', 'CLIENT PAUSE 10 WRITE'];
    const heard = ask(admin, ['MULTI', ...lines, 'EXEC']);
    expect(idsIn(heard)).to.deep.equal([20, 30]);
    expect(heard).to.match(/connected_clients:2 .* :1 \+OK$/s);
    expect([ask(blocked, []), c.dispatcher.pause.isOn]).to.deep.equal(['*-1', true]);
  });

  describe('with MONITOR', () => {
    it('each command is shown once, without passwords', () => {
      const second = at(b, 21);
      expect([ask(admin, 'MONITOR'), ask(second, 'MONITOR')]).to.deep.equal(['+OK', '+OK']);
      ask(at(c, 3), ['SET k v', 'AUTH default secret']);
      const lines =
        '+0.000000 [0 10.0.0.9:3] "SET" "k" "v" | +0.000000 [0 10.0.0.9:3] "AUTH" "(redacted)" "(redacted)"';
      expect([ask(admin, []), ask(second, [])]).to.deep.equal([lines, lines]);
    });

    it('bytes are escaped, and neither CONFIG nor the RESET of the monitor is shown', () => {
      const other = at(a, 3);
      ask(admin, 'MONITOR');
      ask(other, ['SET colour och"re\n\x00', 'AUTH secret', 'CONFIG GET hz']);
      const from = '+0.000000 [0 10.0.0.9:3]';
      expect(ask(admin, [])).to.equal(
        `${from} "SET" "colour" "och\\"re\\n\\x00" | ${from} "AUTH" "(redacted)"`,
      );
      expect(ask(admin, 'RESET')).to.equal('+RESET');
      ask(other, 'GET colour');
      expect(ask(admin, [])).to.equal('');
    });

    it('the fast path is open again when the monitor has left, or its machine', () => {
      const { connection } = at(b, 2);
      for (const end of [(one: DispatcherClient) => one.leave(), () => declareDead(c)]) {
        const monitor = at(c, 3);
        ask(monitor, 'MONITOR');
        expect(b.dispatcher.passing(connection)).to.equal(undefined);
        end(monitor);
        world.settle();
        expect(b.dispatcher.passing(connection)).not.to.equal(undefined);
      }
    });

    it('a monitor at a machine that falls behind is disconnected', () => {
      ask(admin, 'MONITOR');
      const filler = { ...itemOf('filler'), value: Buffer.alloc(1 << 20) };
      for (let count = 0; count < 33; count += 1) b.server.pubsub.machines.tell(a.server.name, filler);
      ask(at(b, 2), 'SET k v');
      expect([ask(admin, []), admin.connection.isClosing]).to.deep.equal(['', true]);
    });
  });

  describe('with REDIRECT', () => {
    let target: DispatcherClient;

    beforeEach(() => {
      target = at(b, 2);
      ask(target, 'SUBSCRIBE __redis__:invalidate');
      ask(admin, 'HELLO 3');
      expect(ask(admin, ['CLIENT TRACKING ON REDIRECT 2', 'CLIENT GETREDIR', 'GET k'])).to.equal(
        '+OK | :2 | +OK',
      );
    });

    it('invalidations reach the other machine', () => {
      a.dispatcher.tracking.changed([{ key: key(Buffer.from('k')), events: ['set'] }]);
      expect(ask(target, [])).to.equal('*3 $7 message $20 __redis__:invalidate *1 $1 k');
    });

    it('an id that nobody has is refused', () => {
      expect(ask(admin, 'CLIENT TRACKING ON REDIRECT 9')).to.match(/^-ERR The client ID .* does not exist/);
      expect(askWithoutThird('CLIENT TRACKING ON REDIRECT 9')).to.match(/^-ERR .* no answer from s2/);
    });

    it('the client hears that the target has left', () => {
      target.leave();
      expect(ask(admin, [])).to.equal('>2 $21 tracking-redir-broken :2');
    });

    it('the target is disconnected when invalidations may be lost', () => {
      declareDead(a);
      expect(target.connection.isClosing).to.equal(true);
    });
  });
});
