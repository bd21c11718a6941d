/**
 * The clients that have run MONITOR. The server that receives a command formats its line (`monitor-feed.ts`), and sends
 * the line to every server that has announced monitors. Servers exchange these items:
 *
 * | item | value |
 * | --- | --- |
 * | `monitors` | `yes` while the sender has monitors |
 * | `seen` | MONITOR lines, in RESP |
 * | `unseen` | empty. Lines were dropped, so the receiver must disconnect its monitors |
 */
import { isList, type Reply } from '../../../common/reply.ts';
import { type Item, itemOf } from '../../mesh/frames.ts';
import type { PubSub } from '../pubsub/pubsub.ts';
import type { Session } from '../session/session.ts';
import { ScriptTraces, traceNameOf } from './script-traces.ts';

/**
 * How long to wait for a script's trace (the commands that it called). The server that ran the script answers at once,
 * unless it is busy with another script.
 */
const TRACE_WAIT_MS = 10_000;

export class Monitors {
  /** Whether the local monitors are announced to other servers. */
  isShared = false;
  readonly #pubsub: PubSub;
  readonly #own = new Set<Session>();
  /** The other machines that have monitors. */
  readonly #machines = new Set<string>();
  readonly #traces = new ScriptTraces();

  constructor(pubsub: PubSub) {
    this.#pubsub = pubsub;
  }

  /** Whether there is any monitor, on this server or another. */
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

  /** Sends the lines to all monitors, with the Unix time `nowMs` as their timestamp. */
  show(lines: readonly string[], nowMs: number): void {
    if (lines.length === 0) return;
    const time = (nowMs / 1_000).toFixed(6);
    const bytes = Buffer.from(lines.map((line) => `+${time} ${line}\r\n`).join(''));
    for (const monitor of this.#own) monitor.push(bytes);
    const { machines } = this.#pubsub;
    for (const machine of this.#machines)
      if (machines.isCongested(machine)) this.#cutOffAt(machine);
      else machines.tell(machine, { ...itemOf('seen'), value: bytes });
  }

  /** Stores the MONITOR lines of the commands that a script has called at this machine. */
  keepTrace(args: readonly Buffer[], lines: readonly string[], nowMs: number): void {
    if (!this.#traces.keep(traceNameOf(args), lines, nowMs)) this.skip();
  }

  /** Fetches a script's trace. `then` gets no lines if the script has not run, or its machine has died since. */
  fetchTrace(args: readonly Buffer[], then: (lines: readonly string[]) => void): void {
    const name = traceNameOf(args);
    const own = this.#traces.take(name);
    if (own !== undefined || !this.isShared) return then(own ?? []);
    const argv = ['trace', name].map((arg) => Buffer.from(arg));
    this.#pubsub.machines.ask({ args: argv, waitMs: TRACE_WAIT_MS, isConclusive: isList }, ({ replies }) =>
      then((replies.find(isList) ?? []).filter((line) => Buffer.isBuffer(line)).map(String)),
    );
  }

  /** Answers another machine's request for a trace. */
  traceNamed(name: string): Reply {
    return this.#traces.take(name)?.map((line) => Buffer.from(line)) ?? 0;
  }

  heard({ kind, value }: Item, machine: string): void {
    if (kind === 'seen') for (const monitor of this.#own) monitor.push(value);
    else if (kind === 'unseen') this.#cutOff();
    else if (kind === 'monitors' && value.length > 0) this.#machines.add(machine);
    else if (kind === 'monitors') this.lost(machine);
  }

  lost(machine: string): void {
    this.#machines.delete(machine);
    if (!this.areAny) this.#traces.clear();
  }

  #announce(): void {
    if (!this.areAny) this.#traces.clear();
    if (this.isShared) this.#pubsub.mesh.share(this.item);
  }

  /** Disconnects all monitors when something is too long to show, so that none misses a command without noticing. */
  skip(): void {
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
