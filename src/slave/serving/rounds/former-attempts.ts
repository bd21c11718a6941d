/**
 * Migrates the two-phase commit of formats 18 to 20 (`redis/keyspace/locks/records.ts`): each attempt ends whole or
 * absent, and then its records go. An owner ends one record after the other, its locks first.
 *
 *     a lock      ─► ask its host for the decision        ─► apply the lock, or drop it
 *     a decision  ─► ask its partitions for their locks   ─► when none has one, delete the decision
 *     any other   ─► delete it
 *
 * No server makes such records any more. So a message may be lost, late or repeated, and nothing in memory must survive.
 *
 * Invariants
 *   1. A finding is sent only when the entry of its inquiry is committed.
 *   2. A decision outlives its locks. So if a host has no decision for a lock that still exists, there never was one.
 */
import type { Key, Partition, SlaveId } from '../../../common/ids.ts';
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { after, type Instant, LONG_AGO } from '../../../common/time.ts';
import { ownerOf } from '../../../common/view.ts';
import type { Inquiry, InquiryMessage } from '../../../redis/keyspace/locks/inquiries.ts';
import { type CopiedWrites, isLockKey } from '../../../redis/keyspace/locks/records.ts';
import type { WriteSet } from '../../../redis/keyspace/write-set.ts';
import type { RoundMessage } from '../../../redis/rounds/steps.ts';
import { isOpen } from '../../replication/replica.ts';
import { partitionWrite } from '../../request.ts';
import { replicasOf, type State } from '../../state.ts';
import type { DataCommands, DataHost } from '../commands/data-commands.ts';
import { Client, nobody } from '../links/client.ts';
import { endRecord, inquire } from './former-writes.ts';

interface FormerAttemptsDeps {
  readonly host: DataHost;
  readonly data: DataCommands;
  send(to: SlaveId, message: RoundMessage): void;
}

/** What is lost or refused, as while a partition has no owner, is tried again after this time. */
const RETRY_MS = 500;

const MIGRATION = Buffer.from('MIGRATION');

export class FormerAttempts {
  readonly #deps: FormerAttemptsDeps;
  readonly #state: State;
  readonly #retryAt = new Map<Partition, Instant>();
  readonly #client = new Client(nobody);

  constructor(deps: FormerAttemptsDeps) {
    this.#deps = deps;
    this.#state = deps.host.state;
    this.#client.isServer = true;
  }

  /** Call this from time to time. */
  review(): void {
    const now = this.#deps.host.now();
    for (const { partition } of replicasOf(this.#state))
      if (now >= (this.#retryAt.get(partition) ?? LONG_AGO)) this.#goOn(partition);
  }

  take(from: SlaveId, message: InquiryMessage): void {
    const { inquiry } = message;
    if (message.kind === 'inquiry') this.#answer(from, inquiry);
    else if (isLockKey(inquiry.record)) this.#end(inquiry.asker, inquiry.record, message.decided);
    else this.#noteUnlocked(inquiry);
  }

  /** Takes the next step for the partition's first record, if it has one. */
  #goOn(partition: Partition): void {
    const replica = this.#state.replicas[partition];
    const records = replica?.table.rounds;
    if (replica === undefined || records === undefined || !isOpen(replica)) return;
    const [lock] = records.former?.hosts ?? [];
    const [leftover] = records.leftovers;
    const [record, asked] = lock ?? [leftover?.[0], leftover?.[1][0]];
    if (record === undefined) return;
    this.#retryAt.set(partition, after(this.#deps.host.now(), RETRY_MS));
    if (asked === undefined) this.#end(partition, record);
    else this.#ask({ asker: partition, asked, record });
  }

  #ask(inquiry: Inquiry): void {
    const { view } = this.#state;
    const owner = view && ownerOf(view, inquiry.asked)?.slave;
    if (owner !== undefined)
      this.#deps.send(owner, { kind: 'former', message: { kind: 'inquiry', inquiry } });
  }

  #answer(to: SlaveId, inquiry: Inquiry): void {
    this.#write(
      inquiry.asked,
      inquiry.record,
      (base) => inquire(base, inquiry),
      (message) => message && this.#deps.send(to, { kind: 'former', message }),
    );
  }

  /** A repeated finding changes nothing, and so starts no second series of inquiries. */
  #noteUnlocked({ asker, asked, record }: Inquiry): void {
    const leftovers = this.#state.replicas[asker]?.table.rounds?.leftovers;
    const others = leftovers?.get(record);
    if (others?.[0] !== asked) return;
    leftovers?.set(record, others.slice(1));
    this.#goOn(asker);
  }

  #end(partition: Partition, record: Key, decided?: CopiedWrites): void {
    this.#write(
      partition,
      record,
      (base) => endRecord(base, record, decided),
      (wasThere) => wasThere && this.#goOn(partition),
    );
  }

  /** Calls `then` once the write is committed. The record is an argument, so that a quarantine (B4) refuses no other. */
  #write<Result>(
    partition: Partition,
    record: Key,
    work: (base: WriteSet) => Result,
    then: (result: Result) => unknown,
  ): void {
    if (this.#state.replicas[partition] === undefined) return;
    let result: Result;
    const write = (_: unknown, base: WriteSet): Reply => {
      result = work(base);
      return OK;
    };
    const run = { kind: 'write', step: 'settles', write } as const;
    const args = [MIGRATION, Buffer.from(record, 'latin1')];
    this.#deps.data.write(
      this.#client,
      { ...partitionWrite(this.#state, partition, write), args, run },
      (reply) => {
        if (!(reply instanceof Failure)) this.#deps.host.atTurnEnd(() => void then(result));
        return reply;
      },
    );
  }
}
