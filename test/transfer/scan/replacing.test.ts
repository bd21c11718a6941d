import { expect } from 'chai';

import { type Dialect, replacementOf } from '../../../src/transfer/scan/replacing.ts';
import type { RemoteValue } from '../../../src/transfer/remote/values.ts';
import type { Args } from '../../../src/client/args.ts';
import type { Key } from '../../../src/common/ids.ts';
import { encodeContents } from '../../../src/redis/keyspace/record.ts';
import { payloadOf } from '../../../src/redis/dumps/payload.ts';
import { type CollectionType, typeWith } from '../../../src/redis/datatypes/table.ts';

function dumped(name: CollectionType, args: readonly string[], scores: readonly number[] = []): RemoteValue {
  const value = encodeContents(typeWith(name, scores), false, {
    texts: args.map((arg) => Buffer.from(arg)),
    scores,
  });
  return { payload: payloadOf({ value, isCollection: true }), expiresAtMs: 99 };
}

async function commandsOf(value: RemoteValue | undefined, dialect: Dialect): Promise<readonly Args[]> {
  const replacement = replacementOf(0, { key: 'k' as Key, value }, dialect);
  if ('args' in replacement) return [replacement.args];
  const commands: Args[] = [];
  for await (const step of replacement.steps) commands.push(...step);
  return commands;
}

const namesOf = (commands: readonly Args[]): string => [...new Set(commands.map(([name]) => name))].join(' ');

describe('the commands that replace a key', () => {
  it('give Redis a hash with times field by field, and Piazza at once', async () => {
    const hash = dumped('hash', ['a', '1', 'b', '2'], [0, 77]);
    const [first, , ...others] = (await commandsOf(hash, 'redis')).map((args) => args.join(' '));
    expect([first, ...others]).to.deep.equal(['UNLINK k', 'HPEXPIREAT k 77 FIELDS 1 b', 'PEXPIREAT k 99']);
    expect(namesOf(await commandsOf(hash, 'piazza'))).to.equal('RESTORE');
  });

  it('give Piazza a long list in parts and in order, and Redis at once', async () => {
    const items = Array.from({ length: 20_000 }, (_, index) => `${index}`);
    const commands = await commandsOf(dumped('list', items), 'piazza');
    expect(namesOf(commands)).to.equal('UNLINK RPUSH PEXPIREAT');
    expect(
      commands
        .slice(1, -1)
        .flatMap((args) => args.slice(2))
        .join(),
    ).to.equal(items.join());
    expect(namesOf(await commandsOf(dumped('list', items), 'redis'))).to.equal('RESTORE');
  });

  it('delete a large key that has gone before its first page', async () => {
    const pages = (async function* none() {})();
    expect(namesOf(await commandsOf({ pages, expiresAtMs: undefined }, 'redis'))).to.equal('UNLINK');
  });
});
