/**
 * Propagates `CONFIG SET` and `CONFIG REWRITE` to all servers (protocol, M7 and M8).
 *
 * A value's version is the time at which it was set, raised above the last version that its server knows. The higher
 * version wins; on a tie, the greater value does. Every server forwards updates that are new to it, in case the
 * originator dies before reaching everyone. A starting server gets all values from its peers, so the values last until
 * all servers have stopped.
 */
import { isList } from '../../common/reply.ts';
import { decodeReply } from '../resp/scanner.ts';
import { encodeReply } from '../resp/writer.ts';
import type { Named, Rewrite } from '../settings/rewrites.ts';
import type { Settings } from '../settings/settings.ts';
import { type Item, itemOf, numberIn } from './frames.ts';

interface Versioned {
  readonly version: number;
  readonly value: string;
}

/** The kinds of server-to-server messages ("items") that `SharedSettings` handles. */
export const SETTING_KINDS: readonly string[] = ['setting', 'rewrite'];

const UNSET: Versioned = { version: 0, value: '' };

export class SharedSettings {
  readonly #settings: Settings;
  readonly #share: (item: Item) => void;
  readonly #latest = new Map<string, Versioned>();

  constructor(settings: Settings, share: (item: Item) => void, wallMs: () => number) {
    this.#settings = settings;
    this.#share = share;
    settings.rewrites.onNew = (rewrite) => share(rewriteItem(rewrite));
    settings.onSet = (name, value, source) => {
      const { version } = this.#latest.get(name) ?? UNSET;
      // What a starting server reads from its file is older than what clients have set.
      const setAt = source === 'file' ? 0 : Math.floor(wallMs());
      this.#note(name, { version: Math.max(version + 1, setAt), value });
    };
  }

  /** The items to send to a newly connected peer. */
  get items(): readonly Item[] {
    const { latest: rewrite } = this.#settings.rewrites;
    const items = Array.from(this.#latest, ([name, latest]) => settingItem(name, latest));
    return rewrite.version === 0 ? items : [...items, rewriteItem(rewrite)];
  }

  heard(item: Item): void {
    if (item.kind === 'rewrite') return this.#settings.rewrites.heard(rewriteIn(item));
    const text = item.value.toString('latin1');
    const blank = text.indexOf(' ');
    const name = text.slice(0, blank);
    const value = text.slice(blank + 1);
    const version = numberIn(item.name) ?? 0;
    const known = this.#latest.get(name) ?? UNSET;
    const isNewer = version > known.version || (version === known.version && value > known.value);
    if (isNewer && this.#settings.learn(name, value)) this.#note(name, { version, value });
  }

  #note(name: string, latest: Versioned): void {
    this.#latest.set(name, latest);
    this.#share(settingItem(name, latest));
  }
}

const settingItem = (name: string, { version, value }: Versioned): Item =>
  itemOf('setting', `${version}`, `${name} ${value}`);

const rewriteItem = ({ version, recordVersion, values }: Rewrite): Item => ({
  ...itemOf('rewrite', `${version} ${recordVersion}`),
  value: encodeReply(
    values.map((named) => named.map((text) => Buffer.from(text, 'latin1'))),
    2,
  ),
});

function rewriteIn({ name, value }: Item): Rewrite {
  const pairs = decodeReply(value);
  const values = (isList(pairs) ? pairs : []).flatMap((pair): readonly Named[] => {
    const [setting, text] = isList(pair) ? pair : [];
    return Buffer.isBuffer(setting) && Buffer.isBuffer(text)
      ? [[setting.toString('latin1'), text.toString('latin1')]]
      : [];
  });
  const [version = 0, recordVersion = 0] = name
    .toString('latin1')
    .split(' ', 2)
    .map((digits) => numberIn(Buffer.from(digits)));
  return { version, recordVersion, values };
}
