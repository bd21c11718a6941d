/** What the gateway makes of its clients' commands, in front of a machine that answers when it is told to. */
import { expect } from 'chai';

import type { UsersRequest } from '../../../src/redis/acl/change.ts';
import { usersFrom } from '../../../src/redis/acl/users.ts';
import { uncertain, type Uncertainty, withCause } from '../../../src/common/fault.ts';
import { GatewayCommands } from '../../../src/gateway/commands/gateway-commands.ts';
import type { GatewayHost } from '../../../src/gateway/commands/gateway-host.ts';
import type { Routed } from '../../../src/gateway/routing.ts';
import type { Forward } from '../../../src/gateway/state.ts';
import { encodeSpans } from '../../../src/common/message/trace.ts';
import { key } from '../../../src/common/ids.ts';
import { HERE } from '../../../src/redis/frontend/tracking/tracking.ts';
import { Failure, OK } from '../../../src/common/reply.ts';
import { viewOf as viewOfWire } from '../../../src/common/view.ts';
import { ringViewOf } from '../../support/costs/counted-ring.ts';
import { DispatcherClient } from '../../support/fakes/dispatcher-client.ts';
import { dispatcherOptionsOf } from '../../support/fakes/dispatcher-options.ts';
import { viewOf } from '../../support/fakes/gateway-world.ts';
import { HandClock } from '../../support/fakes/hand-clock.ts';

const PARTITIONS = 2;

describe('commands at the gateway', () => {
  /** What the machine was fed: batches of commands. */
  let fed: (readonly Routed[])[];
  /** Answers at once if it is set. */
  let failure: Failure | undefined;
  /** Runs when the slaves tell which keys change; undefined: nobody has asked. */
  let agree: (() => void) | undefined;
  let isListening: boolean;
  /** Those who wait for the slaves' reports; undefined: nobody need wait. */
  let catchingUp: (() => void)[] | undefined;
  /** Changes of users, and what to call when each is in force, or why it is not. */
  let changes: (readonly [UsersRequest, (refusal: string | undefined) => void])[];
  /** Whether the slave around the gateway hears nobody. */
  /** What the process was told of unknown outcomes. */
  let doubts: Uncertainty[];
  let gateway: GatewayCommands;
  let client: DispatcherClient;

  const answer = (request: number, text: string): void =>
    gateway.answer({ request, client: client.connection.id, raw: Buffer.from(text), reply: undefined });

  const source: GatewayHost['changes'] = {
    get isListening() {
      return isListening;
    },
    listen: (then) => {
      agree = then;
      return false;
    },
    catchUp: (_, then) => {
      catchingUp?.push(then);
      return catchingUp === undefined;
    },
    stopListening: () => void (isListening = false),
  };

  function start(partitions: number): void {
    fed = [];
    failure = undefined;
    agree = catchingUp = undefined;
    isListening = false;
    changes = [];
    doubts = [];
    const host: GatewayHost = {
      changes: source,
      feed: (input) => {
        if (input.kind !== 'commands') return;
        fed.push(input.commands);
        if (failure === undefined) return;
        for (const { request } of input.commands) gateway.answer({ request, raw: undefined, reply: failure });
      },
      admin: (connection) => connection.reply(OK),
      address: () => ({ host: 'gateway', port: 1 }),
      clusterReply: undefined,
      changeUsers: (_, request, then) => void changes.push([request, then]),
      uncertain: (what) => void doubts.push(what),
    };
    const options = {
      ...dispatcherOptionsOf(new HandClock()),
      partitions,
      allowFlush: true,
    };
    gateway = new GatewayCommands(host, options);
    client = new DispatcherClient(gateway.dispatcher);
  }

  beforeEach(() => start(PARTITIONS));

  it('send the leader all partitions, but no arguments that its link would not take', () => {
    const partitions = Array.from({ length: 16_384 }, (_, index) => index).join(' ');
    expect(client.say(`PIAZZA FORFEIT ${partitions} YES-LOSE-DATA`)).to.deep.equal(['+OK']);
    for (const args of ['x'.repeat(1 << 20), 'x '.repeat(40_000)])
      expect(client.say(`PIAZZA WHERE ${args}`)[0]).to.match(/^-LIMIT .* 1 MiB/);
  });

  it('name no cluster to an archiver before slaves have registered, since the id may be provisional', () => {
    const view = viewOfWire('c'.repeat(32), ringViewOf(['a', 'b'], PARTITIONS));
    gateway.view = { ...view, configurations: view.configurations.map((one) => ({ ...one, epoch: 0 })) };
    expect(client.say('PIAZZA ARCHIVE VIEW')[0]).to.match(/^-CLUSTERDOWN/);
    gateway.view = view;
    expect(client.say('PIAZZA ARCHIVE VIEW').join()).to.include(view.clusterId);
  });

  it('get a long reply in parts from the slave that promises it', () => {
    client.say('HELLO 3');
    expect(client.say('HGETALL a', 'GET {a}b')).to.deep.equal([]);
    answer(1, '$1\r\nb\r\n');
    answer(0, '+PARTS s1 name-1\r\n');
    const asked = (): string | undefined => {
      const [command] = fed.at(-1) ?? [];
      return command?.kind === 'part' ? `${command.slave} ${command.bytes.toString()}` : undefined;
    };
    expect(asked()).to.match(/^s1 .*PIAZZA\r\n\$4\r\nPART\r\n\$6\r\nname-1\r\n\$1\r\n0\r\n$/s);
    answer(2, '*3\r\n:1\r\n:2\r\n%1\r\n$1\r\nf\r\n$1\r\nx\r\n');
    expect(asked()).to.match(/\$1\r\n1\r\n$/);
    answer(3, '*3\r\n:2\r\n:2\r\n%1\r\n$1\r\ng\r\n$1\r\ny\r\n');
    expect(client.heard()).to.deep.equal(['%2 $1 f $1 x $1 g $1 y', '$1 b']);
  });

  it('begin again if the slave dies before a long reply is whole, unless the client has sent more', () => {
    client.say('SMEMBERS a');
    answer(0, '+PARTS s1 name-1\r\n');
    answer(1, '-CLUSTERDOWN gone\r\n');
    expect(fed.at(-1)).to.have.length(1);
    expect(fed.at(-1)?.[0]).to.include({ kind: 'single', request: 2 });
    answer(2, '+PARTS s2 name-2\r\n');
    expect(client.say('PING')).to.deep.equal([]);
    answer(3, '-CLUSTERDOWN gone\r\n');
    expect(client.heard()).to.deep.equal(['-CLUSTERDOWN gone', '+PONG']);
  });

  it('do not run in another database, if SELECT has come before the first view', () => {
    expect(client.say('SELECT 2', 'SET a 1').join()).to.match(/^-CLUSTERDOWN [^,]*$/);
    expect(fed).to.deep.equal([]);
  });

  it('ask for RESP3 before the first view has arrived', () => {
    client.say('HELLO 3', 'HGETALL a', 'ZSCORE {a}z m');
    const asks = fed.flat().map((sent) => sent.kind === 'single' && sent.bytes.includes('THREE'));
    expect(asks).to.deep.equal([true, true]);
  });

  it('are for the owner if their client blocks, though they only read', () => {
    client.say('XREAD STREAMS s 0', 'XREAD BLOCK 0 STREAMS s $');
    answer(0, '*-1\r\n');
    client.heard();
    answer(1, '*0\r\n');
    const marks = fed.flat().map((command) => command.kind === 'single' && command.isForOwner === true);
    expect(marks).to.deep.equal([false, true, true]);
  });

  it('reach the machine a batch at a time, and are answered in their order', () => {
    expect(client.say('SET a 1', 'PING', 'GET a')).to.deep.equal([]);
    expect(fed.map((batch) => batch.map(({ request }) => request))).to.deep.equal([[0, 1]]);
    answer(1, '$1\r\n1\r\n');
    expect(client.heard()).to.deep.equal([]);
    answer(0, '+OK\r\n');
    expect(client.heard()).to.deep.equal(['+OK', '+PONG', '$1 1']);
  });

  describe('of clients that select a database', () => {
    const sent = (): readonly string[] =>
      fed
        .flat()
        .map((one) => ('bytes' in one ? one.bytes.toString().replace(/[*$]\d+\r\n|\r\n$/g, '') : one.kind));

    beforeEach(() => {
      gateway.view = viewOf(['s1', 's2']);
    });

    it('go to slaves with its number', () => {
      start(1);
      gateway.view = viewOf(['s1']);
      expect(
        client.say('SELECT 1', 'GET a', 'DBSIZE', 'SELECT 0', 'GET a', 'PIAZZA IN 2 GET a', 'GET b'),
      ).to.deep.equal(['+OK']);
      answer(1, '*0\r\n');
      client.heard();
      expect(sent().map((text) => text.replaceAll('\r\n', ' '))).to.deep.equal([
        'PIAZZA IN 1 GET a',
        'PIAZZA DATABASES 0',
        'GET a',
        'PIAZZA IN 2 GET a',
        'GET b',
      ]);
    });

    it('wait until it is known whether a transaction has selected one', () => {
      client.say('WATCH a', 'MULTI', 'SET a 1', 'SELECT 3', 'SET a 3', 'EXEC', 'GET a');
      const ask = (): string | undefined => sent().at(-1)?.replaceAll('\r\n', ' ');
      expect(ask()).to.match(/^PIAZZA TRANSACT /);
      answer(0, '+OK\r\n');
      answer(1, '*2\r\n+OK\r\n+OK\r\n');
      expect(client.heard().at(-1)).to.equal('*3 +OK +OK +OK');
      expect(ask()).to.equal('PIAZZA IN 3 GET a');
      client.say('MULTI', 'SELECT 0', 'GET a', 'EXEC', 'GET b');
      answer(2, '$-1\r\n');
      answer(3, '*-1\r\n');
      expect(client.heard().at(-1)).to.equal('*-1');
      expect(ask(), 'it was not done').to.equal('PIAZZA IN 3 GET b');
    });

    it('go packed in a transaction', () => {
      const members = ' m'.repeat(70_000);
      client.say(`SADD a${members}`, 'MULTI', 'SELECT 3', `SADD a${members}`, 'EXEC');
      expect(sent().map((text) => text.split('\r\n').length)).to.deep.equal([70_002, 5]);
    });

    it('are refused in PIAZZA IN unless they are on keys', () => {
      expect(
        client.say('SELECT 0', 'PIAZZA IN 1', 'PIAZZA IN 0 PIAZZA IN 0 GET a', 'PIAZZA IN 0 QUIT'),
      ).to.deep.equal([
        '+OK',
        "-ERR wrong number of arguments for 'piazza|in' command",
        '-ERR PIAZZA IN takes only commands on keys',
        '-ERR PIAZZA IN takes only commands on keys',
      ]);
    });
  });

  it('that are traced go to the slave as they are, and the gateway adds its own time', () => {
    expect(client.say('PIAZZA TRACE SET a 1')).to.deep.equal([]);
    const [sent] = fed.flat();
    expect(sent).to.deep.include({ kind: 'single', write: true });
    expect(sent?.kind === 'single' && sent.bytes.toString()).to.include('PIAZZA\r\n$5\r\nTRACE\r\n$3\r\nSET');
    const reply = [OK, encodeSpans([{ by: 's1', tookMs: 0, marks: [] }])];
    gateway.answer({ request: 0, raw: undefined, reply });
    expect(client.heard().join()).to.match(/^\*2 \+OK .*"by":"gateway".*"by":"s1"/);
  });

  it('that their client has numbered go to the slave as they are', () => {
    expect(client.say('PIAZZA ONCE')[0]).to.match(/^:\d+$/);
    const numbered = 'PIAZZA ONCE 0123456789abcdef 1 5';
    expect(client.say(`${numbered} INCR a`)).to.deep.equal([]);
    const [sent] = fed.flat();
    expect(sent).to.deep.include({ kind: 'single', write: true });
    expect(sent?.kind === 'single' && sent.bytes.toString())
      .to.include('ONCE')
      .and.to.include('INCR');
    answer(0, ':1\r\n');
    expect(client.heard()).to.deep.equal([':1']);
    const refused = '-NOTONCE only writes to keys in one partition can be made idempotent; nothing was done';
    expect(client.say(`${numbered} PING`)).to.deep.equal([refused]);
    for (const line of ['DEL a b c d', 'MSET a 1 b 2'])
      expect(client.say(`${numbered} ${line}`)[0]).to.match(/^-NOTONCE a write that is split /);
  });

  it('wait behind a change of the users until it is in force, or has failed', () => {
    expect(client.say('ACL DELUSER default', 'ACL SETUSER app on', 'ACL WHOAMI')).to.deep.equal([
      "-ERR The 'default' user cannot be removed",
    ]);
    expect(changes.map(([request]) => request)).to.deep.equal([{ kind: 'set', name: 'app', words: ['on'] }]);
    changes[0]?.[1](undefined);
    expect(client.heard()).to.deep.equal(['+OK', '$7 default']);
    client.say('ACL LOAD');
    changes[1]?.[1]('there is no file');
    expect(client.heard()).to.deep.equal(['-ERR there is no file']);
  });

  it('that change users are uncertain if the change is not confirmed', () => {
    client.say('ACL SETUSER app on');
    changes[0]?.[1]('the coordination server is stopping');
    expect(client.heard()[0]).to.match(/^-UNCERTAIN unconfirmed /);
  });

  it('that delete users are answered with how many there were', () => {
    gateway.dispatcher.accounts.replace(usersFrom(['user a on', 'user b on']));
    client.say('ACL DELUSER a a b c');
    changes[0]?.[1](undefined);
    expect(client.heard()).to.deep.equal([':2']);
  });

  it('whose outcome is unknown name the cause, also if the slave has no word for it, and are reported with the place', () => {
    client.say('SET a 1', 'SET a 2');
    const lane = { partition: 1, epoch: 7 } as Forward['lane'];
    const sentence =
      'the outcome of this write is not known: it was sent twice, and the first answer is not known any more';
    for (const [request, error] of [`UNCERTAIN ${sentence}`, `UNCERTAIN answer-lost ${sentence}`].entries())
      gateway.answer({ request, raw: Buffer.from(`-${error}\r\n`), reply: undefined, lane });
    expect(client.heard()).to.deep.equal(Array(2).fill(`-UNCERTAIN answer-lost ${sentence}`));
    expect(doubts).to.deep.equal(Array(2).fill({ cause: 'answer-lost', partition: 1, epoch: 7 }));
    expect([...gateway.errors]).to.deep.equal([['UNCERTAIN answer-lost', 2]]);
  });

  it('that may come upon any key say for whom they are, unless that user may do everything', () => {
    gateway.dispatcher.accounts.replace(
      usersFrom(['user default on nopass ~* &* +@all', 'user ann on nopass ~a* +@all']),
    );
    const script = 'EVAL return 1 a';
    const lines = [script, `PIAZZA ONCE 0123456789abcdef 1 5 ${script}`, 'MULTI', script, 'EXEC'];
    client.say(...lines, 'AUTH ann any', ...lines);
    const named = fed.flat().map((sent) => sent.kind === 'single' && sent.bytes.includes('AS\r\n$3\r\nann'));
    expect(named).to.deep.equal([false, false, false, true, true, true]);
  });

  it('that call a script without keys go to the only owner if that may refuse it for its flags', () => {
    start(1);
    const script = 'EVAL #!lua\nreturn(1) 0';
    expect(client.say(script)).to.deep.equal([':1']);
    gateway.dispatcher.settings.learnMaxmemory({ bytes: 1, policy: 'noeviction' });
    expect(client.say('EVAL return(2) 0', script)).to.deep.equal([':2']);
    expect(fed.flat()).to.have.length(1);
  });

  it('that call a script only name it, once the gateway has heard the text', () => {
    expect(client.say(`EVALSHA ${'0'.repeat(40)} 1 a`)[0]).to.match(/^-NOSCRIPT/);
    const text = `--${'x'.repeat(40_000)}`;
    const name = client.say(`SCRIPT LOAD ${text}`)[0]?.slice('$40 '.length) ?? '';
    client.say(
      `EVALSHA ${name.toUpperCase()} 1 a`,
      `EVAL ${text} 1 a`,
      `PIAZZA ONCE 0123456789abcdef 1 5 EVALSHA ${name} 1 a`,
    );
    client.say('MULTI', `EVALSHA ${name} 1 a`, `EVALSHA ${'0'.repeat(40)} 1 a`, 'EXEC');
    for (const sent of fed.flat()) {
      expect(sent.kind === 'single' && sent.scripts?.map(({ sha }) => sha)).to.deep.equal([name]);
      expect(sent.kind === 'single' && sent.bytes.toString())
        .to.include('EVALSHA')
        .and.to.include(name);
      expect(sent.kind === 'single' && sent.bytes.length).to.be.below(250);
    }
    expect(fed.flat()).to.have.length(4);
  });

  // Such a client may know a lost reply by its documented text alone, and would otherwise go on asking.
  it('that their client has numbered hear of a lost reply without the cause, and all others with its word', () => {
    const { text } = uncertain('answer-lost');
    client.say('PIAZZA ONCE 0123456789abcdef 1 5 SET a 1', 'SET a 2');
    for (const request of [0, 1]) answer(request, `-${text}\r\n`);
    expect(client.heard()).to.deep.equal([`-${text}`, `-${withCause(text)}`]);
  });

  it('are reported if the outcome of a FLUSHDB is unknown', () => {
    start(1);
    client.say('FLUSHDB');
    answer(0, `-${uncertain('answer-lost').text}\r\n`);
    expect(client.heard()[0]).to.match(/^-UNCERTAIN /);
    expect(doubts[0]).to.include({ cause: 'answer-lost' });
  });

  it('wait behind FLUSHDB until it is done', () => {
    start(1);
    expect(client.say('SET a 1', 'FLUSHDB', 'GET a')).to.deep.equal([]);
    expect(fed.flat(), 'the write and the flush').to.have.length(2);
    answer(0, '+OK\r\n');
    answer(1, ':1\r\n');
    expect(client.heard()).to.deep.equal(['+OK', '+OK']);
    expect(fed.flat(), 'and the read').to.have.length(3);
  });

  for (const command of ['DBSIZE', 'KEYS *', 'SCAN 0', 'RANDOMKEY']) {
    it(`do not overtake ${command}`, () => {
      start(1);
      client.say(command, 'DEL a');
      expect(fed.flat().filter((routed) => 'write' in routed && routed.write)).to.deep.equal([]);
    });

    it(`go on behind ${command}, also if it fails`, () => {
      start(1);
      failure = new Failure('CLUSTERDOWN nobody is there');
      const heard = [...client.say(command, 'PING'), ...client.heard()];
      expect(heard).to.deep.equal(['-CLUSTERDOWN nobody is there', '+PONG']);
    });
  }

  it('go on behind FLUSHALL also if it fails at once', () => {
    start(1);
    failure = new Failure('CLUSTERDOWN nobody is there');
    const refused = '-CLUSTERDOWN nobody is there';
    expect(client.say('FLUSHALL', 'GET a', 'PING')).to.deep.equal([refused, refused, '+PONG']);
  });

  it('wait behind CLIENT TRACKING until the slaves tell which keys change', () => {
    client.say('HELLO 3');
    expect(client.say('CLIENT TRACKING ON', 'PING')).to.deep.equal([]);
    isListening = true;
    agree?.();
    expect(client.heard()).to.deep.equal(['+OK', '+PONG']);
    client.leave();
    expect(isListening, 'nobody is left who wants to hear it').to.equal(false);
  });

  it('that write are told to clients that keep what they read, before they are answered', () => {
    isListening = true;
    client.say('HELLO 3', 'CLIENT TRACKING ON', 'GET a');
    answer(0, '$1\r\n1\r\n');
    client.heard();
    const writer = new DispatcherClient(gateway.dispatcher, { id: 8 });
    writer.say('SET a 2');
    expect(client.heard()).to.deep.equal([]);
    catchingUp = [];
    answer(1, '+OK\r\n');
    gateway.notificationOrder.changed([{ key: key(Buffer.from('a')), events: ['set'] }], HERE);
    expect([client.heard(), writer.heard()]).to.deep.equal([['>2 $10 invalidate *1 $1 a'], []]);
    for (const then of catchingUp) then();
    expect(writer.heard()).to.deep.equal(['+OK']);
  });

  it('are refused while it stops, if a slave would have to answer', () => {
    gateway.stop();
    const replies = client.say('GET a', 'FLUSHALL', 'MULTI', 'SET a 1', 'EXEC', 'PING');
    const stopping = '-CLUSTERDOWN';
    expect(replies.map((line) => line.split(' ')[0])).to.deep.equal([
      stopping,
      stopping,
      '+OK',
      '+QUEUED',
      stopping,
      '+PONG',
    ]);
    expect(fed).to.deep.equal([]);
  });
});
