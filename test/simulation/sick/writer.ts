/**
 * A client that writes to one partition after the other through one gateway, and measures how it is served. Its keys are its
 * own, and no part of the history.
 *
 * Invariants
 *   1. What it is told `OK` for has been on the disks of as many slaves as the settings ask for.
 */
import type { SlaveId } from '../../../src/common/ids.ts';
import { invariant } from '../../../src/common/invariant.ts';
import { Failure, type Reply } from '../../../src/common/reply.ts';
import { partitionOf } from '../../../src/common/slot.ts';
import type { Change } from '../../../src/common/store/ordered-store.ts';
import { replicasMinOf } from '../../../src/common/view.ts';
import { logSpan } from '../../../src/slave/log/store-layout.ts';
import type { Cluster } from '../cluster.ts';
import type { Connection } from '../connection.ts';
import { slotOfName } from '../databases.ts';
import type { GatewayDispatcher } from '../gateway-dispatcher.ts';

const EVERYTHING = { records: 1_000_000, bytes: 1 << 30 };

const THINKING_MS = 100;

/** A gateway's clock may be a little fast. */
const TIMEOUT_SHARE = 0.99;

/** Every so many-th value needs a full packet. The number shares no factor with that of the partitions. */
const LARGE_EVERY = 3;
const LARGE_BYTES = 1_500;

interface Write {
  /** How its value begins. No other one does. */
  readonly mark: string;
  readonly sentAt: number;
  readonly disks: Set<SlaveId>;
}

export class Writer {
  readonly name: string;
  readonly gateway: GatewayDispatcher;
  /** When it heard each `OK`. */
  readonly acknowledged: number[] = [];
  /** The latest error, or the end of its connection. */
  trouble: { readonly at: number; readonly text: string; readonly isTimeout: boolean } | undefined;
  isStopped = false;
  readonly #cluster: Cluster;
  readonly #keys: readonly string[];
  #connection: Connection | undefined;
  #write: Write | undefined;
  #sent = 0;

  constructor(cluster: Cluster, name: string, gateway: GatewayDispatcher) {
    this.#cluster = cluster;
    this.name = name;
    this.gateway = gateway;
    const { partitions } = cluster.settings;
    this.#keys = Array.from({ length: partitions }, (_, index) => keyIn(index, partitions, name));
    cluster.diskWatchers.push((slave, changes) => this.#onStored(slave, changes));
    this.#look();
  }

  /** How many writes were acknowledged in the time before now. */
  countIn(ms: number): number {
    const from = this.#cluster.world.now - ms;
    return this.acknowledged.length - 1 - this.acknowledged.findLastIndex((at) => at < from);
  }

  #look(): void {
    if (this.isStopped) return;
    const { world } = this.#cluster;
    if (this.#connection?.isOpen === false) {
      this.trouble = { at: world.now, text: 'the end of its connection', isTimeout: false };
      this.#connection = this.#write = undefined;
    }
    if (this.#write === undefined && this.gateway.isUp) this.#send();
    world.in(THINKING_MS, () => this.#look());
  }

  #send(): void {
    const { gateway } = this;
    const connection = (this.#connection ??= gateway.accept((reply) => this.#hear(reply)));
    const mark = `<${this.name} ${(this.#sent += 1)}>`;
    this.#write = { mark, sentAt: this.#cluster.world.now, disks: new Set() };
    const { length } = this.acknowledged;
    const value = length % LARGE_EVERY === 0 ? mark.padEnd(LARGE_BYTES, '.') : mark;
    const args = ['SET', this.#keys[length % this.#keys.length] ?? '', value].map((word) =>
      Buffer.from(word),
    );
    connection.carry(() => gateway.process.to(() => gateway.take(connection, args)));
  }

  #hear(reply: Reply): void {
    const { world, settings } = this.#cluster;
    const write = this.#write;
    invariant(write, 'only what was asked is answered');
    this.#write = undefined;
    if (reply instanceof Failure) {
      const isTimeout = world.now >= write.sentAt + TIMEOUT_SHARE * settings.requestTimeoutMs;
      this.trouble = { at: world.now, text: reply.text, isTimeout };
      return;
    }
    this.acknowledged.push(world.now);
    if (write.disks.size < replicasMinOf(settings)) this.#searchLogs(write);
    invariant(
      write.disks.size >= replicasMinOf(settings),
      () =>
        `${write.mark} is acknowledged, and is only on the disk of ${[...write.disks].join(', ') || 'nobody'}`,
    );
  }

  /** A commit may outlive a crash although nobody was told that it is durable. */
  #searchLogs({ mark, disks }: Write): void {
    for (const { id, directory } of this.#cluster.slaves.values()) {
      const records = directory.log.range(logSpan.from, logSpan.to, EVERYTHING);
      if (records.some(({ value }) => value.includes(mark))) disks.add(id);
    }
  }

  #onStored(slave: SlaveId, changes: readonly Change[]): void {
    const write = this.#write;
    if (write === undefined || write.disks.has(slave)) return;
    if (changes.some((change) => change.kind === 'put' && change.value.includes(write.mark)))
      write.disks.add(slave);
  }
}

function keyIn(partition: number, partitions: number, name: string): string {
  for (let number = 0; ; number += 1) {
    const key = `writer-${name}-${number}`;
    if (partitionOf(slotOfName(key), partitions) === partition) return key;
  }
}
