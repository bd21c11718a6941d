/**
 * Keeps a search from seeing a part of a round (protocol, Y9). When all shares have their snapshots, the owners check
 * that no round has touched the index's prefixes since. Otherwise the search begins anew, between two rounds.
 */
import { type Partition, partition as partitionAt, type SlaveId } from '../../common/ids.ts';
import type { Reply } from '../../common/reply.ts';
import { until } from '../../common/task.ts';
import { addTo } from '../../common/util/add-to.ts';
import { below } from '../../common/util/prng.ts';
import { ownerOf } from '../../common/view.ts';
import { encoded } from '../../common/wire/layout.ts';
import { encodeCommand } from '../../redis/resp/writer.ts';
import { CONDUCTING } from '../../redis/rounds/records.ts';
import type { Share } from '../../redis/search/ring/gathered.ts';
import { SEARCH_MESSAGE, type SearchMessage, type SnapshotPlace } from '../../redis/search/ring/messages.ts';
import { OWN_REQUESTS } from '../state.ts';
import { ask, type Search, type Sender } from './context.ts';
import type { SearchTask } from './search-task.ts';

/** The wait before a search asks again for a pause. */
const ASK_AGAIN_MS = 1;

function send(
  sender: Sender,
  partition: Partition,
  message: SearchMessage,
  then: (reply: Reply) => void,
): void {
  const bytes = encodeCommand(['PIAZZA', 'SEARCHPART', encoded(SEARCH_MESSAGE, message)]);
  ask(sender, { kind: 'snapshot', partition, bytes }, then);
}

/** Frees something at a partition's owner, even if the client has left. If the message is lost, a timeout does that. */
export function release({ gateway }: Sender, partition: Partition, message: SearchMessage): void {
  gateway.clock.after(0, () => send({ gateway, client: OWN_REQUESTS }, partition, message, () => undefined));
}

/** Whether every owner confirms that no round has written or sealed a key with these prefixes behind its snapshot. */
export function* areUntouched(
  search: Search,
  prefixes: readonly string[],
  snapshots: readonly Pick<Share, 'partitions' | 'seqs'>[],
): SearchTask<boolean> {
  const view = search.gateway.view();
  const byOwner = new Map<SlaveId | undefined, SnapshotPlace[]>();
  for (const { partitions, seqs } of snapshots)
    for (const [place, partition] of partitions.entries())
      addTo(byOwner, view && ownerOf(view, partition)?.slave, { partition, seq: seqs[place] ?? -1 });
  const replies: Reply[] = [];
  yield* until((resume) => {
    for (const places of byOwner.values())
      send(search, places[0]?.partition ?? partitionAt(0), { kind: 'check', places, prefixes }, (reply) => {
        if (replies.push(reply) === byOwner.size) resume();
      });
  });
  return replies.every((reply) => reply === 1);
}

/**
 * Asks the conductor to begin no round for `ms`, and returns a function that ends the pause earlier. If the conductor
 * cannot be reached, or grants no pause within the request timeout, the search goes on without one.
 */
export function* pauseRounds(search: Search, ms: number): SearchTask<() => void> {
  const { clock, requestTimeoutMs } = search.gateway;
  const name = `${below(search.random, 2 ** 30)}-${below(search.random, 2 ** 30)}`;
  const askedAt = clock.now();
  let isPaused = false;
  do {
    const reply = yield* until<Reply>((then) => send(search, CONDUCTING, { kind: 'pause', name, ms }, then));
    isPaused = reply === 1;
    if (reply !== 0) break;
    yield* until((resume) => clock.after(ASK_AGAIN_MS, resume));
  } while (clock.now() - askedAt < requestTimeoutMs);
  return () => {
    if (isPaused) release(search, CONDUCTING, { kind: 'unpause', name });
    isPaused = false;
  };
}
