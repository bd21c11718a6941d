import { expect } from 'chai';

import { LateWrites, type Removed, removedIn } from '../../../src/transfer/psync/late-writes.ts';
import { encodeCommand } from '../../../src/redis/resp/writer.ts';

function namedIn(bySource: Removed | undefined, ...commands: readonly string[]): readonly string[] {
  const late = new LateWrites();
  late.push(Buffer.concat(commands.map((command) => encodeCommand(command.split(' ')))));
  return late.writes(bySource);
}

describe('late writes', () => {
  it('are not what a source does by itself', () => {
    const stream = ['ping', 'SELECT 1', 'MULTI', 'UNLINK a', 'HDEL h f g', 'DEL h', 'EXEC', 'PUBLISH c m'];
    expect(namedIn({ keys: 1, fields: 2 }, ...stream)).to.deep.equal([]);
  });

  it('are named with their key, and without their value', () => {
    expect(namedIn(undefined, 'set a\n secret', 'DEL a', 'flushall')).to.deep.equal([
      'SET "a\\n"',
      'FLUSHALL',
    ]);
  });

  it('are deletions, too, if nothing has expired', () => {
    expect(namedIn({ keys: 0, fields: 0 }, 'DEL lock', 'HDEL h f')).to.deep.equal(['DEL "lock"', 'HDEL "h"']);
  });

  it('are counted if they hide among keys that expire', () => {
    expect(namedIn({ keys: 2, fields: 0 }, 'DEL a', 'DEL b c', 'UNLINK d')).to.deep.equal([
      '2 deletions of keys that had not expired',
    ]);
  });

  it('are not held against counts that INFO leaves out', () => {
    expect(removedIn(new Map([['expired_keys', '3']]))).to.equal(undefined);
  });
});
