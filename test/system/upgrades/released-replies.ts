/** The file `replies.json` of a fixture has commands, and the replies that they must get. */
import { readFileSync } from 'node:fs';

import { expect } from 'chai';
import type { Redis } from 'ioredis';

interface Exchange {
  readonly command: readonly [string, ...string[]];
  /** An error is `{ error }`, with its first word. */
  readonly reply: unknown;
}

/** The replies to these commands have no order. */
const UNORDERED = ['KEYS', 'SMEMBERS', 'FT._LIST', 'FT.DICTDUMP', 'TS.QUERYINDEX'];

export async function expectReplies(redis: Redis, file: string): Promise<void> {
  const exchanges: readonly Exchange[] = JSON.parse(readFileSync(file, 'utf8'));
  expect(exchanges).to.have.length.above(300);
  for (const { command, reply } of exchanges) {
    const [name, ...args] = command;
    const got = await redis
      .call(name, ...args)
      .catch(({ message }: Error) => ({ error: message.split(' ')[0] }));
    const title = command.join(' ').slice(0, 100);
    if (UNORDERED.includes(name) && Array.isArray(reply)) expect(got, title).to.have.members(reply);
    else expect(got, title).to.deep.equal(reply);
  }
}
