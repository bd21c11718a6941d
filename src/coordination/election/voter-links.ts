/** Tells the election which voters of our cluster are connected, and over which link each is asked. */
import type { StoreId } from '../../common/ids.ts';
import type { Question } from '../../common/metadata-log/voter.ts';
import { votersOf } from '../../common/metadata-log/votes.ts';
import type { LinkId } from '../state.ts';
import type { ElectionContext } from './election-context.ts';

export class VoterLinks {
  readonly #context: ElectionContext;
  readonly #clusterId: () => string | undefined;
  #links: ReadonlyMap<StoreId, LinkId> = new Map();

  constructor(context: ElectionContext, clusterId: () => string | undefined) {
    this.#context = context;
    this.#clusterId = clusterId;
  }

  get connected(): ReadonlyMap<StoreId, LinkId> {
    return this.#links;
  }

  /**
   * Reports the voters that have connected or disconnected. If a voter has two links, the newer link is used until it
   * closes. `newcomer`: a voter that has just connected.
   */
  update(newcomer?: StoreId): void {
    const { options, election, callers } = this.#context;
    const here = new Map<StoreId, { readonly link: LinkId; readonly open: () => void }>();
    for (const [link, { voter }] of callers.of(this.#clusterId(), election.lists)) {
      if (voter === undefined) continue;
      const ask = (question: Question): void => options.ask(link, question);
      const open = (): void => election.opened(voter.store, voter.mark, ask);
      here.set(voter.store, { link, open });
    }
    for (const voter of this.#links.keys()) if (!here.has(voter)) election.closed(voter);
    for (const [voter, { link, open }] of here)
      if (voter === newcomer || this.#links.get(voter) !== link) open();
    this.#links = new Map([...here].map(([voter, { link }]) => [voter, link]));
  }

  /**
   * A former voter names no cluster if it is a server that has deleted its metadata log (J7), or a slave that has lost
   * its data. `update` leaves such a caller out when it connects, and must run again once the caller has a new vote.
   */
  addReturnedVoters(): void {
    const { election, callers } = this.#context;
    if (!election.isLeading) return;
    const voters = votersOf(election.lists);
    const isLeftOut = (store: StoreId): boolean => voters.has(store) && !this.#links.has(store);
    if (callers.all.some(([, { voter }]) => voter && isLeftOut(voter.store))) this.update();
  }
}
