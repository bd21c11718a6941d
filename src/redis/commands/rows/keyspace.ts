/** The commands that look at all keys. */
import { swapdb } from '../generic/swap.ts';
import { dbsize, keys, randomkey, scan } from '../generic/all-keys.ts';
import type { Write } from '../../keyspace/write-set.ts';
import type { Read } from '../../keyspace/data.ts';
import { flushall, flushdb } from '../generic/flush.ts';
import { read, type Row, write } from '../../datatypes/row.ts';

/** The command table's entry for a read over all keys. `run` is used in transactions and scripts. */
const look = (name: string, run: Read, summary: string, remark: string): Row => ({
  ...read(name, run, summary, { remark }),
  kind: 'ring',
});

const flush = (name: string, run: Write, summary: string, remark: string): Row => ({
  ...write(name, run, summary, { remark }),
  kind: 'ring',
});

export const ring: readonly Row[] = [
  look('dbsize', dbsize, 'How many keys there are', 'an error while a partition is lost'),
  look(
    'scan',
    scan,
    'Iterate over the keys with a cursor',
    'in a ring, a slave scans the keys that it owns. A cursor stays valid through a failover',
  ),
  look(
    'keys',
    keys,
    'All keys that match a pattern',
    'its reply has a [limit](limits.md#replies); in a ring, a slave lists the keys that it owns',
  ),
  look('randomkey', randomkey, 'A random key', 'in a ring, each partition that has keys is about as likely'),
  flush(
    'flushall',
    flushall,
    'Remove all keys',
    '`--allow-flush no` forbids it. At a gateway it deletes all keys atomically. A slave of a ring deletes those that it owns, not atomically, and refuses it in transactions and scripts',
  ),
  flush(
    'flushdb',
    flushdb,
    'Remove all keys of the selected database',
    'as `FLUSHALL`. If other databases have keys, flushing over 10,000 keys swaps the database with an empty one, which slows the reads of database 0 as `SWAPDB` does. With `--databases 16384` none is spare: a single partition then deletes key by key, not atomically, and a ring refuses over 100,000 keys in a partition',
  ),
  write('swapdb', swapdb, 'Swap two databases', {
    remark:
      'empties client-side caches. In a ring it needs a gateway, and refuses a database that `--together-database` names',
  }),
];
