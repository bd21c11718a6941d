/** The commands about the cluster, which any server answers from its copy of the topology. */
import { command, type Row } from '../../datatypes/row.ts';

export const cluster: readonly Row[] = [
  command('cluster', 'cluster', 'Commands about the cluster', {
    subcommands: {
      slots: 'The mapping of slots to nodes',
      shards: 'The shards of the cluster, with their slots and nodes',
      nodes: 'The nodes of the cluster, one per line',
      info: 'The state of the cluster, with its numbers of nodes and slots',
      keyslot: 'The hash slot of a key',
      myid: 'The node ID of this server',
      myshardid: 'The shard ID of this server',
      replicas: 'The replicas of a node',
      slaves: 'The replicas of a node (the older name of CLUSTER REPLICAS)',
      countkeysinslot: 'How many keys this server has in a slot',
      getkeysinslot: 'Keys that this server has in a slot',
      addslots: 'Confirm that this server owns these slots',
      addslotsrange: 'Confirm that this server owns these ranges of slots',
      meet: 'Confirm that a node is in the cluster',
      'set-config-epoch': 'Confirm that this server has this epoch',
      bumpepoch: 'Confirm that this server has the highest epoch',
      saveconfig: 'Confirm that the topology is stored',
    },
  }),
  command('cluster', 'keyrange', 'Show which slave owns which slots'),
  command('cluster', 'keyrange_read', 'Show which replicas serve reads for which slots, the owner first'),
  command('cluster', 'wait', 'Wait until enough replicas have every acknowledged write', {
    remark:
      'waits until every partition has that many followers, and returns how many have every acknowledged write: all, or with `raft` one less than a quorum',
  }),
  command('cluster', 'waitaof', 'Wait until enough replicas have every acknowledged write on disk', {
    remark: 'like `WAIT`, but counts no disk unless all slaves have `--durability fsync`',
  }),
];
