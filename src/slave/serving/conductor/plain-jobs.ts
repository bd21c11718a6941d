/** Sorts the pieces of plain jobs by partition, and gathers their replies and events in the jobs' order (protocol, Y5). */
import { noGoodReplicas } from '../../../common/fault.ts';
import { key, type Partition } from '../../../common/ids.ts';
import { type KeyChange, RAN } from '../../../common/key-change.ts';
import type { Mark } from '../../../common/mark.ts';
import { Failure } from '../../../common/reply.ts';
import { addAll, addTo } from '../../../common/util/add-to.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { isPublish, messageIn } from '../../../redis/frontend/pubsub/transactions.ts';
import { oom, oomInExec } from '../../../redis/resp/errors.ts';
import { SIGN } from '../../../redis/resp/sign.ts';
import { encodeReply } from '../../../redis/resp/writer.ts';
import { commandOfPiece, malformed, type Piece, type Unit } from '../../../redis/rounds/batches.ts';
import type { Outcome } from '../../../redis/rounds/steps.ts';
import { noGoodReplicasInExec } from '../writes/replicas-to-write.ts';
import type { Results, RoundContext } from './round-context.ts';
import { spansOf, type TakenJob } from './jobs.ts';
import { Setback } from './owners.ts';

/** One partition's outcome, as it is read piece by piece. */
interface Cursor {
  readonly replies: readonly Buffer[];
  readonly changes: readonly (readonly KeyChange[])[];
  readonly refused: ReadonlySet<number> | undefined;
  next: number;
}

const NO_KEY = key(EMPTY);

export const ranBy = (by: Mark): KeyChange => ({ key: NO_KEY, events: RAN, by });

/** The error of an EXEC in which a command was refused with this one. */
export const inExec = (failure: Failure): Failure =>
  failure === oom ? oomInExec : failure === noGoodReplicas ? noGoodReplicasInExec : failure;

const IN_EXEC = [oom, noGoodReplicas].map(
  (one) => [encodeReply(one, 2), encodeReply(inExec(one), 2)] as const,
);

const rawInExec = (reply: Buffer): Buffer => IN_EXEC.find(([error]) => error.equals(reply))?.[1] ?? reply;

export class PlainJobs {
  readonly pieces = new Map<Partition, Piece[]>();
  readonly mayWrite: boolean;
  bytes = 0;
  readonly #context: RoundContext;
  readonly #jobs: readonly TakenJob[];
  readonly #cursors = new Map<Partition, Cursor>();
  #mustRepeat = false;

  constructor(context: RoundContext, jobs: readonly TakenJob[]) {
    this.#context = context;
    this.#jobs = jobs;
    this.mayWrite = jobs.some(({ job }) => !job.isRead);
    for (const { job, voided } of jobs)
      if (voided.size === 0) this.#add(job.pieces);
      else this.#addUnvoided({ job, voided });
  }

  #addUnvoided({ job, voided }: Pick<TakenJob, 'job' | 'voided'>): void {
    for (const [from, to, unit] of spansOf(job))
      if (unit === undefined || !voided.has(unit)) this.#add(job.pieces.slice(from, to));
  }

  #add(pieces: readonly Piece[]): void {
    for (const piece of pieces) {
      if (piece.partition !== undefined) addTo(this.pieces, piece.partition, piece);
      this.bytes += piece.raw.length;
    }
  }

  /** @throws Setback if a unit has failed in part, since its other parts are in the seals. */
  gather(outcomes: ReadonlyMap<Partition, Outcome>, into: Results): void {
    this.#checkStrays(outcomes);
    for (const [partition, outcome] of outcomes) {
      if (outcome.kind !== 'ran' || outcome.replies.length !== (this.pieces.get(partition)?.length ?? 0))
        throw new Setback({ kind: 'refused', failure: malformed });
      const { replies, changes, refused } = outcome;
      this.#cursors.set(partition, {
        replies,
        changes,
        refused: refused.length > 0 ? new Set(refused) : undefined,
        next: 0,
      });
    }
    for (const taken of this.#jobs) {
      const { job, voided } = taken;
      const replies: Buffer[] = [];
      for (const unit of job.units) {
        while (replies.length < unit.from)
          this.#gatherAlone(job.pieces[replies.length] as Piece, replies, into); // In bounds.
        this.#gatherUnit(taken, unit, replies, into);
      }
      while (replies.length < job.pieces.length)
        this.#gatherAlone(job.pieces[replies.length] as Piece, replies, into); // In bounds.
      into.results.set(taken, { kind: 'done', replies, instead: job.units.map((unit) => voided.get(unit)) });
    }
    if (this.#mustRepeat) throw new Setback({ kind: 'voided' });
  }

  /** @throws Setback if a piece has strayed. Its job goes back to its gateway, which has the whole commands. */
  #checkStrays(outcomes: ReadonlyMap<Partition, Outcome>): void {
    let strayed: Set<Piece | undefined> | undefined;
    for (const [partition, outcome] of outcomes)
      if (outcome.kind === 'strayed')
        for (const place of outcome.places) (strayed ??= new Set()).add(this.pieces.get(partition)?.[place]);
    const jobs = strayed && this.#jobs.filter(({ job }) => job.pieces.some((piece) => strayed.has(piece)));
    if (jobs === undefined || jobs.length === 0) return;
    for (const taken of jobs) taken.result = { kind: 'strayed' };
    throw new Setback({ kind: 'voided' });
  }

  #gatherAlone(piece: Piece, replies: Buffer[], into: Results): void {
    if (piece.context.mark !== undefined) into.changes.push(ranBy(piece.context.mark));
    this.#gatherPiece(piece, replies, into);
  }

  #gatherUnit({ job, voided }: TakenJob, unit: Unit, replies: Buffer[], into: Results): void {
    const pieces = job.pieces.slice(unit.from, unit.to);
    if (voided.has(unit))
      return addAll(
        replies,
        pieces.map(() => EMPTY),
      );
    const mark = pieces[0]?.context.mark;
    if (mark !== undefined) into.changes.push(ranBy(mark));
    for (const piece of pieces) {
      const isRefused = this.#gatherPiece(piece, replies, into);
      const reply = replies.at(-1) ?? EMPTY;
      // In a transaction, a command's own error undoes nothing. The parts of one command fail together.
      if (voided.has(unit) || !(isRefused || (!unit.isExec && reply[0] === SIGN.error))) continue;
      voided.set(unit, unit.isExec ? rawInExec(reply) : reply);
      this.#mustRepeat ||= !job.isRead;
    }
  }

  /** Returns whether the owner has refused the piece. */
  #gatherPiece(piece: Piece, replies: Buffer[], into: Results): boolean {
    const cursor = piece.partition === undefined ? undefined : this.#cursors.get(piece.partition);
    if (cursor === undefined) {
      replies.push(this.#published(piece, into));
      return false;
    }
    const place = cursor.next;
    cursor.next += 1;
    replies.push(cursor.replies[place] ?? EMPTY);
    if (cursor.changes.length > 0) addAll(into.changes, cursor.changes[place] ?? []);
    return cursor.refused?.has(place) === true;
  }

  #published(piece: Piece, { messages }: Results): Buffer {
    const command = commandOfPiece(piece);
    if (command instanceof Failure || !isPublish(command.spec)) return encodeReply(malformed, 2);
    messages.push(messageIn(command.spec, command.args));
    return encodeReply(this.#context.host.state.config.scripts.server(command.spec, command.args) ?? 0, 2);
  }
}
