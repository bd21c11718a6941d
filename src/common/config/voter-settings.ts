/** Where the metadata log is kept, and by which servers. */
import type { ConfigOf, Settings } from './setting.ts';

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
  gatewayOnly: {
    kind: 'choice',
    option: 'gateway-only',
    group: 'Network',
    choices: ['no', 'yes'],
    preset: 'no',
    what: 'whether this server is only a gateway, which neither votes nor leads',
    why: 'It is not listed in --coordination, and takes its users from the cluster.',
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

/** Whether the options name other coordination servers, whose cluster this server may have to join. */
export const listsOtherServers = ({ coordination, gatewayOnly }: ConfigOf<typeof voterSettings>): boolean =>
  coordination.length > 1 || gatewayOnly === 'yes';
