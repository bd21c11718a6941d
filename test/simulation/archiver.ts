/**
 * An archiver in a world: the production follower, base reader and replay. It asks whether or not a reply is still
 * owed, so replies come late and twice, and now and then it is away.
 *
 *     complete means complete   a partition that is called so has every entry that an owner had committed when it was asked (A2)
 *     no needless gap           none is declared while a slave that answers has the next entry (A3)
 *     one content               a replay holds what the slaves hold at the same entry (A1, A4, A9)
 */
import { lossEpochOf } from '../../src/common/view.ts';
import { BaseReader } from '../../src/archive/base-reader.ts';
import { type Cut, type Exchange, LogTailer } from '../../src/archive/log-tailer.ts';
import type { Manifest } from '../../src/archive/objects.ts';
import { Replay } from '../../src/archive/replay.ts';
import { invariant } from '../../src/common/invariant.ts';
import { decodeArchiveReply, decodeArchiveView, type Question } from '../../src/common/message/archive.ts';
import { dataSpan } from '../../src/slave/log/store-layout.ts';
import { isAuthority, type Replica } from '../../src/slave/replication/replica.ts';
import { keyOfRecord, valueIn } from '../../src/slave/tables/record.ts';
import { snapshotPart } from '../../src/slave/tables/snapshot-part.ts';
import { MemoryScratch } from '../support/archive/memory-scratch.ts';
import type { Cluster } from './cluster.ts';
import { ask } from './mover.ts';

const EVERYTHING = { records: 1_000_000, bytes: 1 << 30 };
const HEAD = { cluster: '', level: 1 };

const contentOf = (records: readonly { key: string; stored: object }[]): string =>
  JSON.stringify(records.map(({ key, stored }) => [key, stored.value.toString('latin1'), stored.expiresAt]));

interface Base {
  readonly reader: BaseReader;
  readonly tailer: LogTailer;
  readonly parts: Buffer[];
  readonly cuts: Cut[];
  usableAt?: number;
}

export class Archiver {
  readonly counts = { absences: 0, gaps: 0, replays: 0, compared: 0, checksums: 0 };
  readonly #cluster: Cluster;
  readonly #bases: Base[] = [];
  /** What owners held, by the entry up to which they had applied. */
  readonly #contents = new Map<string, string>();
  #view: ReturnType<typeof decodeArchiveView>;
  #tailer: LogTailer | undefined;
  #awayUntil = 0;
  #partsAsked = 0;
  #partOwedUntil = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#go();
  }

  /** Up to when the present log can be restored. */
  get upTo(): number {
    const hasBase = this.#bases.some(({ tailer, usableAt }) => tailer === this.#tailer && usableAt);
    return hasBase ? Math.min(...this.#tailer.tracks.map(({ complete }) => complete)) : 0;
  }

  /** Replays each base backup to some times of its log, and to the end. */
  check(): void {
    this.#cut();
    const { world } = this.#cluster;
    for (const base of this.#bases.filter(({ usableAt }) => usableAt !== undefined)) {
      const end = Math.min(...base.tailer.tracks.map(({ complete }) => complete));
      if (end < base.usableAt) continue;
      for (const at of [base.usableAt, world.between(base.usableAt, end), end]) this.#replay(base, at);
    }
  }

  #go(): void {
    const { world } = this.#cluster;
    world.in(world.between(20, 250), () => this.#go());
    this.#noteContents();
    if (world.now < this.#awayUntil) return;
    if (world.chance(2) && !this.#cluster.isAtPeace) {
      this.#awayUntil = world.now + world.between(100, 2_000);
      this.counts.absences += 1;
    }
    ask(this.#cluster, ['PIAZZA', 'ARCHIVE', 'VIEW'], (reply) => {
      if (!Buffer.isBuffer(reply)) return;
      this.#view = decodeArchiveView(reply.toString());
      (this.#tailer ??= new LogTailer(this.#view)).routes.follow(this.#view);
    });
    if (this.#tailer === undefined) return;
    for (const { id } of this.#view.slaves) this.#poll(id);
    this.#readBase();
  }

  get #now(): number {
    return Math.floor(this.#cluster.world.now);
  }

  #ask(slave: string, question: Question, hear: (exchange: Exchange | undefined) => void): void {
    const askedAt = this.#now;
    ask(this.#cluster, ['PIAZZA', 'ARCHIVE', 'READ', slave, JSON.stringify(question)], (reply) => {
      if (!Array.isArray(reply)) return hear(undefined);
      const decoded = decodeArchiveReply(String(reply[0]));
      invariant(decoded !== undefined, `an answer can be read: ${String(reply[0])}`);
      hear({ slave, question, reply: decoded, entries: reply[3], askedAt, heardAt: this.#now });
    });
  }

  #poll(slave: string): void {
    const tailer = this.#tailer;
    const keep = tailer.tracks.map(({ epoch, seq }, partition) => ({ partition, epoch, seq }));
    if (this.#cluster.world.chance(20)) this.#ask(slave, { cluster: tailer.cluster, keep }, () => undefined);
    const question = tailer.questionFor(slave);
    if (question === undefined) return;
    const committed = this.#owners().map(({ replica: { partition, committed, configuration } }) => [
      partition,
      committed,
      lossEpochOf(configuration),
    ]);
    const hadNext = this.#withNextEntry(tailer);
    this.#ask(slave, question, (exchange) => {
      if (tailer !== this.#tailer) return;
      if (exchange === undefined) return tailer.onFailure(slave, question);
      const before = [...tailer.tracks];
      tailer.onReply(exchange);
      for (const [partition, seq, since] of committed) {
        const track = tailer.tracks[partition];
        const isCalledComplete = track.complete > before[partition].complete && since === track.since;
        invariant(
          !isCalledComplete || track.seq >= seq,
          `partition ${partition} is called complete at entry ${track.seq}, and had ${seq}`,
        );
      }
      if (tailer.gap !== undefined) this.#onGap(tailer, hadNext);
    });
  }

  #onGap(tailer: LogTailer, hadNext: ReadonlySet<string>): void {
    const partition = Number(/partition (\d+) after/.exec(tailer.gap)?.[1] ?? -1);
    const isPrompt = this.#now - (tailer.tracks[partition]?.complete ?? 0) < 10_000;
    const has = [...this.#withNextEntry(tailer)].filter(
      (one) => hadNext.has(one) && one.startsWith(`${partition} `),
    );
    invariant(
      !isPrompt || has.length === 0,
      `a gap is declared, though these have the next entry: ${has.join()}`,
    );
    this.counts.gaps += 1;
    this.#cut();
    this.#tailer = new LogTailer(this.#view);
  }

  /** Partition, position and slave. */
  #withNextEntry({ tracks }: LogTailer): ReadonlySet<string> {
    const known = [...this.#cluster.slaves.values()].filter(({ id }) =>
      this.#view.slaves.some((one) => one.id === id),
    );
    return new Set(
      known.flatMap(({ isUp, state, id, nonce }) =>
        tracks.flatMap((track, partition) => {
          const replica = isUp ? state.replicas[partition] : undefined;
          const has = replica?.log.has(track) === true && replica.committed > track.seq;
          return has ? `${partition} ${track.seq} ${id} ${nonce}` : [];
        }),
      ),
    );
  }

  #cut(): void {
    const cut = this.#tailer?.cut();
    for (const base of this.#bases) if (base.tailer === this.#tailer) base.cuts.push(cut);
  }

  #readBase(): void {
    const tailer = this.#tailer;
    const { world } = this.#cluster;
    if (!tailer.isLocated) return;
    this.#cut();
    let base = this.#bases.at(-1);
    if (base?.tailer !== tailer || (base.usableAt !== undefined && world.chance(2))) {
      this.#bases.push((base = { reader: new BaseReader(tailer), tailer, parts: [], cuts: [] }));
      this.#partOwedUntil = 0;
    }
    base.usableAt ??= base.reader.usableAt;
    if (world.now >= this.#partOwedUntil) this.#readPart(base);
  }

  #readPart(base: Base): void {
    const next = base.reader.isRead ? undefined : base.reader.next();
    if (next === undefined) return;
    const number = (this.#partsAsked += 1);
    this.#partOwedUntil = this.#now + 2_000;
    this.#ask(next.slave, next.question, (exchange) => {
      if (number !== this.#partsAsked) return;
      this.#partOwedUntil = 0;
      if (exchange === undefined || !base.reader.onReply(exchange)) return;
      base.parts.push(exchange.entries);
      if (this.#cluster.world.chance(90)) this.#readPart(base);
    });
  }

  #owners(): readonly { replica: Replica; tables: object }[] {
    return [...this.#cluster.slaves.values()]
      .filter(({ isUp, state }) => isUp && state.host.damage === undefined)
      .flatMap(({ state, process }) =>
        state.replicas.flatMap((replica) =>
          replica && isAuthority(replica, process.clock.monotonic())
            ? { replica, tables: state.host.tables }
            : [],
        ),
      );
  }

  #noteContents(): void {
    for (const { replica, tables } of this.#owners()) {
      const { partition, table } = replica;
      const name = `${partition} ${table.applied.epoch}.${table.applied.seq}`;
      if (!this.#contents.has(name))
        this.#contents.set(name, contentOf(snapshotPart(tables, table, undefined, EVERYTHING).records));
    }
  }

  #replay({ reader: { tracks, highest }, parts, cuts }: Base, at: number): void {
    const store = new MemoryScratch();
    const manifest: Manifest = { ...HEAD, tracks, highest, settings: { time: 0 } };
    const replay = new Replay(store, manifest, at);
    for (const part of parts) replay.takePart(part);
    for (const cut of cuts) replay.takeSegment({ ...HEAD, ...cut }, Buffer.concat(cut.payload));
    replay.end();
    invariant(
      replay.differing.size === 0,
      `partitions ${[...replay.differing].join()} differ from their checkpoints`,
    );
    this.counts.replays += 1;
    this.counts.checksums += replay.compared.size;
    for (const [partition, { id, position }] of replay.tables.entries()) {
      const held = this.#contents.get(`${partition} ${position.epoch}.${position.seq}`);
      if (held === undefined) continue;
      const { from, to } = dataSpan(id);
      const records = store.range(from, to, EVERYTHING);
      const found = records.map((one) => ({ key: keyOfRecord(one), stored: valueIn(one.key, one.value) }));
      invariant(
        contentOf(found) === held,
        `the replay of partition ${partition} differs at entry ${position.seq}`,
      );
      this.counts.compared += 1;
    }
  }
}
