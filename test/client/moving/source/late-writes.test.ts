import { expect } from 'chai';

import { LateWrites } from '../../../../src/client/moving/source/late-writes.ts';
import { encodeCommand } from '../../../../src/redis/protocol/writer.ts';

const namedIn = (...commands: readonly string[]): readonly string[] => [
  ...new LateWrites().push(Buffer.concat(commands.map((command) => encodeCommand(command.split(' '))))),
];

describe('writes behind a fence', () => {
  it('are not what a source does by itself', () => {
    expect(namedIn('ping', 'SELECT 1', 'MULTI', 'UNLINK a', 'HDEL h f', 'EXEC', 'PUBLISH c m')).to.deep.equal(
      [],
    );
  });

  it('are named with their key, and without their value', () => {
    expect(namedIn('set a\n secret', 'DEL a', 'flushall')).to.deep.equal(['SET "a\\n"', 'FLUSHALL']);
  });
});
