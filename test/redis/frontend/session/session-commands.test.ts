/** The commands about a connection: what they answer, and what they leave behind in the session. */
import { expect } from 'chai';

import { PROTOCOL } from '../../../../src/common/wire/protocol.ts';
import { commands } from '../../../../src/redis/commands/registry.ts';
import { sessionCommandOf } from '../../../../src/redis/frontend/session/session-commands.ts';
import { CommandStats } from '../../../../src/redis/frontend/info/command-stats.ts';
import { Failure } from '../../../../src/common/reply.ts';
import { fakeSession, depsOf, wireOf } from '../../commands/fake-session.ts';

describe('PING, ECHO, SELECT, AUTH, ASKING', () => {
  it('answer as Redis does', () => {
    const table: Readonly<Record<string, string>> = {
      PING: '+PONG',
      'PING hi': '$2 hi',
      'PING a b': "-ERR wrong number of arguments for 'ping' command",
      'ECHO hi': '$2 hi',
      'SELECT 0': '+OK',
      'SELECT 15': '+OK',
      'SELECT 16': '-ERR DB index is out of range',
      'SELECT -1': '-ERR DB index is out of range',
      'SELECT x': '-ERR value is not an integer or out of range',
      'AUTH default x': '+OK',
      'AUTH bob x': '-WRONGPASS invalid username-password pair or user is disabled.',
      'AUTH a b c': '-ERR syntax error',
      ASKING: '+OK',
    };
    for (const [line, reply] of Object.entries(table)) expect(wireOf(line), line).to.equal(reply);
    expect(wireOf('AUTH x')).to.match(/^-ERR AUTH <password> called without any password configured/);
  });
});

describe('HELLO', () => {
  it('greets in the dialect it was asked for, and stays in it', () => {
    const session = fakeSession();
    const facts = '$6 server $5 redis $7 version $5 7.4.0';
    const modules = [
      '$6 ReJSON $3 ver :20809',
      '$2 bf $3 ver :20807',
      '$10 timeseries $3 ver :11206',
      '$9 vectorset $3 ver :1',
    ].map((module) => `%4 $4 name ${module} $4 path $0  $4 args *0`);
    expect(wireOf('HELLO 3', session)).to.equal(
      `%9 ${facts} $5 proto :3 $2 id :7 $4 mode $7 cluster $4 role $6 master $7 modules *4 ${modules.join(' ')} $14 piazza_version $5 0.1.0 $15 piazza_protocol :${PROTOCOL}`,
    );
    expect(wireOf('HELLO', session)).to.match(/^%9 .* proto :3 /);
    expect(wireOf('HELLO 2', session)).to.match(/^\*18 .* proto :2 /);
  });

  it('takes a name and the one user there is', () => {
    const session = fakeSession();
    expect(wireOf('HELLO 3 SETNAME a AUTH default x setname b', session)).to.match(/^%9/);
    expect([session.name, session.protocol]).to.deep.equal(['b', 3]);
  });

  it('changes nothing when anything is wrong with it', () => {
    const table: Readonly<Record<string, string>> = {
      'HELLO 4': '-NOPROTO unsupported protocol version',
      'HELLO x': '-ERR Protocol version is not an integer or out of range',
      'HELLO 3 FOO': "-ERR Syntax error in HELLO option 'FOO'",
      'HELLO 3 SETNAME': "-ERR Syntax error in HELLO option 'SETNAME'",
      'HELLO 3 SETNAME a AUTH bob x': '-WRONGPASS invalid username-password pair or user is disabled.',
      'HELLO 3 SETNAME é': '-ERR Client names cannot contain spaces, newlines or special characters.',
    };
    for (const [line, reply] of Object.entries(table)) {
      const session = fakeSession();
      expect(wireOf(line, session), line).to.equal(reply);
      expect([session.name, session.protocol], line).to.deep.equal(['', 2]);
    }
  });
});

describe('QUIT, RESET, READONLY, READWRITE', () => {
  it('change the session', () => {
    const session = fakeSession();
    expect(wireOf('READONLY', session)).to.equal('+OK');
    expect(session.readOnly).to.equal(true);
    expect(wireOf('READWRITE', session)).to.equal('+OK');
    expect(session.readOnly).to.equal(false);
    for (const line of ['HELLO 3 SETNAME me', 'READONLY']) wireOf(line, session);
    expect(wireOf('RESET', session)).to.equal('+RESET');
    expect([session.protocol, session.name, session.readOnly]).to.deep.equal([2, '', false]);
    const reader = { ...fakeSession(), isForReads: true, readOnly: true };
    wireOf('READWRITE', reader);
    expect(reader.readOnly).to.equal(false);
    wireOf('RESET', reader);
    expect(reader.readOnly, 'as at first').to.equal(true);
    expect(wireOf('QUIT', session)).to.equal('+OK');
    expect(session.isClosing).to.equal(true);
  });
});

describe('INFO and CONFIG', () => {
  it('tell what they are given', () => {
    expect(wireOf('INFO')).to.equal('$32 # Server redis_version:7.0.15');
    expect(wireOf('INFO nonesuch')).to.equal('$0');
    expect(wireOf('CONFIG GET save')).to.equal('*2 $4 save $0');
    expect(wireOf('CONFIG GET SAV? appendo*')).to.equal('*4 $10 appendonly $3 yes $4 save $0');
    expect(wireOf('CONFIG GET maxmemory')).to.equal('*2 $9 maxmemory $1 0');
    expect(wireOf('CONFIG GET nonesuch')).to.equal('*0');
    expect(wireOf('CONFIG HELP')).to.match(/^\*11 \+CONFIG <subcommand>/);
  });

  it('show to every client what one has set', () => {
    const deps = depsOf();
    expect(wireOf('CONFIG SET hz 20', fakeSession(1), deps)).to.equal('+OK');
    expect(wireOf('CONFIG GET hz', fakeSession(2), deps)).to.equal('*2 $2 hz $2 20');
    expect(wireOf('CONFIG REWRITE')).to.match(/^-ERR The server is running without a config file/);
  });

  it('count again from 0 after CONFIG RESETSTAT', () => {
    const deps = depsOf();
    const { stats } = deps;
    stats.note([Buffer.from('GET'), Buffer.from('a')], 1, Buffer.from('x'), undefined);
    stats.note([Buffer.from('NONESUCH')], 1, new Failure('ERR unknown'), undefined);
    expect(stats.info()).not.to.deep.equal(new CommandStats().info());
    expect(wireOf('CONFIG RESETSTAT', fakeSession(), deps)).to.equal('+OK');
    expect(stats.info()).to.deep.equal(new CommandStats().info());
    expect(stats.commandFields).to.deep.equal([]);
  });

  it('build the figures of each command only for an INFO that prints them', () => {
    const stats = new CommandStats();
    const deps = { ...depsOf(), stats, info: () => stats.info() };
    stats.note([Buffer.from('GET'), Buffer.from('a')], 1, Buffer.from('x'), undefined);
    expect(wireOf('INFO all', fakeSession(), deps)).to.include('cmdstat_get:calls=1');
    for (const name of ['commandFields', 'histograms'])
      Object.defineProperty(stats, name, { get: () => expect.fail(`${name} are built`) });
    expect(wireOf('INFO', fakeSession(), deps)).to.include('# Errorstats');
  });

  it('and TIME, ROLE and LATENCY what they know', () => {
    expect(wireOf('ROLE')).to.equal('*3 $6 master :0 *0');
    expect(wireOf('TIME')).to.equal('*2 $1 4 $6 500000');
    expect(wireOf('LATENCY LATEST')).to.equal('*0');
    expect(wireOf('LATENCY RESET')).to.equal(':0');
  });
});

describe('sessionCommandOf', () => {
  it('covers every command of a connection and of the server', () => {
    const without = commands.filter((spec) => sessionCommandOf(spec) === undefined);
    // SAVE, SHUTDOWN and SYNC have no ordinary reply, so the dispatcher sees to them.
    const expected = commands.filter(
      ({ kind, name }) =>
        ['read', 'write', 'cluster', 'ring', 'transaction', 'pubsub'].includes(kind) ||
        ['save', 'shutdown', 'sync'].includes(name),
    );
    expect(without).to.deep.equal(expected);
  });
});
