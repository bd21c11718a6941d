import { expect } from 'chai';

import { fakeSession, depsOf, wireOf } from '../../commands/fake-session.ts';

describe('the small commands about a server', () => {
  it('answer as Valkey does where nothing is monitored or loaded', () => {
    const modules = [
      '$6 ReJSON $3 ver :20809',
      '$2 bf $3 ver :20807',
      '$10 timeseries $3 ver :11206',
      '$9 vectorset $3 ver :1',
    ].map((module) => `*8 $4 name ${module} $4 path $0  $4 args *0`);
    const table: Readonly<Record<string, string>> = {
      'MODULE LIST': `*4 ${modules.join(' ')}`,
      'LATENCY HISTOGRAM get': '*0',
      'CLIENT NO-TOUCH on': '+OK',
      'CLIENT NO-TOUCH maybe': '-ERR syntax error',
      'CLIENT CAPA redirect': '+OK',
      'CLIENT KILL MAXAGE 0': '-ERR maxage should be greater than 0',
      'CONFIG SET set-max-listpack-entries 5 set-max-listpack-value 5': '+OK',
      'SCRIPT SHOW abc': '-NOSCRIPT No matching script.',
      'COMMAND GETKEYSANDFLAGS SET a 1': '*1 *2 $1 a *2 +OW +update',
      'COMMAND GETKEYSANDFLAGS COPY a b': '*2 *2 $1 a *2 +RO +access *2 $1 b *2 +OW +update',
      'COMMANDLOG LEN large-reply': ':0',
    };
    for (const [line, reply] of Object.entries(table)) expect(wireOf(line), line).to.equal(reply);
  });

  it('show the flag for new keys beside A, which does not include it', () => {
    const session = fakeSession();
    const deps = depsOf(session);
    wireOf('CONFIG SET notify-keyspace-events KEAn', session, deps);
    expect(wireOf('CONFIG GET notify-keyspace-events', session, deps)).to.match(/ AnKE$/);
  });

  it('show the slow log as a log of commands', () => {
    const session = fakeSession();
    const deps = depsOf(session);
    deps.slowLog.note({ args: [Buffer.from('PING')], tookMs: 200, client: session, nowMs: 0 }, 1);
    const say = (line: string): string => wireOf(line, session, deps);
    expect(say('COMMANDLOG GET 1 slow')).to.equal(say('SLOWLOG GET')).and.to.include('PING');
    const lines = ['COMMANDLOG LEN slow', 'COMMANDLOG RESET SLOW', 'SLOWLOG LEN'];
    expect(lines.map(say)).to.deep.equal([':1', '+OK', ':0']);
  });

  it('close the connections that are old enough', () => {
    const [own, other] = [fakeSession(1), fakeSession(2)];
    const say = (line: string): string => wireOf(line, own, depsOf(own, other));
    expect(['CLIENT KILL MAXAGE 4', 'CLIENT KILL MAXAGE 3'].map(say)).to.deep.equal([':0', ':1']);
  });
});
