/**
 * Spreads ACL users between servers. A server that is cut off from the leader but reaches others keeps serving, so it
 * gets the users from them (S2). Servers announce the version of their users (`users-version`). A server that stays
 * behind asks for the newer users (`users-wanted`), and a peer sends them (`users`).
 *
 *     users-version ─► still behind after a moment? ─► users-wanted ─► users
 */
import type { Clock } from '../../common/runner.ts';
import { type Item, itemOf, numberIn } from './frames.ts';

/** Usually the leader's own message comes within this time. */
const LEADER_WAIT_MS = 500;

export class SharedUsers {
  onLearned: (lines: readonly string[]) => void = () => undefined;
  readonly #share: (item: Item) => void;
  readonly #after: Clock['after'];
  #version = 0;
  #text = '';
  #isAnnouncing = false;
  /** The highest version that a peer has announced, while we wait for the leader to send it. */
  #awaited: number | undefined;

  constructor(share: (item: Item) => void, after: Clock['after']) {
    this.#share = share;
    this.#after = after;
  }

  /** The items to send to a newly connected peer. */
  get items(): readonly Item[] {
    return this.#version === 0 ? [] : [itemOf('users-version', `${this.#version}`)];
  }

  /** Records the users that the leader has sent. */
  told(version: number, lines: readonly string[]): void {
    const before = this.#text;
    [this.#version, this.#text] = [version, lines.join('\n')];
    if (before !== '' && before !== this.#text) this.#announce();
  }

  heard({ kind, name, value }: Item): void {
    const version = numberIn(name) ?? 0;
    if (kind === 'users-version' && version > this.#version) this.#await(version);
    else if (kind === 'users-version' && version < this.#version) this.#announceLater();
    else if (kind === 'users-wanted' && version < this.#version)
      this.#share(itemOf('users', `${this.#version}`, this.#text));
    else if (kind === 'users' && version > this.#version) {
      [this.#version, this.#text] = [version, value.toString('latin1')];
      this.onLearned(this.#text.split('\n'));
    }
  }

  #announce(): void {
    for (const item of this.items) this.#share(item);
  }

  /** Announces our version after a delay, once for all peers that are behind. */
  #announceLater(): void {
    if (this.#isAnnouncing) return;
    this.#isAnnouncing = true;
    this.#after(LEADER_WAIT_MS, () => {
      this.#isAnnouncing = false;
      this.#announce();
    });
  }

  #await(version: number): void {
    if (this.#awaited === undefined) this.#after(LEADER_WAIT_MS, () => this.#ask());
    this.#awaited = Math.max(version, this.#awaited ?? 0);
  }

  #ask(): void {
    if ((this.#awaited ?? 0) > this.#version) this.#share(itemOf('users-wanted', `${this.#version}`));
    this.#awaited = undefined;
  }
}
