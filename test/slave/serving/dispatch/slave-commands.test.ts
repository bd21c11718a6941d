/** What a slave makes of its clients' commands, and of what the gateway says to it. */
import { expect } from 'chai';

import { key } from '../../../../src/common/ids.ts';
import { decodeSpans } from '../../../../src/common/message/trace.ts';
import { slotOf } from '../../../../src/common/slot.ts';
import { instant, stamp } from '../../../../src/common/time.ts';
import { OWN_CLIENT } from '../../../../src/redis/acl/user.ts';
import { linesOf, openUsers, usersFrom } from '../../../../src/redis/acl/users.ts';
import { packedPieces } from '../../../../src/redis/frontend/transactions/packed-commands.ts';
import { SlaveCommands } from '../../../../src/slave/serving/dispatch/slave-commands.ts';
import { DispatcherClient } from '../../../support/fakes/dispatcher-client.ts';
import { dispatcherOptionsOf } from '../../../support/fakes/dispatcher-options.ts';
import { HandClock } from '../../../support/fakes/hand-clock.ts';
import {
  cluster,
  configuration,
  K1,
  K2,
  SETTINGS,
  type SlaveBench,
  type Take,
  WALL_AT_START,
} from '../../../support/fakes/slave-bench.ts';
import { settleAt } from '../commands/settling.ts';
import { FOR_PROTOCOL } from '../../../../src/common/wire/greeting.ts';

/** The commands as one word of `PIAZZA TRANSACT`. No argument may have 32 bytes, since that length reads as a blank. */
const packed = (...lines: readonly string[]): string =>
  packedPieces(lines.map((line) => ({ database: 0, args: line.split(' ') }))).join('');

describe('commands at a slave', () => {
  let bench: SlaveBench;
  let turns: (() => void)[];
  let isAlone: boolean;
  let slave: SlaveCommands;
  let client: DispatcherClient;

  beforeEach(() => {
    const settings = { ...SETTINGS, scriptTimeLimitMs: 50 };
    [bench] = cluster(configuration(3, 'a'), { settings }, 'a') as [SlaveBench];
    turns = [];
    isAlone = false;
    const host = {
      state: bench.state,
      feed: (input: Parameters<SlaveBench['feed']>[0]) => void bench.feed(input),
      feedSoon: (take: Take) => turns.push(bench.feeding(take)),
      now: () => instant(bench.now),
      wall: () => stamp(WALL_AT_START + bench.now),
      isAwake: () => true,
      atTurnEnd: (then: () => void) => turns.push(then),
    };
    slave = new SlaveCommands(host, {
      ...dispatcherOptionsOf(new HandClock()),
      allowFlush: true,
      isAlone: () => isAlone,
    });
    client = new DispatcherClient(slave.dispatcher);
  });

  const settle = (): void => settleAt(slave, bench, turns);

  function say(who: DispatcherClient, ...lines: readonly string[]): readonly string[] {
    const heard = [...who.say(...lines)];
    for (let more: readonly string[] = ['']; more.length > 0; heard.push(...more)) {
      settle();
      more = who.heard();
    }
    return heard;
  }

  it('wait behind FLUSHALL until it is done', () => {
    expect(say(client, `SET ${K1} x`, 'FLUSHALL', `GET ${K1}`, 'DBSIZE')).to.deep.equal([
      '+OK',
      '+OK',
      '$-1',
      ':0',
    ]);
  });

  it('may name scripts whose texts came before them on their connection', () => {
    const slot = slotOf(key(K1));
    const call = `EVALSHA a 1 ${K1}`;
    const other = new DispatcherClient(slave.dispatcher, { id: 8 });
    expect(say(client, `PIAZZA SCRIPT a return'ours'`, call, `PIAZZA THREE ${call}`)).to.deep.equal([
      '+OK',
      '$4 ours',
      '$4 ours',
    ]);
    expect(say(client, `PIAZZA TRANSACT ${slot} 0 ${packed(call)}`)).to.deep.equal(['*1 $4 ours']);
    expect(say(client, `PIAZZA SCRIPT b return(`, `EVALSHA b 1 ${K1}`)[1]).to.match(/^-ERR Error compiling/);
    expect(say(other, call)[0]).to.match(/^-NOSCRIPT/);
    expect(say(client, 'PIAZZA SCRIPT', call)[1]).to.match(/^-NOSCRIPT/);
  });

  it('do nothing behind a WATCH if the key has changed', () => {
    const other = new DispatcherClient(slave.dispatcher, { id: 8 });
    say(client, `WATCH ${K1}`);
    say(other, `SET ${K1} theirs`);
    expect(say(client, 'MULTI', `SET ${K1} ours`, 'PING', 'EXEC', `GET ${K1}`)).to.deep.equal([
      '+OK',
      '+QUEUED',
      '+QUEUED',
      '*-1',
      '$6 theirs',
    ]);
  });

  it('behind a WATCH are done if only what came before it has changed the key', () => {
    const lines = [`SET ${K1} x`, `WATCH ${K1}`, 'MULTI', `GET ${K1}`, 'EXEC'];
    expect(say(client, ...lines).at(-1)).to.equal('*1 $1 x');
  });

  it('that write are sent to the owner from the port for reads, also those of a transaction', () => {
    const reader = new DispatcherClient(slave.dispatcher, { id: 8, isForReads: true });
    const [moved, , queued, end] = say(reader, `SET ${K1} x`, 'MULTI', `SET ${K1} x`, 'EXEC');
    expect([moved, queued].map((line) => line?.split(' ')[0])).to.deep.equal(['-MOVED', '-MOVED']);
    expect(end).to.match(/^-EXECABORT/);
    expect(say(reader, `PIAZZA TRANSACT ${K1}`, `GET ${K1}`)).to.deep.equal([
      '-ERR slaves do not support this command: send it to the gateway, on the coordination server',
      '$-1',
    ]);
  });

  it('of servers are refused to everybody else', () => {
    const stranger = new DispatcherClient(slave.dispatcher, { id: 8, isFromServer: false });
    const theirs = [
      `GATEWAY 0123456789abcdef 1 ${FOR_PROTOCOL}`,
      'reader',
      'AGAIN 1',
      'SCANPART 0  9',
      'changes',
      'SNAPSHOT OPEN 0 0123456789abcdef',
    ];
    const replies = say(stranger, ...theirs.map((args) => `PIAZZA ${args}`));
    for (const reply of replies) expect(reply).to.match(/^-ERR only servers of this cluster may send this/);
    expect(replies).to.have.length(theirs.length);
    expect(say(stranger, `PIAZZA TRACE GET ${K1}`)[0]).to.match(/^\*2 /);
  });

  it('of servers are refused to a visitor, whose connection has shown the secret', () => {
    const visitor = new DispatcherClient(slave.dispatcher, { id: 8, isFromServer: true });
    expect(say(visitor, 'PIAZZA VISITOR', 'RESET')).to.deep.equal(['+OK', '+RESET']);
    for (const args of [
      `READER ${FOR_PROTOCOL}`,
      `IN 0 PIAZZA READER ${FOR_PROTOCOL}`,
      `MESH a b ${FOR_PROTOCOL}`,
      'AS default GET a',
    ])
      expect(say(visitor, `PIAZZA ${args}`)[0], args).to.match(/^-ERR (only servers|this is not the server)/);
    expect(say(visitor, 'ACL WHOAMI')).to.deep.equal(['$7 default']);
  });

  it('that tell who owns what are refused while it is cut off', () => {
    isAlone = true;
    expect(say(client, 'CLUSTER SLOTS')[0]).to.match(/^-CLUSTERDOWN .*cut off/);
    expect(say(client, 'CLUSTER KEYSLOT a')[0]).to.match(/^:\d+$/);
  });

  it('tell the gateway which keys change, as long as it asks', () => {
    const gateway = new DispatcherClient(slave.dispatcher, { id: 8 });
    expect(say(gateway, `PIAZZA READER ${FOR_PROTOCOL}`, 'PIAZZA CHANGES ON g')).to.deep.equal([
      '+OK',
      '+ON',
    ]);
    say(client, `SET ${K1} x`);
    expect(gateway.heard().join()).to.include(` ${K1}`);
    expect(say(gateway, 'PIAZZA CHANGES OFF')).to.deep.equal(['+OFF']);
    say(client, `SET ${K1} y`);
    expect(gateway.heard()).to.deep.equal([]);
    expect(say(client, 'CLIENT KILL TYPE normal SKIPME no'), 'it is no client').to.deep.equal([':1']);
  });

  it('say where their time went if that is asked, and never what was written', () => {
    const [reply = ''] = say(client, `PIAZZA TRACE SET ${K1} secret`);
    const json = reply.slice(reply.indexOf('['));
    expect(reply).to.match(/^\*2 \+OK \$/);
    const [span] = decodeSpans(json) ?? [];
    expect(span).to.include({ by: 'a', partition: 0, epoch: 3 });
    expect(span?.marks.map(({ what }) => what)).to.deep.equal(['in its log', 'on its disk', 'committed']);
    expect(json).to.not.include('secret').and.not.include(K1);
    expect(say(client, `PIAZZA TRACE GET ${K1}`)[0]).to.match(/^\*2 \$6 secret \$/);
  });

  it('that took a value away are known until the gateway has heard the reply', () => {
    const gateway = (id: number): DispatcherClient => {
      const link = new DispatcherClient(slave.dispatcher, { id });
      say(link, `PIAZZA GATEWAY 0123456789abcdef 1 ${FOR_PROTOCOL}`, 'PIAZZA RESUME 0 7');
      return link;
    };
    const value = 'x'.repeat(2_000);
    say(client, `SET ${K1} ${value}`);
    expect(say(gateway(8), `GETDEL ${K1}`)).to.deep.equal([`$2000 ${value}`]);
    expect(say(gateway(9), 'PIAZZA AGAIN 8', `GETDEL ${K1}`)).to.deep.equal(['+OK', `$2000 ${value}`]);
    const last = gateway(10);
    expect(say(last, 'PIAZZA HEARD 0 8')).to.deep.equal(['+OK']);
    expect(say(last, 'PIAZZA AGAIN 8', `GETDEL ${K1}`)[1]).to.match(/^-UNCERTAIN/);
    expect(say(last, 'PIAZZA HEARD 0 x', 'PIAZZA HEARD x 1').join()).to.match(
      /^-ERR a write has.*-ERR no such/,
    );
  });

  it('that took a value away in a transaction, too', () => {
    const value = 'x'.repeat(2_000);
    say(client, `SET ${K1} ${value}`);
    const args = [`PIAZZA GATEWAY 0123456789abcdef 1 ${FOR_PROTOCOL}`, 'PIAZZA RESUME 0 7'];
    const transact = `PIAZZA TRANSACT ${slotOf(key(Buffer.from(K1)))} 0 ${packed(`GET ${K1}`, `DEL ${K1}`)}`;
    const reply = say(new DispatcherClient(slave.dispatcher, { id: 8 }), ...args, transact).at(-1);
    expect(reply).to.include(value);
    const again = say(new DispatcherClient(slave.dispatcher, { id: 9 }), ...args, 'PIAZZA AGAIN 8', transact);
    expect(again.at(-1)).to.equal(reply);
  });

  it('are answered in RESP3 if the gateway asks for that', () => {
    const gateway = new DispatcherClient(slave.dispatcher, { id: 9, isFromServer: true });
    say(gateway, `PIAZZA GATEWAY 00000000000000ab 1 ${FOR_PROTOCOL}`, `SET ${K1} ohmy`);
    const lcs = `LCS ${K1} ${K1} IDX`;
    const [plain, shaped, after] = say(gateway, lcs, `PIAZZA THREE ${lcs}`, lcs);
    expect([plain?.[0], shaped?.[0], after]).to.deep.equal(['*', '%', plain]);
    const once = `PIAZZA THREE PIAZZA TRANSACT ${slotOf(K1)} 0 ${packed(`SET ${K1} ohmy`, lcs)}`;
    const [first] = say(gateway, once);
    expect(first).to.match(/^\*2[^%]*%2/);
  });

  it('that are numbered by their client are done once', () => {
    const [time = ''] = say(client, 'PIAZZA ONCE');
    const until = Number(time.slice(1)) + 10_000;
    const incr = (number: number): string => `PIAZZA ONCE 0123456789abcdef ${number} ${until} INCR ${K1}`;
    expect(say(client, incr(1), incr(1), incr(2), incr(2))).to.deep.equal([':1', ':1', ':2', ':2']);
    const refusals = say(
      client,
      'PIAZZA ONCE x 1 1 SET a 1',
      'PIAZZA ONCE 0123456789abcdef 1 1',
      `PIAZZA ONCE 0123456789abcdef 3 ${until} GET ${K1}`,
      `PIAZZA ONCE 0123456789abcdef 3 1 SET ${K1} x`,
    );
    expect(refusals.map((text) => text.replace(/\d{13}/, 'NOW'))).to.deep.equal([
      '-ERR use PIAZZA ONCE writer number until command: the writer has 16 hex digits, the others are whole numbers',
      "-ERR wrong number of arguments for 'piazza|once' command",
      '-NOTONCE only writes to keys in one partition can be made idempotent; nothing was done',
      "-NOTONCE NOW is the partition's time, and the write's deadline has passed; nothing was done",
    ]);
  });

  it('cannot be traced if they are not on keys', () => {
    expect(
      say(client, 'PIAZZA TRACE', 'PIAZZA TRACE PING', 'PIAZZA TRACE NO', 'PIAZZA TRACE GET'),
    ).to.deep.equal([
      "-ERR wrong number of arguments for 'piazza|trace' command",
      '-ERR only commands on keys can be traced',
      "-ERR unknown command 'NO', with args beginning with:",
      "-ERR wrong number of arguments for 'get' command",
    ]);
  });

  it('of PIAZZA that are not for slaves are for the gateway', () => {
    expect(say(client, 'PIAZZA STATUS')[0]).to.match(/send it to the gateway/);
    expect(say(client, 'PIAZZA SCANPART 99 0 10')).to.deep.equal(['-ERR no such partition']);
  });

  it('make collections, which are listed by their type, and never as if they were strings', () => {
    const slot = slotOf(K1);
    expect(
      say(
        client,
        `HSET ${K1} f v`,
        `SET ${K2} x`,
        `GET ${K1}`,
        `TYPE ${K1}`,
        'SCAN 0 TYPE hash',
        'PIAZZA SCANPART 0  9',
        ...['hash', 'string', 'zset'].map((type) => `PIAZZA KEYSPART 0 ${slot} 10 * TYPE ${type}`),
      ),
    ).to.deep.equal([
      ':1',
      '+OK',
      '-WRONGTYPE Operation against a key holding the wrong kind of value',
      '+hash',
      '*2 $1 0 *1 $1 f',
      '*2 $0  *6 $1 f *1 $6 \u0001\0\u0001f\u0001v :0 $1 g $1 x :0',
      '*3 $-1 :2 *1 $1 f',
      '*3 $-1 :2 *1 $1 g',
      '*3 $-1 :2 *0',
    ]);
  });

  it('that wait take nothing once their client has gone', () => {
    const [gone, staying] = [8, 9].map((id) => new DispatcherClient(slave.dispatcher, { id })) as [
      DispatcherClient,
      DispatcherClient,
    ];
    for (const waiter of [gone, staying]) expect(say(waiter, `BLPOP ${K1} 0`)).to.deep.equal([]);
    slave.dispatcher.closed(gone.connection);
    say(client, `RPUSH ${K1} one two`);
    slave.dispatcher.subscribers.missed();
    expect(say(staying)).to.deep.equal([`*2 $1 ${K1} $3 one`]);
    expect(say(client, `LLEN ${K1}`)).to.deep.equal([':1']);
  });

  describe('that are endless scripts', () => {
    const ENDLESS = `EVAL while(1)do\tend 1 ${K1}`;
    const ENDED = /^-ERR the script takes too much time .*--script-time-limit/;
    const LOOK_MS = 0.1;

    beforeEach(() => {
      bench.lookMs = LOOK_MS;
    });

    it('run one in a step, with a cooldown after each, and what came behind them keeps its place', () => {
      expect(say(client, ENDLESS, ENDLESS, `SET ${K1} 1`, `GET ${K1}`)).to.have.length(1);
      const heard = [1, 4, 1, 4].map((ms) => {
        bench.wait(ms);
        bench.tick();
        return say(client).map((reply) => reply.replace(ENDED, 'ended').slice(0, 5));
      });
      expect(heard).to.deep.equal([[], ['ended'], [], ['+OK', '$1 1']]);
    });

    it('undo their whole transaction, but thousands of quick ones do not', () => {
      bench.lookMs = 0.001;
      const quick = Array.from({ length: 2_000 }, () => `EVAL return(redis.call('incr',KEYS[1])) 1 ${K1}`);
      expect(say(client, 'MULTI', ...quick, 'EXEC').at(-1)).to.match(/^\*2000 :1 .* :2000$/);
      bench.wait(10_000);
      bench.lookMs = LOOK_MS;
      const [exec] = say(client, 'MULTI', `DEL ${K1}`, ENDLESS, 'EXEC').slice(-1);
      expect(exec).to.match(/^-LIMIT the transaction takes more processor time than --script-time-limit/);
      bench.wait(100);
      expect(say(client, `GET ${K1}`)).to.deep.equal(['$4 2000']);
    });
  });

  /** The user `ann` may use keys that begin with K1. */
  function admitAnn(): void {
    const users = usersFrom([...linesOf(openUsers), `user ann on nopass ~${K1}* &* +@all`]);
    slave.dispatcher.accounts.replace(users);
  }

  it('let a script in a transaction do only what its user may, also for a gateway', () => {
    admitAnn();
    const script = `EVAL return(redis.pcall('get','${K2}')) 1 ${K1}`;
    const denied = /^\*1 -ERR ACL failure in script: No permissions to access a key/;
    expect(say(client, `PIAZZA AS ann PIAZZA TRANSACT ${slotOf(K1)} 0 ${packed(script)}`)[0]).to.match(
      denied,
    );
    expect(say(client, 'AUTH ann any', 'MULTI', script, 'EXEC').at(-1)).to.match(denied);
  });

  it("let only the scripts of a server's own client use a disabled command, as those that load a dump do", () => {
    const script = `EVAL return(redis.call('set',KEYS[1],'v')) 1 ${K1}`;
    expect(say(client, `PIAZZA GATEWAY 0123456789abcdef 1 ${FOR_PROTOCOL} names=set=`)).to.deep.equal([
      '+OK',
    ]);
    expect(say(client, `PIAZZA AS ${OWN_CLIENT.name} ${script}`)).to.deep.equal(['+OK']);
    expect(say(client, script)[0]).to.match(/^-ERR Unknown command/);
  });

  describe('that look at all keys as parts of a write', () => {
    const together = (): void => {
      const { view } = bench.state;
      bench.state.view = view && { ...view, settings: { ...view.settings, partitions: 1 } };
    };

    it('see what is stored, committed, on its way, and done just before, in their database', () => {
      together();
      say(client, 'MSET stored x gone x', 'SET expired x PX 5', 'SELECT 1', 'SET other x', 'SELECT 0');
      bench.fill();
      say(client, 'HSET committed f v');
      bench.wait(10);
      const parts = [
        'DEL gone',
        'SET own x',
        'KEYS *',
        'SCAN 0 MATCH *ed TYPE hash',
        'DEL expired',
        'SELECT 1',
      ];
      const [exec = ''] = say(
        client,
        'SET sent x',
        'MULTI',
        ...parts,
        'KEYS o*',
        'RANDOMKEY',
        'DBSIZE',
        'EXEC',
      ).slice(-1);
      const [, all = '', rest] = /^\*9 :1 \+OK \*4 ((?:\$\d+ \w+ ){4})(.*)/.exec(exec) ?? [];
      expect(all.match(/[a-z]+/g), exec).to.have.members(['stored', 'committed', 'sent', 'own']);
      expect(rest).to.equal('*2 $1 0 *1 $9 committed :0 +OK *1 $5 other $5 other :1');
    });

    it('go through thousands of keys once, while the script deletes them', () => {
      together();
      const names = Array.from({ length: 3_000 }, (_, number) =>
        number % 2 ? `k${number}` : `{k}${number}`,
      );
      say(client, `MSET ${names.slice(0, 2_500).join(' x ')} x`);
      bench.fill();
      say(client, `MSET ${names.slice(2_500).join(' x ')} x`);
      const script = [
        "local\tc,n,calls='0',0,0",
        "repeat\tlocal\tr=redis.call('scan',c)c=r[1]calls=calls+1",
        "for\t_,k\tin\tipairs(r[2])do\tn=n+1\tredis.call('del',k)end",
        "until\tc=='0'return{n,calls>1,redis.call('dbsize')}",
      ].join('\n');
      expect(say(client, `EVAL ${script} 0`, 'DBSIZE')).to.deep.equal(['*3 :3000 :1 :0', ':0']);
    });

    it('show a user only the keys that it may read', () => {
      together();
      admitAnn();
      say(client, `MSET ${K1} x ${K2} x`, 'AUTH ann any');
      const heard = say(client, "EVAL_RO return(redis.call('keys','*')) 0", 'MULTI', 'KEYS *', 'EXEC');
      expect(heard).to.deep.equal([`*1 $1 ${K1}`, '+OK', '+QUEUED', `*1 *1 $1 ${K1}`]);
    });

    it('are refused where keys are spread', () => {
      const heard = say(client, `EVAL return(redis.pcall('keys','*')) 1 ${K1}`, 'MULTI', 'KEYS *');
      expect(heard[0]).to.match(/^-ERR a script can list or count all keys only in .* \(--partitions 1\)$/);
      expect(heard[2]).to.equal("-ERR 'keys' cannot be part of a transaction");
    });
  });

  it('name a place outside the partition, and are refused', () => {
    for (const slot of ['99999', '-1', '0x1', 'NaN'])
      expect(say(client, `PIAZZA KEYSPART 0 ${slot} 10 *`)).to.deep.equal([
        '-ERR invalid position in the partition',
      ]);
  });
});
