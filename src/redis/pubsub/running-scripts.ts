/**
 * The long scripts of all servers (protocol, L11): each server tells the others of its own, and kills them when it is asked to.
 *
 * | item | name | value |
 * | --- | --- | --- |
 * | `long-script` | | the sender's long script, as JSON; empty if it has none |
 * | `kill` | a number | `script` or `function` |
 * | `killed` | that number | none. It is sent only if there was such a script, and no later than the acknowledgement |
 *
 * A server acknowledges nothing while a script runs. So a kill waits for the next pause of the script, or for its end.
 */
import type { Clock } from '../../common/runner.ts';
import { type LongScript, type LongScripts, OVERDUE_MS, type ScriptKind } from '../scripting/long-scripts.ts';
import { type Item, itemOf } from './frames.ts';
import type { Mesh } from './mesh.ts';

const KINDS: readonly ScriptKind[] = ['script', 'function'];

export class RunningScripts {
  readonly #mesh: Mesh;
  readonly #after: Clock['after'];
  #own: LongScripts | undefined;
  /** The long scripts of other servers, by server name. */
  readonly #others = new Map<string, LongScript>();
  /** The callbacks of the open kill requests, by number. A client waits for each, which bounds them. */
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

  /** False if `running` is certainly undefined. Every command asks this. */
  get areAny(): boolean {
    return this.#others.size > 0 || this.#own?.scripts[0] !== undefined;
  }

  /** Kills the long scripts of this kind here, or else at the other servers. `then` is called once, perhaps before this returns. */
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
   * Tells the peers of this server's long script. No event fires if a paused script is never resumed, so this repeats
   * when it would be overdue.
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

  #onKill(number: string, word: string, peer: string): void {
    const kind = KINDS.find((one) => one === word);
    if (kind !== undefined && this.#own?.kill(kind) === true) this.#mesh.tell(peer, itemOf('killed', number));
  }

  #settle(number: string, isKilled: boolean): void {
    const then = this.#kills.get(number);
    this.#kills.delete(number);
    then?.(isKilled);
  }
}
