/** MIGRATE when its connection to the target fails. Real targets take part in `system/server/migrate.test.ts`. */
import { expect } from 'chai';

import { Failure, OK, type Reply } from '../../../src/common/reply.ts';
import type { BlockingClient } from '../../../src/redis/blocking/blocking-command.ts';
import { commandOf, type CommandSpec } from '../../../src/redis/commands/registry.ts';
import { Migrations } from '../../../src/redis/migrate/migrations.ts';
import { argsOf, expectTalk, textOf } from '../types/model.ts';

const UNKNOWN = new Failure('ERR unknown command');
const BROKEN = new Failure('IOERR broken');

/** `answers`: whether the target answers this command. Once it has not, that connection is broken. */
function scene(answers: (line: string) => boolean) {
  const model = expectTalk('MSET a 1 b 2 → OK');
  const sent: string[][] = [];
  const turns: (() => void)[] = [];
  const migrations = new Migrations<{ connection: BlockingClient; isServer: boolean }>(
    { ask: (_, __, { args }, ticket) => turns.push(() => ticket.answer(model.answer(args))) },
    {
      clock: { after: () => () => undefined },
      clusterId: () => 'ours',
      dial() {
        const lines: string[] = [];
        let failure: Failure | undefined;
        sent.push(lines);
        return {
          close: () => undefined,
          ask(commands, _, hear) {
            const replies: Reply[] = [];
            for (const line of commands.map((words) => words.slice(0, 2).join(' '))) {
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
    holdBack: Boolean,
    letGo: Boolean,
  } as unknown as BlockingClient;
  const migrate = (words: string): string => {
    const args = argsOf(`MIGRATE host 1 ${words}`).map((word) => (`${word}` === '-' ? Buffer.of() : word));
    migrations.takes({ connection, isServer: false }, commandOf(args[0]) as CommandSpec, args);
    while (turns.length > 0) turns.shift()?.();
    return textOf(reply);
  };
  return { model, sent, migrate };
}

describe('a migration', () => {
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
