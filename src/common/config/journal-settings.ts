/** Where the coordination server's journal is kept. */
import type { Settings } from './setting.ts';

export const journalSettings = {
  dir: {
    kind: 'text',
    form: 'path',
    option: 'dir',
    group: 'Storage',
    preset: './piazza-data/coordination',
    what: 'directory of the journal, which records the slaves and partitions of the cluster',
    why: 'In the directory where the program is started. If it is lost, start the server with an empty one: others have copies.',
  },
  coordination: {
    kind: 'addresses',
    option: 'coordination',
    group: 'Network',
    preset: [],
    max: 16,
    what: 'HOST:PEER_PORT of all coordination servers, in the same order at each; repeat the option',
    why: 'Each is a gateway for clients, and one leads. If it dies, another one does. Only the first one begins a new cluster, when a majority of them is there.',
  },
  keepers: {
    kind: 'integer-or-all',
    option: 'journal-voters',
    alias: 'keepers',
    group: 'Storage',
    preset: 'all',
    min: 1,
    max: 5,
    what: 'how many directories keep the journal, that of this server included; all: up to 5',
    why: 'Those of other coordination servers come first, then slaves, on different machines if possible. A majority is enough to go on. With 1, the cluster is lost with this directory.',
  },
} as const satisfies Settings;
