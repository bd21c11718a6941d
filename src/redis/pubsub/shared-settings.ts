/**
 * A `CONFIG SET` of a setting that has an effect (`session/config/tuning.ts`) holds at all servers.
 *
 * Each has a version, which rises when it is set at whichever server. Of two values with one version, the greater text counts.
 * A server that starts gets them from the others, so they last until all have stopped.
 */
import type { Settings } from '../session/config/settings.ts';
import { EVENTS } from '../session/config/tuning.ts';
import { type Item, itemOf, numberIn } from './frames.ts';

export class SharedSettings {
  readonly #settings: Settings;
  readonly #versions = new Map<string, number>();

  constructor(settings: Settings, share: (item: Item) => void) {
    this.#settings = settings;
    settings.onTuned = (name) => {
      this.#versions.set(name, (this.#versions.get(name) ?? 0) + 1);
      share(this.#itemOf(name));
    };
  }

  /** For a peer that is met. */
  get items(): readonly Item[] {
    return Array.from(this.#versions.keys(), (name) => this.#itemOf(name));
  }

  heard(item: Item): void {
    const text = item.value.toString('latin1');
    const blank = text.indexOf(' ');
    const [name, value] =
      item.kind === 'events' ? [EVENTS, text] : [text.slice(0, blank), text.slice(blank + 1)];
    const version = numberIn(item.name) ?? 0;
    const known = this.#versions.get(name) ?? 0;
    const isNewer = version > known || (version === known && value > this.#settings.shownOf(name));
    if (isNewer && this.#settings.learn(name, value)) this.#versions.set(name, version);
  }

  /** The events have a kind of their own, which earlier versions know. */
  #itemOf(name: string): Item {
    const version = `${this.#versions.get(name) ?? 0}`;
    const value = this.#settings.shownOf(name);
    return name === EVENTS
      ? itemOf('events', version, value)
      : itemOf('setting', version, `${name} ${value}`);
  }
}
