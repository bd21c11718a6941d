/** What the compiler refuses in a row, and what a row need not say. */
import { expect } from 'chai';

import type { Write } from '../../../src/redis/keyspace/write-set.ts';
import type { Read } from '../../../src/redis/keyspace/data.ts';
import { command, read, write } from '../../../src/redis/datatypes/row.ts';

const reading: Read = () => 1;
const writing: Write = (_, writeSet) => Number(writeSet.delete('a' as never));

describe('a row', () => {
  it('has the function that its kind needs, or does not compile', () => {
    const rows = [
      // @ts-expect-error -- a read cannot change anything
      read('a', writing, 'Do nothing'),
      // @ts-expect-error -- a read has no event
      read('c', reading, 'Do nothing', { event: 'c' }),
      // @ts-expect-error -- a command on data has a function
      command('read', 'd', 'Do nothing'),
    ];
    expect(rows).to.have.lengthOf(3);
  });

  it('says what its function is for', () => {
    expect(read('a', reading, 'Do nothing').run).to.deep.equal({ kind: 'read', read: reading });
    const taking = write('b', writing, 'Do nothing', { takes: true, event: 'b' });
    expect(taking).to.deep.include({ kind: 'write', event: 'b' });
    expect(taking.run).to.deep.equal({ kind: 'write', write: writing, takes: true });
  });
});
