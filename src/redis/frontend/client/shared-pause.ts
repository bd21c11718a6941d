/**
 * The version of CLIENT PAUSE in a cluster (protocol, M6). Servers send the pause state to each server that they
 * meet. Every PAUSE and UNPAUSE raises the version, so that a server that missed an UNPAUSE cannot reinstate the pause.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { type Item, itemOf, numberIn } from '../../mesh/frames.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import type { ClientPause } from './client-pause.ts';

const isAboutPause = (arg: Buffer = EMPTY): boolean => isKeyword(arg, 'pause') || isKeyword(arg, 'unpause');

export class SharedPause {
  readonly #pause: ClientPause;
  /** The pause that gateways have ordered. A slave's own CLIENT PAUSE and UNPAUSE concern no other server. */
  readonly #ordered: ClientPause;
  #version = 0;

  constructor(pause: ClientPause) {
    this.#pause = pause;
    this.#ordered = pause.another();
  }

  /** What a gateway sends. */
  get item(): Item {
    return this.#itemOf(this.#pause);
  }

  /** What a slave sends, so that a pause outlasts a restart of all gateways. */
  get relayedItem(): Item {
    return this.#itemOf(this.#ordered);
  }

  #itemOf({ state: { leftMs, isForAll } }: ClientPause): Item {
    return itemOf('pause', `${this.#version}`, `${leftMs} ${isForAll ? 'all' : 'write'}`);
  }

  /**
   * The version to send with a subcommand of CLIENT that has run here. A new one is at least the time, since slaves
   * remember theirs through a restart of all gateways.
   */
  versionFor(subcommand: Buffer | undefined, wallMs: number): number {
    if (isAboutPause(subcommand)) this.#version = Math.max(this.#version + 1, Math.floor(wallMs));
    return this.#version;
  }

  /** Notes another server's CLIENT command, which has the version in place of its name. */
  noteCommand(args: readonly Buffer[]): void {
    const [version = EMPTY, subcommand = EMPTY] = args;
    if (!isAboutPause(subcommand)) return;
    this.#version = Math.max(this.#version, numberIn(version) ?? 0);
    if (isKeyword(subcommand, 'pause')) this.#ordered.pause(args);
    else this.#ordered.unpause();
  }

  heard({ name, value }: Item): void {
    const version = numberIn(name) ?? 0;
    if (version <= this.#version) return;
    this.#version = version;
    const [leftMs, mode] = value.toString('latin1').split(' ');
    for (const pause of [this.#pause, this.#ordered])
      pause.adopt({ leftMs: Number(leftMs), isForAll: mode === 'all' });
  }
}
