/**
 * A client that moves into one partition, and as badly as can be: it forgets what it has sent, and its old batches come again late.
 *
 * Batch `n` counts, and writes a key and a field whose time is over, as that of a dump that took long. It prolongs those of an earlier
 * batch, as the source did in time.
 */
import type { Reply } from '../../src/common/reply.ts';
import { partitionOf, slotOf } from '../../src/common/slot.ts';
import { packedPieces } from '../../src/redis/frontend/transactions/packed-commands.ts';
import type { Cluster } from './cluster.ts';

export const MOVE_ID = 'one';

/** After so many batches a key is prolonged. */
export const LAG = 5;

const [PAST, FUTURE] = [1_000, 4e12];

/** Sends a command on a connection of its own, to any gateway. There may be no reply. */
export function ask(
  cluster: Cluster,
  argv: readonly (Buffer | string)[],
  hear: (reply: Reply) => void,
): void {
  const { gateway } = cluster;
  if (!gateway.isUp) return;
  const connection = gateway.accept((reply) => {
    gateway.hangUp(connection);
    hear(reply);
  });
  const args = argv.map((arg) => Buffer.from(arg));
  gateway.process.to(() => gateway.take(connection, args));
}

export class Mover {
  /** The highest that it has heard. */
  appliedOffset = 0;
  /** What cannot be. */
  readonly complaints: string[] = [];
  readonly tag: string;
  readonly #cluster: Cluster;
  #last = Infinity;

  constructor(cluster: Cluster, name: string) {
    this.#cluster = cluster;
    this.tag = `{${name}}`;
    this.#go();
  }

  get isDone(): boolean {
    return this.appliedOffset === this.#last;
  }

  /** One more batch is the last one. */
  finish(): void {
    this.#last = this.appliedOffset + 1;
  }

  #go(): void {
    if (this.isDone) return;
    const { world } = this.#cluster;
    const from = this.appliedOffset;
    this.#send(from);
    if (world.chance(30)) world.in(world.between(1, 3_000), () => this.#send(from));
    if (world.chance(30)) this.#disturb(from);
    world.in(world.between(5, 200), () => this.#go());
  }

  #send(from: number): void {
    const { tag } = this;
    const commands = [
      `INCR ${tag}count`,
      `SET ${tag}session${from} s PXAT ${PAST}`,
      `HSETEX ${tag}hash PXAT ${PAST} FIELDS 1 ${from} v`,
      `PEXPIREAT ${tag}session${from - LAG} ${FUTURE}`,
      `HPEXPIREAT ${tag}hash ${FUTURE} FIELDS 1 ${from - LAG}`,
    ].map((line) => ({ database: 0, args: line.split(' ') }));
    const partition = partitionOf(slotOf(tag), this.#cluster.settings.partitions);
    const head = `PIAZZA APPLY ${MOVE_ID} ${tag} ${partition} ${from} ${from + 1}`.split(' ');
    const known = this.appliedOffset;
    ask(this.#cluster, [...head, ...packedPieces(commands)], (reply) => {
      if (typeof reply !== 'number') return;
      if (reply < known) this.complaints.push(`the mark of ${tag} fell from ${known} to ${reply}`);
      this.appliedOffset = Math.max(this.appliedOffset, reply);
    });
  }

  /** An application is there too early. */
  #disturb(from: number): void {
    const { tag } = this;
    ask(this.#cluster, ['EXISTS', `${tag}session${from - 1}`, `${tag}hash`], () => undefined);
    ask(this.#cluster, ['PEXPIREAT', `${tag}count`, `${FUTURE}`], (reply) => {
      // One that was held up may be done after the end.
      if (reply === 1 && !this.isDone) this.complaints.push(`a client has written ${tag}count`);
    });
  }
}
