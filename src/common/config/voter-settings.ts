/** Where the metadata log is kept. */
import type { Settings } from './setting.ts';

export const voterSettings = {
  dir: {
    kind: 'text',
    form: 'path',
    option: 'dir',
    group: 'Storage',
    preset: './piazza-data/coordination',
    what: 'directory of the metadata log, which records the slaves and partitions of the cluster',
    why: 'If it is lost, start with an empty one: the other voters have the log.',
  },
  coordination: {
    kind: 'addresses',
    option: 'coordination',
    group: 'Network',
    preset: [],
    max: 16,
    what: 'HOST:PEER_PORT of all coordination servers, in the same order at each; repeat the option',
    why: 'Each is a gateway. One is the leader, the others are standbys. Only the first bootstraps a new cluster, once a majority is up.',
  },
  voters: {
    kind: 'integer-or-all',
    option: 'journal-voters',
    alias: 'keepers',
    group: 'Storage',
    preset: 'all',
    min: 1,
    max: 5,
    what: 'how many voters store the metadata log (journal), this server included; all: up to 5',
    why: 'Coordination servers come first, then slaves, on different machines if possible. A majority is a quorum. With 1, losing this directory loses the cluster.',
  },
} as const satisfies Settings;
