import { expect } from 'chai';

import { refusalOf } from '../../../../src/coordination/io/web/console-rules.ts';
import { commands } from '../../../../src/redis/commands/registry.ts';
import { argsOf } from '../../../redis/datatypes/model.ts';

const refusal = (line: string, mayWrite = true): string | undefined =>
  refusalOf([argsOf(line)], { mayWrite });

const ofPipeline = (...lines: readonly string[]): string | undefined =>
  refusalOf(lines.map(argsOf), { mayWrite: true, pipelineMs: 10_000 });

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
    for (const line of [
      'acl log',
      'acl log 5',
      'client info',
      'function list',
      'pubsub channels',
      'hotkeys get',
    ])
      expect(refusal(line, false), line).to.equal(undefined);
    const writes = commands.filter(({ flags }) => flags.includes('write')).map(({ name }) => name);
    const others = [
      'eval a 0',
      'slowlog reset',
      'hotkeys stop',
      'acl log RESET',
      'config set a b',
      'piazza drain a',
      'piazza trace set a b',
      'nosuch',
    ];
    for (const line of [...writes, ...others]) expect(refusal(line, false), line).to.be.a('string');
  });
});

describe('the commands of a pipeline', () => {
  it('block for less than the request may take', () => {
    for (const line of [
      'BLPOP k 0.1',
      'piazza in 1 blpop k 9.9',
      'xread block 5 streams a $',
      'blpop k x',
      'blpop',
    ])
      expect(ofPipeline(line), line).to.equal(undefined);
    for (const line of ['BLPOP k 0', 'piazza in 1 blpop k 10', 'xread block 0 streams a $'])
      expect(ofPipeline(line), line).to.match(/would block: use a timeout below 10000 ms/);
  });

  it('prepare the connection for each other', () => {
    expect(ofPipeline('hello 3', 'select 1', 'watch a', 'multi', 'blpop a 0', 'exec')).to.equal(undefined);
    expect(ofPipeline('multi', 'exec', 'blpop a 0')).to.match(/would block/);
  });

  it('do not log in, and have one reply each', () => {
    for (const line of [
      'auth a',
      'hello 3 AUTH a b',
      'reset',
      'monitor',
      'subscribe a b',
      'client reply off',
    ])
      expect(ofPipeline('ping', line), line).to.match(/^ERR /);
  });
});
