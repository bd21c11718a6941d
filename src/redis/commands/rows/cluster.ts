/** The commands about the cluster, which are answered from the view. */
import { command, type Row } from '../row.ts';

export const cluster: readonly Row[] = [
  command('cluster', 'cluster', 'Commands about the cluster', {
    subcommands: {
      slots: 'Which slots each server has',
      shards: 'Which slots each server has, with its ports and name',
      nodes: 'The servers of the cluster, one a line',
      info: 'How the cluster is, and how many servers and slots it has',
      keyslot: 'The slot of a key',
      myid: 'The name of this server in the cluster',
      countkeysinslot: 'How many keys this server has in a slot',
    },
  }),
  command('cluster', 'keyrange', 'Show which slave owns which slots'),
  command('cluster', 'keyrange_read', 'Show which slaves may be read for which slots, the owner first'),
  command('cluster', 'wait', 'Return the number of copies that every write has', {
    remark:
      'returns at once with the number of followers that have every acknowledged write: all, or with `raft` one less than a quorum',
  }),
];
