/**
 * Handles clients that block at this slave through a gateway ("waiters"), using the protocol of
 * `redis/frontend/blocking/link-messages.ts`. A *delivery* is the numbered reply that serves a waiter. It is cached
 * until the gateway confirms it.
 */
import { type Partition, partition as partitionAt } from '../../../common/ids.ts';
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import type { Clock } from '../../../common/runner.ts';
import { partitionOfKey, UNSHARDED } from '../../../common/slot.ts';
import { encodeNotice, type Notice, WOKEN } from '../../../redis/frontend/blocking/link-messages.ts';
import { checkCommand } from '../../../redis/commands/check.ts';
import { partitionIn } from '../../../redis/resp/parse/partition-args.ts';
import { encodeReply } from '../../../redis/resp/writer.ts';
import type { Answering } from '../../../redis/frontend/session/local-slave.ts';
import { type DedupTable, deliveriesOf, type Sender } from '../../log/dedup-table.ts';
import { waitersOf } from '../../replication/role.ts';
import { badNumber, numberIn } from '../links/greeting.ts';
import type { Client } from '../links/client.ts';
import type { DataCommands, DataHost } from '../commands/data-commands.ts';
import { partitionWrite } from '../../request.ts';
import { dedupTableOf } from '../writes/write-batch.ts';
import type { BlockingCommands, Caller } from './blocking-commands.ts';
import { isInDoubt } from '../requests/waking.ts';
import type { Delivery, GatewayLink, Waiter } from '../../owner-state/waiters.ts';

/**
 * The timeout of a liveness probe to a gateway. Writes that would wake its clients wait for the probe. On timeout, the
 * gateway's waiters are dropped.
 */
export const PROBE_MS_MAX = 250;

const notBlocking = new Failure('ERR PIAZZA BLOCK needs a blocking command');

export interface Notified extends Answering {
  /** Sends the gateway an out-of-band notice, ahead of any pending replies. */
  notify(bytes: Buffer): void;
}

type SlaveClient = Client<Notified>;

interface Link extends GatewayLink {
  readonly client: SlaveClient;
  /** The gateway's waiters, by id. */
  readonly waiters: Map<number, Waiter>;
  /**
   * The partitions for which the gateway was told that waiters were dropped, and has not yet responded with UNBLOCKALL.
   */
  readonly told: Set<Partition>;
  stopProbe: () => void;
}

/** The parsed arguments `partition number`, and the link on which they arrived. */
interface Place {
  readonly link: Link;
  readonly partition: Partition;
  readonly number: number;
}

export class GatewayWaiters {
  readonly #host: DataHost;
  readonly #data: DataCommands;
  readonly #blocking: BlockingCommands;
  readonly #clock: Pick<Clock, 'after'>;
  readonly #links = new Map<SlaveClient, Link>();

  constructor(host: DataHost, data: DataCommands, blocking: BlockingCommands, clock: Pick<Clock, 'after'>) {
    this.#host = host;
    this.#data = data;
    this.#blocking = blocking;
    this.#clock = clock;
  }

  /** `PIAZZA BLOCK id since command …`, or `PIAZZA AWAIT` with the same arguments for a part. */
  block(client: SlaveClient, [idArg, sinceArg, ...args]: readonly Buffer[], isPart = false): void {
    const link = this.#linkOf(client);
    const id = numberIn(idArg);
    const since = numberIn(sinceArg);
    if (link === undefined || id === undefined || since === undefined)
      return client.connection.reply(badNumber);
    const checked = checkCommand(args);
    if (checked instanceof Failure || checked.spec.blocks === undefined)
      return client.connection.reply(notBlocking);
    // Copy the arguments, since a request's buffer is valid only during this turn.
    const command = { spec: checked.spec, args: args.map((arg) => Buffer.from(arg)) };
    const woken = isPart ? (part: Waiter): void => this.#tellWoken(link, part) : undefined;
    const waiter = this.#blocking.waiterOf(client, command, { woken, ...this.#callerOf(link, id, since) });
    link.waiters.set(id, waiter);
    this.#blocking.send(client, command, waiter);
  }

  #callerOf(link: Link, id: number, since: number): Caller {
    const dropped = (waiter: Waiter): void => this.#tellDropped(link, this.#partitionOf(waiter));
    const served = (waiter: Waiter, reply: Reply): void => {
      if (reply !== OK || waiter.delivery === undefined) dropped(waiter);
      else tell(link, { kind: 'served', partition: this.#partitionOf(waiter), ...waiter.delivery });
    };
    const ended = (waiter: Waiter): void => {
      if (link.waiters.get(id) === waiter) link.waiters.delete(id);
    };
    return { gateway: link, id, since, served, dropped, ended };
  }

  /** A wake-up is not cached: a gateway that may have missed one queues its parts again (W14). */
  #tellWoken(link: Link, part: Waiter): void {
    if (part.delivery !== undefined) return;
    part.delivery = { number: 0, bytes: encodeReply([part.id, WOKEN], 2) };
    tell(link, { kind: 'served', partition: this.#partitionOf(part), ...part.delivery });
  }

  /** `PIAZZA UNBLOCK id`. A part whose keys may have something is woken, so that its client gets no false nil. */
  unblock(client: SlaveClient, [arg]: readonly Buffer[]): Reply {
    const id = numberIn(arg);
    if (id === undefined) return badNumber;
    const link = this.#links.get(client);
    const waiter = link?.waiters.get(id);
    if (link === undefined || waiter === undefined) return OK;
    const replica = waiter.isPart ? this.#host.state.replicas[this.#partitionOf(waiter)] : undefined;
    if (replica !== undefined && isInDoubt(replica, waiter)) this.#tellWoken(link, waiter);
    this.#blocking.forget(waiter);
    return OK;
  }

  /**
   * `PIAZZA DELIVERED partition` returns the number of the last reply delivered to this gateway's blocked clients. It
   * runs as a write, so that it is answered after those deliveries.
   */
  delivered(client: SlaveClient, [index]: readonly Buffer[]): void {
    const partition = this.#partitionIn(index);
    const link = this.#linkOf(client);
    if (partition instanceof Failure || link === undefined) return client.connection.reply(badNumber);
    const write = (): Reply => this.#dedupTableOf(partition)?.doneBy(deliveriesOf(link.sender)) ?? 0;
    this.#data.write(client, partitionWrite(this.#host.state, partition, write));
  }

  /**
   * `PIAZZA UNBLOCKALL partition heard` ends all of the gateway's waits at the partition, and resends the deliveries
   * numbered above `heard`.
   */
  unblockAll(client: SlaveClient, args: readonly Buffer[]): void {
    const place = this.#placeIn(client, args);
    if (place instanceof Failure) return client.connection.reply(place);
    const { link, partition, number: heard } = place;
    let cached: readonly Delivery[] = [];
    const write = (): Reply => {
      this.#unblockAll(link, partition);
      const sender = deliveriesOf(link.sender);
      const done = this.#dedupTableOf(partition)?.doneBy(sender) ?? 0;
      cached = this.#dedupTableOf(partition)?.cachedAfter(sender, heard) ?? [];
      return [done, Number(heard + cached.length >= done)];
    };
    // Resend the cached deliveries only with the reply, when they are known to be committed.
    const finish = (reply: Reply): Reply => {
      if (!(reply instanceof Failure))
        for (const one of cached) tell(link, { kind: 'served', partition, ...one });
      return reply;
    };
    this.#data.write(client, partitionWrite(this.#host.state, partition, write), finish);
  }

  /** Removes a gateway's waiters, including those on an old link that this slave has not yet seen close. */
  #unblockAll(link: Link, partition: Partition): void {
    const replica = this.#host.state.replicas[partition];
    link.told.delete(partition);
    for (const waiter of (replica && waitersOf(replica)?.all) ?? []) {
      if (waiter.gateway === link) this.#blocking.forget(waiter);
      else if (waiter.gateway?.sender.writer === link.sender.writer) this.#blocking.withdraw(waiter);
    }
  }

  /** `PIAZZA SERVED [partition number]` says that the gateway is alive, and confirms the deliveries up to `number`. */
  served(client: SlaveClient, args: readonly Buffer[]): Reply {
    const place = args.length === 0 ? undefined : this.#placeIn(client, args);
    if (place === undefined || place instanceof Failure) return place ?? OK;
    this.#data.hear(place.partition, deliveriesOf(place.link.sender), place.number);
    return OK;
  }

  /** Records that a gateway is alive. Call it whenever commands arrive from a client. */
  heard(client: SlaveClient): void {
    const link = client.isServer ? this.#links.get(client) : undefined;
    if (link === undefined) return;
    link.heardAt = this.#host.now();
    this.#endProbe(link);
  }

  closed(client: SlaveClient): void {
    const link = this.#links.get(client);
    if (link === undefined) return;
    this.#links.delete(client);
    this.#data.stopListening(link.ticket);
    for (const waiter of link.waiters.values()) this.#blocking.forget(waiter);
    this.#endProbe(link);
  }

  #probe(link: Link, partition: Partition): void {
    if (!link.isProbed) return;
    tell(link, { kind: 'probe', partition });
    link.stopProbe();
    // Read pending input first: if this slave has stalled, the probe's reply may still be in the socket.
    const giveUp = (): void => this.#host.atTurnEnd(() => this.#onSilent(link));
    link.stopProbe = this.#clock.after(PROBE_MS_MAX, giveUp);
  }

  #onSilent(link: Link): void {
    if (!link.isProbed || this.#host.now() - link.heardAt < PROBE_MS_MAX) return;
    for (const waiter of link.waiters.values())
      if (waiter.blocked !== undefined) this.#blocking.withdraw(waiter);
    this.#endProbe(link);
  }

  #endProbe(link: Link): void {
    if (!link.isProbed) return;
    link.isProbed = false;
    link.stopProbe();
    if (this.#host.state.probing.size > 0) this.#blocking.wakeMachine();
  }

  #tellDropped(link: Link, partition: Partition): void {
    if (link.told.has(partition)) return;
    link.told.add(partition);
    tell(link, { kind: 'dropped', partition });
  }

  /** The client's link, created on first use. Undefined if the client is not a gateway. */
  #linkOf(client: SlaveClient): Link | undefined {
    const sender = client.order?.sender;
    return this.#links.get(client) ?? (sender && this.#open(client, sender));
  }

  #open(client: SlaveClient, sender: Sender): Link {
    const link: Link = {
      client,
      sender,
      ticket: this.#data.listen((index) => this.#probe(link, partitionAt(Number(index)))),
      heardAt: this.#host.now(),
      isProbed: false,
      waiters: new Map(),
      told: new Set(),
      stopProbe: () => undefined,
    };
    this.#links.set(client, link);
    return link;
  }

  #placeIn(client: SlaveClient, [index, arg]: readonly Buffer[]): Place | Failure {
    const partition = this.#partitionIn(index);
    if (partition instanceof Failure) return partition;
    const link = this.#linkOf(client);
    const number = numberIn(arg);
    return link === undefined || number === undefined ? badNumber : { link, partition, number };
  }

  #partitionIn(arg: Buffer | undefined): Partition | Failure {
    return partitionIn(arg, this.#host.state.view?.settings.partitions);
  }

  #partitionOf({ keys: [key] }: Waiter): Partition {
    return key === undefined
      ? partitionAt(0)
      : partitionOfKey(key, this.#host.state.view?.settings ?? UNSHARDED);
  }

  #dedupTableOf(partition: Partition): DedupTable | undefined {
    const replica = this.#host.state.replicas[partition];
    return replica && dedupTableOf(replica);
  }
}

const tell = ({ client }: Link, notice: Notice): void => client.connection.notify(encodeNotice(notice));
