/**
 * Tracks long-running scripts across the cluster, for BUSY errors and SCRIPT KILL (protocol, L11). Each server
 * announces its own long script, and kills it on request. The servers exchange these items:
 *
 * | item | name | value |
 * | --- | --- | --- |
 * | `long-script` | | the sender's long script, as JSON; empty if it has none |
 * | `kill` | a number | `script` or `function` |
 * | `killed` | that number | empty. Sent only if a script was killed, no later than the acknowledgement of `kill` |
 *
 * A server acknowledges nothing while a script runs. So a kill waits for the next pause of the script, or for its end.
 */
import type { Clock } from '../../../common/runner.ts';
import { type LongScript, type LongScripts, OVERDUE_MS, type ScriptKind } from '../scripting/long-scripts.ts';
import { type Item, itemOf } from '../../mesh/frames.ts';
import type { Mesh } from '../../mesh/mesh.ts';

const KINDS: readonly ScriptKind[] = ['script', 'function'];

export class RunningScripts {
  readonly #mesh: Mesh;
  readonly #after: Clock['after'];
  #own: LongScripts | undefined;
  /** The long scripts of other servers, by server name. */
  readonly #others = new Map<string, LongScript>();
  /** The callbacks of pending kill requests, by number. Each blocks a client, so their count is bounded. */
  readonly #kills = new Map<string, (isKilled: boolean) => void>();
  #number = 0;
  #cancelReview = (): void => undefined;

  constructor(mesh: Mesh, after: Clock['after']) {
    this.#mesh = mesh;
    this.#after = after;
  }

  /** Registers this server's long scripts, and announces their changes from now on. */
  follow(own: LongScripts): void {
    this.#own = own;
    own.onChange = () => this.#announce(own);
  }

  /** A long script that runs at this server or, with `isAnywhere`, at any server. */
  running(isAnywhere: boolean): LongScript | undefined {
    const own = this.#own?.scripts[0];
    return own !== undefined || !isAnywhere ? own : this.#others.values().next().value;
  }

  /** Whether any server has a long script. A cheap check, since it is made for every command. */
  get areAny(): boolean {
    return this.#others.size > 0 || this.#own?.scripts[0] !== undefined;
  }

  /**
   * Kills local long scripts of this kind; if there are none, asks the other servers to kill theirs. `then` is called
   * once, possibly synchronously.
   */
  kill(kind: ScriptKind, then: (isKilled: boolean) => void): void {
    if (this.#own?.kill(kind) === true) return then(true);
    const number = `${(this.#number += 1)}`;
    this.#kills.set(number, then);
    this.#mesh.share(itemOf('kill', number, kind));
    this.#mesh.confirm().whenDone(() => this.#settle(number, false));
  }

  /** Kills this server's long scripts, so that a shutdown does not wait for them. */
  killOwn(): void {
    for (const kind of KINDS) this.#own?.kill(kind);
  }

  /** The items to send to a newly connected peer. */
  get items(): readonly Item[] {
    const script = this.#own?.scripts[0];
    return [itemOf('long-script', '', script === undefined ? '' : JSON.stringify(script))];
  }

  /** Returns false for items of other kinds. */
  heard({ kind, name, value }: Item, peer: string): boolean {
    if (kind === 'long-script') this.#onScript(value.toString('latin1'), peer);
    else if (kind === 'kill') this.#onKill(name.toString('latin1'), value.toString('latin1'), peer);
    else if (kind === 'killed') this.#settle(name.toString('latin1'), true);
    else return false;
    return true;
  }

  /** Forgets the scripts of peers that have gone. */
  review(): void {
    for (const peer of this.#others.keys()) if (!this.#mesh.peers.includes(peer)) this.#others.delete(peer);
  }

  /**
   * Announces this server's long script to the peers. No event fires if a paused script is abandoned, so a timer
   * repeats the announcement after the script should have resumed.
   */
  #announce(own: LongScripts): void {
    this.#cancelReview();
    for (const item of this.items) this.#mesh.share(item);
    if (own.scripts.length > 0)
      this.#cancelReview = this.#after(own.pauseLeftMs + OVERDUE_MS, () => this.#announce(own));
  }

  #onScript(text: string, peer: string): void {
    if (text === '') this.#others.delete(peer);
    else this.#others.set(peer, JSON.parse(text) as LongScript); // Encoded by a peer's `items`.
  }

  #onKill(number: string, arg: string, peer: string): void {
    const kind = KINDS.find((one) => one === arg);
    if (kind !== undefined && this.#own?.kill(kind) === true) this.#mesh.tell(peer, itemOf('killed', number));
  }

  #settle(number: string, isKilled: boolean): void {
    const then = this.#kills.get(number);
    this.#kills.delete(number);
    then?.(isKilled);
  }
}
