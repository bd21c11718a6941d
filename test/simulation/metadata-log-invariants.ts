/**
 * Invariants of the metadata log. They are checked against the voters' disks, and not against what a leader believes.
 *
 *     J1, J6   a change is committed only when a majority of each list of voters has had it on disk
 *     J1, J3   a voter reports only the votes and changes that its disk has
 *     J2       a voter accepts a change only at the position that the change follows
 *     J3       a voter has one vote in each term, and accepts no change from an older term
 *     J3, J7   a voter's term and position never go back
 *     J4       a leader continues a log that has every committed change
 *     J8       a leadership check fails if a later leader had committed before the check began
 */
import type { StoreId } from '../../src/common/ids.ts';
import { invariant } from '../../src/common/invariant.ts';
import { type VoterReply, type Question, Voter } from '../../src/common/metadata-log/voter.ts';
import { BEGINNING, compare, type Position, type VoterState } from '../../src/common/metadata-log/votes.ts';
import type { Leadership } from '../../src/coordination/election/leadership.ts';
import type { MetadataLogDisk } from './disk.ts';

/** What one directory has done, in all starts of its process. */
interface VoterHistory {
  /** By term: the candidate that got the vote. */
  readonly votes: Map<number, string>;
  /** By term: the number of the last change that reached the disk. */
  readonly stored: Map<number, number>;
}

export class MetadataLogInvariants {
  readonly #histories = new Map<MetadataLogDisk, VoterHistory>();
  #committed: Position = BEGINNING;

  /** Checks all that a voter does from now on. The voter has just started on `directory`. */
  watch(voter: Voter, directory: MetadataLogDisk): void {
    const history = this.#histories.get(directory) ?? { votes: new Map(), stored: new Map() };
    this.#histories.set(directory, history);
    readDisk(directory, history);
    const hear = voter.hear.bind(voter);
    voter.hear = (question, answer) => {
      const before = voter.mark;
      let isAnswered = false;
      hear(question, (given) => {
        isAnswered = true;
        if (question.kind === 'support' || question.kind === 'metadata')
          checkReply(directory, history, { question, given });
        answer(given);
      });
      // A reply that comes at once has written nothing, and may have led to further questions.
      if (!isAnswered) checkStep(voter, before, question);
    };
  }

  /** Checks the commits and the leadership checks of a server, whose own voter is `own`. */
  watchLeader(leadership: Leadership, own: Voter): void {
    const commit = leadership.commit.bind(leadership);
    leadership.commit = (changes, then) => {
      const { term } = leadership.election;
      commit(changes, () => {
        // The leader's own voter gives the change's position, unless it had already voted in a later term.
        if (mark.term === term) this.checkCommitted(mark);
        then();
      });
      const { mark } = own;
    };
    const confirmLeadership = leadership.confirmLeadership.bind(leadership);
    leadership.confirmLeadership = (then) => {
      const [{ term }, before] = [leadership.election, this.#committed];
      confirmLeadership(() => {
        this.checkConfirmed(term, before.term);
        then();
      });
    };
  }

  /** A server has won the election of `term`, and continues the log that ends at `end`. */
  checkElected(term: number, end: Position): void {
    invariant(
      term < this.#committed.term || compare(end, this.#committed) >= 0,
      () => `J4: term ${term} begins at ${textOf(end)}, but ${textOf(this.#committed)} is committed`,
    );
  }

  checkCommitted({ at, lists }: Pick<VoterState, 'at' | 'lists'>): void {
    for (const list of lists) {
      const { length } = list.filter((store) => this.#hasStored(store, at));
      invariant(
        2 * length > list.length,
        () => `J1: change ${textOf(at)} is committed on the disks of ${length} of ${list.length} votes`,
      );
    }
    if (compare(at, this.#committed) > 0) this.#committed = at;
  }

  /** A leadership check in `term` has succeeded. `termBefore` is the term of the last commit before the check began. */
  checkConfirmed(term: number, termBefore: number): void {
    invariant(
      term >= termBefore,
      `J8: the leader of term ${term} is confirmed after a commit in term ${termBefore}`,
    );
  }

  #hasStored(store: StoreId, { term, number }: Position): boolean {
    return [...this.#histories].some(
      ([directory, { stored }]) => directory.store === store && (stored.get(term) ?? 0) >= number,
    );
  }
}

/** Returns the state that a restart would find, and adds it to the history. */
function readDisk({ store, disk }: MetadataLogDisk, { stored }: VoterHistory): VoterState {
  const { mark } = new Voter(store, disk);
  if (mark.isWhole) stored.set(mark.at.term, mark.at.number);
  return mark;
}

function checkReply(
  directory: MetadataLogDisk,
  history: VoterHistory,
  { question, given }: { readonly question: { readonly leader: string }; readonly given: VoterReply },
): void {
  const name = nameOf(directory);
  const { term, at } = readDisk(directory, history);
  if (given.kind === 'kept')
    invariant(
      compare(given.mark.at, at) <= 0,
      () => `J1: ${name} reports ${textOf(given.mark.at)}, and its disk has ${textOf(at)}`,
    );
  if (given.kind !== 'supported' || !given.isGiven) return;
  invariant(given.term <= term, `J3: ${name} votes in term ${given.term}, and its disk has term ${term}`);
  const first = history.votes.get(given.term) ?? question.leader;
  invariant(first === question.leader, `J3: ${name} votes twice in term ${given.term}`);
  history.votes.set(given.term, first);
}

function checkStep(voter: Voter, before: VoterState, question: Question): void {
  const { mark } = voter;
  if (mark === before) return;
  const name = nameOf(voter);
  invariant(
    Math.min(mark.term, question.term) >= before.term && compare(mark.at, before.at) >= 0,
    () =>
      `J3, J7: ${name} goes back from term ${before.term} at ${textOf(before.at)} to term ${mark.term} at ${textOf(mark.at)}`,
  );
  if (question.kind !== 'metadata' || question.isWhole) return;
  invariant(
    compare(question.after, before.at) === 0,
    () => `J2: ${name} is at ${textOf(before.at)}, and accepts what follows ${textOf(question.after)}`,
  );
}

const nameOf = ({ store }: { readonly store: StoreId }): string => `voter ${store.slice(-3)}`;

const textOf = ({ term, number }: Position): string => `${term}.${number}`;
