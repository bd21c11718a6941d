/** What a connection gathers between MULTI and EXEC, and on its way to the owner. */
import { expect } from 'chai';

import { checkCommand } from '../../../../src/redis/commands/check.ts';
import { limitMemoryTo, scaledToMemory } from '../../../../src/common/memory/limits.ts';
import { executeOf, transactArgs } from '../../../../src/redis/frontend/transactions/transact-args.ts';
import {
  replyOfAll,
  type Queued,
  type Step,
  Transaction,
  TRANSACTION_LIMITS,
} from '../../../../src/redis/frontend/transactions/transaction.ts';
import { uncertain } from '../../../../src/common/fault.ts';
import { invariant } from '../../../../src/common/invariant.ts';
import { Failure, NO_LIST, OK, type Reply, Simple } from '../../../../src/common/reply.ts';
import { slotOf } from '../../../../src/common/slot.ts';

/** Says these lines on one connection; answers with the last step. */
function said(transaction: Transaction, ...lines: readonly string[]): Step | undefined {
  let step: Step | undefined;
  for (const [number, line] of lines.entries()) {
    const args = line.split(' ').map((arg) => Buffer.from(arg));
    const checked = checkCommand(args);
    if (checked instanceof Failure) transaction.spoil();
    else step = transaction.take({ spec: checked.spec, args }, number);
  }
  return step;
}

function textOf(step: Step | undefined): string {
  if (step?.kind !== 'reply') return step?.kind ?? 'its usual way';
  const { reply } = step;
  return reply instanceof Failure || reply instanceof Simple ? reply.text : JSON.stringify(reply);
}

const answers = (...lines: readonly string[]): string => textOf(said(new Transaction(), ...lines));

describe('MULTI', () => {
  it('gathers commands until EXEC, with what was watched before', () => {
    const step = said(new Transaction(), 'WATCH {t}a', 'MULTI', 'SET {t}a 1', 'GET {t}b', 'EXEC');
    invariant(step?.kind === 'execute', 'it is to be done');
    expect(step).to.include({ slot: slotOf('t') });
    expect(step.watches).to.deep.equal([0]);
    expect(step.commands.map(({ spec }) => spec.name)).to.deep.equal(['set', 'get']);
  });

  it('takes a long pipeline, and refuses one that is too long as a whole', () => {
    const transaction = new Transaction();
    said(transaction, 'MULTI', 'GET a');
    const [{ spec, args }] = transaction.queued as [Queued];
    for (let count = 1; count < TRANSACTION_LIMITS.commands; count += 1) transaction.take({ spec, args }, 0);
    expect(transaction.queued).to.have.length(1_048_576);
    for (const line of ['GET a', 'GET a', 'UNWATCH'])
      expect(textOf(said(transaction, line))).to.match(/^LIMIT a transaction has at most 1048576 commands/);
    expect(transaction.weight, 'nothing is kept of it').to.equal(0);
    expect(textOf(said(transaction, 'EXEC'))).to.match(/^EXECABORT/);
    expect(textOf(said(transaction, 'MULTI', 'GET a'))).to.equal('QUEUED');
  });

  afterEach(() => limitMemoryTo(Infinity));

  it('is bounded by its bytes, which are fewer on a small machine', () => {
    limitMemoryTo(256 << 20);
    const transaction = new Transaction();
    const value = 'x'.repeat(scaledToMemory(TRANSACTION_LIMITS.bytes) - 30);
    expect(textOf(said(transaction, 'MULTI', `SET a ${value}`))).to.equal('QUEUED');
    expect(textOf(said(transaction, 'GET a'))).to.match(/^LIMIT a transaction has at most/);
  });

  it('leaves everything else alone', () => {
    expect(answers('GET a')).to.equal('its usual way');
    expect(answers('MULTI', 'GET a')).to.equal('QUEUED');
    expect(answers('MULTI', 'DISCARD', 'GET a')).to.equal('its usual way');
    expect(answers('MULTI', 'RESET', 'GET a')).to.equal('its usual way');
  });

  it('is refused out of its order', () => {
    expect(answers('EXEC')).to.equal('ERR EXEC without MULTI');
    expect(answers('DISCARD')).to.equal('ERR DISCARD without MULTI');
    expect(answers('MULTI', 'MULTI')).to.equal("ERR Command 'multi' not allowed inside a transaction");
    expect(answers('MULTI', 'WATCH a')).to.equal("ERR Command 'watch' not allowed inside a transaction");
    expect(answers('MULTI', 'MULTI', 'EXEC')).to.match(/^EXECABORT/);
  });

  it('comes to nothing behind a command that could not be taken', () => {
    const aborted = 'EXECABORT Transaction discarded because of previous errors.';
    expect(answers('MULTI', 'SET a', 'EXEC')).to.equal(aborted);
    expect(answers('MULTI', 'DBSIZE', 'EXEC')).to.equal(aborted);
    expect(answers('MULTI', 'SET a 1', 'SET b 1')).to.match(/^CROSSSLOT /);
    expect(answers('MULTI', 'SET a 1', 'SET b 1', 'EXEC')).to.equal(aborted);
    expect(answers('WATCH a', 'MULTI', 'SET b 1', 'EXEC')).to.equal(aborted);
  });
});

describe('a transaction over several slots', () => {
  const lines = ['WATCH a', 'MULTI', 'SET b 1', 'RENAME b c', 'EXEC'];

  it('is one if they are in one partition, and none otherwise', () => {
    expect(said(new Transaction(() => ({ partitions: 1 })), ...lines)).to.include({
      kind: 'execute',
      slot: slotOf('a'),
    });
    expect(textOf(said(new Transaction(() => ({ partitions: 256 })), ...lines))).to.match(/^EXECABORT /);
  });
});

describe('WATCH', () => {
  it('takes any number of keys that people bring', () => {
    const transaction = new Transaction();
    const many = Array.from({ length: 20_000 }, (_, index) => `WATCH {t}${index}`);
    expect(said(transaction, ...many)?.kind).to.equal('watch');
    expect(transaction.watching.size).to.equal(20_000);
    const step = said(transaction, 'MULTI', 'SET {t}a 1', 'EXEC');
    expect(step?.kind === 'execute' && step.watches.length).to.equal(20_000);
  });

  it('forgets no key, and refuses those beyond 256 MiB', () => {
    const transaction = new Transaction();
    const watch = (index: number): string => `WATCH {t}${index}${'k'.repeat(65_500)}`;
    for (let index = 0; index < 4_089; index += 1) said(transaction, watch(index));
    expect(textOf(said(transaction, watch(-1)))).to.match(/^LIMIT a connection can watch/);
    expect(textOf(said(transaction, watch(0))), 'it is watched already').to.equal('OK');
    expect(transaction.watching.size).to.equal(4_089);
    expect(said(transaction, 'UNWATCH', watch(-1))?.kind).to.equal('watch');
  });

  it('counts from the first time on that a key is named', () => {
    const transaction = new Transaction();
    expect(textOf(said(transaction, 'GET x', 'WATCH {t}a', 'WATCH {t}b', 'WATCH {t}b {t}a'))).to.equal('OK');
    expect(said(transaction, 'MULTI', 'EXEC')).to.deep.include({ watches: [1, 2] });
  });

  it('that was refused counts until all its keys are watched again', () => {
    const watchesAfter = (...lines: readonly string[]): unknown => {
      const transaction = new Transaction();
      said(transaction, 'WATCH {t}a {t}b');
      transaction.onWatched(0, new Failure('TRYAGAIN'));
      const step = said(transaction, 'GET x', ...lines, 'MULTI', 'EXEC');
      return step?.kind === 'execute' && step.watches;
    };
    expect(watchesAfter()).to.deep.equal([0]);
    expect(watchesAfter('WATCH {t}a')).to.have.members([0, 1]);
    expect(watchesAfter('WATCH {t}a {t}b')).to.deep.equal([1]);
  });

  it('that was refused is not replaced if a repetition was answered OK meanwhile', () => {
    const transaction = new Transaction();
    said(transaction, 'WATCH a', 'WATCH a');
    transaction.onWatched(0, new Failure('TRYAGAIN'));
    expect(said(transaction, 'GET x', 'WATCH a', 'MULTI', 'EXEC')).to.deep.include({ watches: [0] });
  });

  it('that a failover has interrupted is answered OK, and its EXEC does nothing', () => {
    const transaction = new Transaction();
    said(transaction, 'WATCH a');
    expect(transaction.onWatched(0, uncertain('connection-lost'))).to.equal(OK);
    expect(said(transaction, 'MULTI', 'SET a 1', 'EXEC')).to.deep.equal({ kind: 'reply', reply: NO_LIST });
  });

  it('matters also where nothing else is done', () => {
    expect(said(new Transaction(), 'WATCH a', 'MULTI', 'EXEC')).to.deep.include({
      kind: 'execute',
      commands: [],
    });
    expect(said(new Transaction(), 'WATCH a', 'MULTI', 'PING', 'EXEC')?.kind).to.equal('execute');
  });
});

describe('a transaction with commands that have no keys', () => {
  it('leaves them to the server that gathered it', () => {
    const step = said(new Transaction(), 'MULTI', 'PING', 'SET a 1', 'PUBLISH news x', 'UNWATCH', 'EXEC');
    invariant(step?.kind === 'execute' && step.all !== undefined, 'some of it is for the owner');
    expect(step.commands.map(({ spec }) => spec.name)).to.deep.equal(['set']);
    const answers = (theirs: Reply): Reply =>
      replyOfAll(step.all ?? [], theirs, ({ spec }) => Buffer.from(spec.name));
    expect(answers([OK])).to.deep.equal([Buffer.from('ping'), OK, Buffer.from('publish'), OK]);
    expect(answers(undefined), 'a watched key has changed').to.equal(undefined);
  });

  it('needs no owner where it has nothing else', () => {
    const step = said(new Transaction(), 'MULTI', 'PING', 'SELECT 0', 'CONFIG GET save', 'TIME', 'EXEC');
    expect(step?.kind === 'alone' && step.all.map(({ spec }) => spec.name)).to.deep.equal([
      'ping',
      'select',
      'config',
      'time',
    ]);
  });

  it('takes none that looks at all keys, or silences the connection', () => {
    const apart = ['KEYS *', 'FLUSHALL', 'CLIENT REPLY OFF'];
    for (const line of ['SUBSCRIBE a', 'MONITOR', 'CLIENT TRACKING ON', 'HELLO 3'])
      expect(answers('MULTI', line), line).to.equal('QUEUED');
    for (const line of apart) {
      expect(answers('MULTI', line), line).to.match(
        /^ERR .*' (cannot be part of|not allowed inside) a transaction$/,
      );
      expect(answers('MULTI', line, 'EXEC'), line).to.match(/^EXECABORT/);
    }
  });
});

describe('a transaction as arguments', () => {
  const plain = (step: Step | undefined): unknown =>
    step?.kind === 'execute' && [
      step.slot,
      step.watches,
      step.commands.map(({ args, database }) => [database, args]),
    ];

  function executing(...lines: readonly string[]): Step & { readonly kind: 'execute' } {
    const step = said(new Transaction(), 'WATCH a', 'WATCH a', 'MULTI', ...lines, 'EXEC');
    invariant(step?.kind === 'execute', 'it is to be done');
    return step;
  }

  const argsFor = (step: Step & { readonly kind: 'execute' }): readonly Buffer[] =>
    transactArgs(step)
      .slice(2)
      .map((arg) => Buffer.from(arg));

  it('arrives as it was sent', () => {
    const step = executing('SET a 1 EX 5', 'PING', 'SET a ', `SET a ${'x'.repeat(5_000)}`, 'GET a');
    const [{ spec, args }] = step.commands as [Queued];
    const told = { ...step, commands: [...step.commands, { spec, args, database: 255 }, ...step.commands] };
    expect(plain(executeOf(argsFor(told)))).to.deep.equal(plain(told));
  });

  it('has few arguments however many commands it has, and none above the largest value', () => {
    const large = `SET a ${'x'.repeat(16 << 20)}`;
    const args = argsFor(executing(...Array<string>(20_000).fill('GET a'), large));
    expect(args.length).to.be.below(20);
    expect(Math.max(...args.map(({ length }) => length))).to.equal(16 << 20);
    expect(executeOf(args)?.commands[20_000]?.args[2]).to.have.length(16 << 20);
  });

  it('is nothing when its packed commands are cut off', () => {
    const args = argsFor(executing('SET a 1'));
    const packed = args.at(-1) ?? Buffer.of();
    for (let end = 1; end < packed.length; end += 1)
      expect(executeOf([...args.slice(0, -1), packed.subarray(0, end)]), `at ${end}`).to.equal(undefined);
  });

  it('is nothing when it is incomplete, or says what is no command', () => {
    const argsOf = (text: string): readonly Buffer[] => text.split(' ').map((arg) => Buffer.from(arg));
    for (const text of ['', '1', '16384 0', '1 0 x', 'x 0', '1 9 1', '1 2 1'])
      expect(executeOf(argsOf(text)), text).to.equal(undefined);
    const step = executing('GET a');
    const saying = (text: string) =>
      argsFor({ ...step, commands: [{ ...step.commands[0], args: argsOf(text) }] });
    for (const text of ['SET a', 'FOO a']) expect(executeOf(saying(text)), text).to.equal(undefined);
    expect(executeOf(saying('GET a'))?.commands).to.have.length(1);
  });
});
