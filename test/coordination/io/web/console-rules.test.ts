import { expect } from 'chai';

import { refusalOf } from '../../../../src/coordination/io/web/console-rules.ts';
import { commands } from '../../../../src/redis/commands/registry.ts';

const refusal = (line: string, mayWrite = true): string | undefined =>
  refusalOf(
    line.split(' ').map((word) => Buffer.from(word)),
    mayWrite,
  );

describe('the commands of the dashboard', () => {
  it('do not block, subscribe or change their connection', () => {
    expect(refusal('BZPOPMIN a 0')).to.match(/^ERR BZPOPMIN would block/);
    expect(refusal('piazza in 1 blpop a 0')).to.match(/would block/);
    expect(refusal('pSubscribe *')).to.match(/^ERR PSUBSCRIBE is for connections that stay open/);
    expect(refusal('client reply off')).to.match(/^ERR CLIENT REPLY changes the connection/);
    for (const line of ['monitor', 'hello 3', 'auth a b', 'multi', 'select 1', 'reset', 'quit'])
      expect(refusal(line), line).to.match(/^ERR /);
    for (const line of ['client list', 'lpop a', 'publish a b', 'nosuch'])
      expect(refusal(line), line).to.equal(undefined);
  });

  it('read streams unless they would wait', () => {
    expect(refusal('xread count 1 BLOCK 0 streams a $')).to.match(/would block/);
    expect(refusal('xreadgroup group streams c block 0 streams a >')).to.match(/would block/);
    expect(refusal('xread streams block 0')).to.equal(undefined);
    expect(refusal('xreadgroup group block block streams a >')).to.equal(undefined);
  });

  it('only read if the operator wants that', () => {
    for (const line of ['hscan a 0', 'scan 0', 'memory usage a', 'slowlog get', 'info', 'piazza status'])
      expect(refusal(line, false), line).to.equal(undefined);
    const writes = commands.filter(({ flags }) => flags.includes('write')).map(({ name }) => name);
    const others = [
      'eval a 0',
      'slowlog reset',
      'config set a b',
      'piazza drain a',
      'piazza trace set a b',
      'nosuch',
    ];
    for (const line of [...writes, ...others]) expect(refusal(line, false), line).to.be.a('string');
  });
});
