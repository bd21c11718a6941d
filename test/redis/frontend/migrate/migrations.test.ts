/** MIGRATE when its connection to the target fails, or something happens between its steps. Real targets take part in `system/moves/migrate.test.ts`. */
import { expect } from 'chai';

import { Failure, OK, type Reply } from '../../../../src/common/reply.ts';
import { prng } from '../../../../src/common/util/prng.ts';
import type { BlockingClient } from '../../../../src/redis/frontend/blocking/blocking-command.ts';
import { commandOf, type CommandSpec } from '../../../../src/redis/commands/registry.ts';
import { DumpedKeys } from '../../../../src/redis/keyspace/dumped-keys.ts';
import { migration, type Args } from '../../../../src/redis/frontend/migrate/migration.ts';
import { Migrations } from '../../../../src/redis/frontend/migrate/migrations.ts';
import { type MigrateOptions, migrateOptionsOf } from '../../../../src/redis/commands/migrate/options.ts';
import { argsOf, expectTalk, Model, textOf } from '../../datatypes/model.ts';
import { HandClock } from '../../../support/fakes/hand-clock.ts';

const UNKNOWN = new Failure('ERR unknown command');
const BROKEN = new Failure('IOERR broken');

type Owner = Model & { dumped: DumpedKeys };

function newOwner(): Owner {
  const owner: Owner = Object.assign(new Model(), {
    dumped: new DumpedKeys(prng(1), 1),
    dumpedKeys: (): DumpedKeys => owner.dumped,
  });
  return owner;
}

/** `answers`: whether the target answers this command. Once it has not, that connection is broken. */
function scene(answers: (line: string) => boolean) {
  const model = expectTalk('MSET a 1 b 2 → OK', newOwner());
  const sent: string[][] = [];
  const turns: (() => void)[] = [];
  const clock = new HandClock();
  const server = { pausedUntil: 0 };
  const migrations = new Migrations<{ connection: BlockingClient; isServer: boolean }>(
    { ask: (_, __, { args }, ticket) => turns.push(() => ticket.answer(model.answer(args))) },
    {
      clock,
      isPaused: () => clock.now() < server.pausedUntil,
      denialOf: () => new Failure('NOPERM no key'),
      clusterId: () => 'ours',
      dial() {
        const lines: string[] = [];
        let failure: Failure | undefined;
        sent.push(lines);
        return {
          close: () => undefined,
          ask(commands, _, hear) {
            const replies: Reply[] = [];
            for (const line of commands.map((args) => args.slice(0, 2).join(' '))) {
              if (failure === undefined && answers(line) && lines.push(line) > 0)
                replies.push(line === 'HELLO' ? UNKNOWN : OK);
              else failure = BROKEN;
            }
            turns.push(() => hear({ replies, failure }));
          },
        };
      },
    },
  );
  let reply: Reply;
  const ticket = { answer: (given: Reply) => (reply = given) };
  const connection = {
    database: 0,
    defer: () => ticket,
    suspend: Boolean,
    resume: Boolean,
  } as unknown as BlockingClient;
  const migrate = (argv: string): string => {
    const args = argsOf(`MIGRATE host 1 ${argv}`).map((arg) => (`${arg}` === '-' ? Buffer.of() : arg));
    migrations.takes({ connection, isServer: false }, commandOf(args[0]) as CommandSpec, args);
    return replyAfter(0);
  };
  const replyAfter = (ms: number): string => {
    clock.advance(ms);
    while (turns.length > 0) turns.shift()?.();
    return textOf(reply);
  };
  return { model, sent, migrate, replyAfter, connection, server };
}

describe('a migration', () => {
  for (const why of ['user-changed', 'user-revoked'] as const)
    it(`neither sends nor deletes a value that is written after ${why}`, () => {
      const { model, sent, migrate, connection } = scene((line) => {
        if (line !== 'RESTORE a') return true;
        connection.suspended.interrupt(why);
        model.answer(argsOf('SET a secret'));
        return true;
      });
      expect(migrate('a 5 0')).to.match(/^IOERR keys have reached the target.*NOPERM/);
      expect(sent).to.deep.equal([['SELECT 5', 'RESTORE a']]);
      expectTalk('GET a → "secret"', model);
    });

  it('sends nothing if its user is deleted during the handshake', () => {
    const { sent, migrate, connection } = scene(() => {
      connection.suspended.interrupt('user-deleted');
      return true;
    });
    expect(migrate('a 5 0')).to.match(/^NOPERM/);
    expect(sent).to.deep.equal([['SELECT 5']]);
  });

  it('deletes its keys only when CLIENT PAUSE has ended', () => {
    const { model, migrate, replyAfter, server } = scene(() => {
      server.pausedUntil = 5_000;
      return true;
    });
    migrate('a 5 0');
    replyAfter(4_900);
    expectTalk('EXISTS a → 1', model);
    expect(replyAfter(200)).to.equal('OK');
    expectTalk('EXISTS a → 0', model);
  });

  it('replaces nothing at a target that may be its source', () => {
    const { model, sent, migrate } = scene(() => true);
    expect(migrate('a 0 0 REPLACE')).to.contain('refuses HELLO');
    expect(sent).to.deep.equal([['SELECT 0', 'HELLO']]);
    expectTalk('EXISTS a → 1', model);
  });
});

describe('a migration whose connection breaks', () => {
  it('deletes what the target has confirmed, and nothing else', () => {
    const { model, migrate } = scene((line) => line !== 'RESTORE b');
    expect(migrate('- 5 0 KEYS a b')).to.equal(BROKEN.text);
    expectTalk('EXISTS a → 0\nEXISTS b → 1', model);
  });

  it('sends no changed key over a new connection, which has not selected the database', () => {
    const { model, sent, migrate } = scene(
      (line) => line !== 'RESTORE b' || model.answer(argsOf('INCR a')) === 0,
    );
    expect(migrate('- 5 0 KEYS a b')).to.equal(BROKEN.text);
    expect(sent).to.deep.equal([['SELECT 5', 'RESTORE a']]);
    expectTalk('GET a → "2"', model);
  });

  it('begins on a new one if that of the last migration was closed meanwhile', () => {
    let selects = 0;
    const { sent, migrate } = scene((line) => line !== 'SELECT 5' || (selects += 1) !== 2);
    expect([migrate('a 5 0'), migrate('b 5 0')]).to.deep.equal(['OK', 'OK']);
    expect(sent).to.deep.equal([
      ['SELECT 5', 'RESTORE a'],
      ['SELECT 5', 'RESTORE b'],
    ]);
  });
});

/** A MIGRATE from database 0 that pauses behind each step: the dump, the opening, the RESTOREs, the deletion, and so on. */
function* stepsOf(args: string, from: Owner, to: Owner): Generator<void, string> {
  const options = migrateOptionsOf(argsOf(`MIGRATE host 1 ${args}`)) as MigrateOptions;
  const atTarget = (command: Args): Reply =>
    command[0] === 'RESTORE'
      ? to.answer(
          command.map((arg) => Buffer.from(arg)),
          options.database,
        )
      : OK;
  const steps = migration(options, { database: 0, clusterId: 'ours' });
  let next = steps.next();
  while (next.done !== true) {
    const question = next.value;
    const replies = question.to === 'owner' ? [from.answer(question.args)] : question.commands.map(atTarget);
    yield;
    next = steps.next({ replies });
  }
  return textOf(next.value);
}

/** Returns the reply. `meanwhile` happens when the target has the keys. */
function finished(steps: Generator<void, string>, meanwhile?: () => void): string {
  for (let count = 1; ; count += 1) {
    const next = steps.next();
    if (next.done === true) return next.value;
    if (count === 3) meanwhile?.();
  }
}

const IN_BOTH = /^IOERR keys have reached the target, and may still be here/;

describe('a migration whose target has workers', () => {
  function moved(atSource: (from: Owner) => void): { reply: string; from: Owner } {
    const [from, to] = [newOwner(), newOwner()];
    expectTalk('RPUSH jobs a b → 2\nSET other 1 → OK', from);
    const reply = finished(stepsOf("'' 0 0 KEYS jobs other", from, to), () => {
      expectTalk('LPOP jobs → "a"\nRPUSH jobs c → 2', to);
      atSource(from);
    });
    expectTalk('LRANGE jobs 0 -1 → ["b" "c"]', to);
    return { reply, from };
  }

  const restoring = (names: readonly string[]) => (from: Owner) => {
    const payload = from.answer(argsOf('DUMP jobs')) as Buffer;
    for (const name of names)
      expect(from.answer([...argsOf(`RESTORE ${name} 0`), payload, ...argsOf('REPLACE')])).to.equal(OK);
  };

  for (const line of ['LLEN jobs → 2', 'RPUSH jobs d → 3'])
    it(`keeps their writes if the source fails over, and then has ${line}`, () => {
      const { reply, from } = moved((owner) => {
        owner.dumped = new DumpedKeys(prng(2), 1);
        expectTalk(line, owner);
      });
      expect(reply).to.match(IN_BOTH);
      expectTalk('EXISTS jobs other → 2', from);
    });

  it('keeps their writes if the key is restored at the source, and moves the other keys', () => {
    const { reply, from } = moved(restoring(['jobs']));
    expect(reply).to.match(IN_BOTH);
    expectTalk('EXISTS jobs → 1\nEXISTS other → 0', from);
  });

  it('is not disturbed by the RESTOREs of other keys', () => {
    const { reply, from } = moved(restoring(Array.from({ length: 2_000 }, (_, at) => `k${at}`)));
    expect(reply).to.equal('OK');
    expectTalk('EXISTS jobs other → 0', from);
  });
});

describe('the keys of a migration', () => {
  const filled = (names: readonly string[]): Owner => {
    const owner = newOwner();
    owner.dumped = new DumpedKeys(prng(1), 1_024);
    expectTalk(`MSET ${names.join(' 1 ')} 1 → OK`, owner);
    return owner;
  };

  for (const [title, count, length] of [
    ['thousands', 3_000, 0],
    ['more than its owner keeps of earlier migrations', 100, 20_000],
  ] as const)
    it(`reach another database of their owner in one round: ${title}`, () => {
      const random = prng(7);
      const names = Array.from({ length: count }, () => `${random.next()}`.padStart(length, 'k'));
      const owner = filled(names);
      const steps = stepsOf(`'' 1 0 KEYS ${names.join(' ')}`, owner, owner);
      for (let step = 0; step < 4; step += 1) steps.next();
      expect(steps.next()).to.deep.equal({ done: true, value: 'OK' });
      const exists = argsOf(`EXISTS ${names.join(' ')}`);
      expect([owner.answer(exists, 0), owner.answer(exists, 1)]).to.deep.equal([0, count]);
    });

  for (const [title, option, reply, left] of [
    ['stay if failed migrations have pushed them out of the memory of their owner', '', IN_BOTH, 1],
    ['are not pushed out by copies', 'COPY', /^OK$/, 0],
  ] as const)
    it(title, () => {
      const names = Array.from({ length: 100 }, (_, at) => `${at}`.padStart(20_000, 'k'));
      const [from, to] = [filled(['k', ...names]), filled(names)];
      const others = (): void => {
        for (const name of names)
          expect(finished(stepsOf(`${name} 0 0 ${option}`, from, to))).to.contain('BUSYKEY');
      };
      expect(finished(stepsOf('k 0 0', from, to), others)).to.match(reply);
      expectTalk(`EXISTS k → ${left}`, from);
    });

  it('are not lost when two servers send them to each other, in any order of the steps', () => {
    for (let order = 0; order < 2 ** 8; order += 1) {
      const [a, b] = [filled(['k']), filled(['k'])];
      const both = [stepsOf('k 0 0 REPLACE', a, b), stepsOf('k 0 0 REPLACE', b, a)];
      for (let turn = 0; turn < 8; turn += 1) both[(order >> turn) & 1].next();
      for (const steps of both) finished(steps);
      expect(a.entries.size + b.entries.size, `order ${order}`).to.be.above(0);
    }
  });
});
