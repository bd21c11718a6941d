/**
 * The version of CLIENT PAUSE in a cluster (protocol, M6). Gateways send their pause state to each server that they
 * meet. Every PAUSE and UNPAUSE raises the version, so that a gateway that missed an UNPAUSE cannot reinstate the pause.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { type Item, itemOf, numberIn } from '../../mesh/frames.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import type { ClientPause } from './client-pause.ts';

const isAboutPause = (arg: Buffer = EMPTY): boolean => isKeyword(arg, 'pause') || isKeyword(arg, 'unpause');

export class SharedPause {
  readonly #pause: ClientPause;
  #version = 0;

  constructor(pause: ClientPause) {
    this.#pause = pause;
  }

  get item(): Item {
    const { leftMs, isForAll } = this.#pause.state;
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
  noteCommand([version = EMPTY, subcommand]: readonly Buffer[]): void {
    if (isAboutPause(subcommand)) this.#version = Math.max(this.#version, numberIn(version) ?? 0);
  }

  heard({ name, value }: Item): void {
    const version = numberIn(name) ?? 0;
    if (version <= this.#version) return;
    this.#version = version;
    const [leftMs, mode] = value.toString('latin1').split(' ');
    this.#pause.adopt({ leftMs: Number(leftMs), isForAll: mode === 'all' });
  }
}
