/** All planted bugs. Each says which rule of the protocol it leaves out; `hunt.ts` lets the simulator look for them. */
import type { Bug } from './bug.ts';
import { archive } from './bugs/archive.ts';
import { copies } from './bugs/copies.ts';
import { chain } from './bugs/chain.ts';
import { busy } from './bugs/busy.ts';
import { memory } from './bugs/memory.ts';
import { caching } from './bugs/caching.ts';
import { clients } from './bugs/clients.ts';
import { holds } from './bugs/holds.ts';
import { longRounds } from './bugs/long-rounds.ts';
import { rounds } from './bugs/rounds.ts';
import { databases } from './bugs/databases.ts';
import { formerAttempts } from './bugs/former-attempts.ts';
import { damage } from './bugs/damage.ts';
import { direct } from './bugs/direct.ts';
import { engine } from './bugs/engine.ts';
import { eviction } from './bugs/eviction.ts';
import { fences } from './bugs/fences.ts';
import { fields } from './bugs/fields.ts';
import { files } from './bugs/files.ts';
import { flushes } from './bugs/flushes.ts';
import { grow } from './bugs/grow.ts';
import { metadataLog } from './bugs/metadata-log.ts';
import { migrate } from './bugs/migrate.ts';
import { moves } from './bugs/moves.ts';
import { once } from './bugs/once.ts';
import { leases } from './bugs/leases.ts';
import { pages } from './bugs/pages.ts';
import { placement } from './bugs/placement.ts';
import { raft } from './bugs/raft.ts';
import { reads } from './bugs/reads.ts';
import { sharing } from './bugs/sharing.ts';
import { stores } from './bugs/stores.ts';
import { streams } from './bugs/streams.ts';
import { twoPhase } from './bugs/two-phase.ts';
import { hangUps } from './bugs/hang-ups.ts';
import { waits } from './bugs/waits.ts';
import { work } from './bugs/work.ts';
import { writes } from './bugs/writes.ts';
import { translation } from './bugs/translation.ts';
import { users } from './bugs/users.ts';
import { zones } from './bugs/zones.ts';
import { sickness } from './bugs/sickness.ts';
import { ringSearch } from './bugs/ring-search.ts';
import { search } from './bugs/search.ts';

export const bugs: readonly Bug[] = [
  ...writes,
  ...once,
  ...direct,
  ...work,
  ...waits,
  ...hangUps,
  ...rounds,
  ...longRounds,
  ...holds,
  ...databases,
  ...formerAttempts,
  ...search,
  ...ringSearch,
  ...pages,
  ...streams,
  ...fields,
  ...eviction,
  ...moves,
  ...archive,
  ...copies,
  ...clients,
  ...sharing,
  ...caching,
  ...migrate,
  ...busy,
  ...memory,
  ...fences,
  ...leases,
  ...grow,
  ...stores,
  ...damage,
  ...flushes,
  ...engine,
  ...files,
  ...reads,
  ...chain,
  ...twoPhase,
  ...raft,
  ...metadataLog,
  ...users,
  ...translation,
  ...zones,
  ...placement,
  ...sickness,
];
