/**
 * MONITOR: the clients that see the commands of all others. A command is shown by the machine whose client has sent it, which
 * sends the line to those machines that have said that they have monitors.
 *
 * | item | value |
 * | --- | --- |
 * | `monitors` | `yes` while the sender has any |
 * | `seen` | a line, in RESP |
 * | `unseen` | none: the receiver was too slow for a line. It disconnects its monitors, as it does those that do not read |
 */
import { Simple } from '../../../common/reply.ts';
import { encodeReply } from '../../protocol/writer.ts';
import { type Item, itemOf } from '../../pubsub/frames.ts';
import type { PubSub } from '../../pubsub/pubsub.ts';
import { monitorLine, type Seen } from '../info/monitor-line.ts';
import type { Session } from '../session.ts';

/** No connection takes a longer line, and it could be too long for a string. */
const COMMAND_BYTES_MAX = 64 << 20;

export class Monitors {
  /** Whether other machines hear of these monitors. */
  isShared = false;
  readonly #pubsub: PubSub;
  readonly #own = new Set<Session>();
  /** The other machines that have some. */
  readonly #machines = new Set<string>();

  constructor(pubsub: PubSub) {
    this.#pubsub = pubsub;
  }

  /** Whether anybody wants to see the commands of this machine. */
  get areAny(): boolean {
    return this.#own.size > 0 || this.#machines.size > 0;
  }

  get item(): Item {
    return itemOf('monitors', '', this.#own.size > 0 ? 'yes' : '');
  }

  has(client: Session): boolean {
    return this.#own.has(client);
  }

  add(client: Session): void {
    this.#own.add(client);
    this.#announce();
  }

  delete(client: Session): void {
    if (this.#own.delete(client)) this.#announce();
  }

  show(seen: Seen): void {
    if (seen.args.reduce((sum, { length }) => sum + length, 0) > COMMAND_BYTES_MAX) return this.#skip();
    const line = monitorLine(seen);
    if (line === undefined) return;
    const bytes = encodeReply(new Simple(line), 2);
    for (const monitor of this.#own) monitor.push(bytes);
    const { machines } = this.#pubsub;
    for (const machine of this.#machines)
      if (machines.isCongested(machine)) this.#cutOffAt(machine);
      else machines.tell(machine, { ...itemOf('seen'), value: bytes });
  }

  heard({ kind, value }: Item, machine: string): void {
    if (kind === 'seen') for (const monitor of this.#own) monitor.push(value);
    else if (kind === 'unseen') this.#cutOff();
    else if (kind === 'monitors' && value.length > 0) this.#machines.add(machine);
    else if (kind === 'monitors') this.lost(machine);
  }

  lost(machine: string): void {
    this.#machines.delete(machine);
  }

  #announce(): void {
    if (this.isShared) this.#pubsub.mesh.share(this.item);
  }

  /** No monitor misses a command without noticing. */
  #skip(): void {
    this.#cutOff();
    for (const machine of this.#machines) this.#cutOffAt(machine);
  }

  #cutOffAt(machine: string): void {
    this.#machines.delete(machine);
    this.#pubsub.machines.tell(machine, itemOf('unseen'));
  }

  #cutOff(): void {
    for (const monitor of this.#own) {
      monitor.closeAfterReplies();
      this.delete(monitor);
    }
  }
}
