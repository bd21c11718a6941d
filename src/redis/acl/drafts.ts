/** Mutable ACL rules, used while parsing (`rules.ts`). Applying a rule does not get slower as rules accumulate. */
import { noteProgress } from '../../common/progress.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import { CommandRulesDraft } from './command-rules.ts';
import type { KeyPattern, Rules, Selector } from '../keyspace/rights.ts';

export class SelectorDraft {
  /** The key and channel patterns, by glob. */
  #keys = new KeyMap<KeyPattern, string>();
  #channels = new KeyMap<string, string>();
  commands: CommandRulesDraft;
  databases: Selector['databases'];

  constructor({ keys, channels, commands, databases }: Selector) {
    this.databases = databases;
    this.setKeys(keys);
    this.setChannels(channels);
    this.commands = new CommandRulesDraft(commands);
  }

  get hasEveryKey(): boolean {
    const all = this.#keys.get('*');
    return all !== undefined && all.mayRead && all.mayWrite;
  }

  get hasEveryChannel(): boolean {
    return this.#channels.has('*');
  }

  get selector(): Selector {
    return {
      keys: this.#keys.list(),
      channels: this.#channels.list(),
      commands: this.commands.rules,
      databases: this.databases,
    };
  }

  setKeys(patterns: readonly KeyPattern[]): undefined {
    this.#keys = new KeyMap();
    for (const pattern of patterns) this.addKeys(pattern);
  }

  /** Adds a key pattern. If the glob is already present, it keeps its position and the permissions are merged. */
  addKeys({ glob, mayRead, mayWrite }: KeyPattern): undefined {
    noteProgress();
    const old = this.#keys.get(glob);
    this.#keys.set(glob, {
      glob,
      mayRead: mayRead || old?.mayRead === true,
      mayWrite: mayWrite || old?.mayWrite === true,
    });
  }

  setChannels(globs: readonly string[]): undefined {
    this.#channels = new KeyMap();
    for (const glob of globs) this.addChannels(glob);
  }

  addChannels(glob: string): undefined {
    noteProgress();
    this.#channels.set(glob, glob);
  }
}

export class RulesDraft {
  isOn = false;
  isOpen = false;
  /** SHA-256, in hex. */
  passwords = new Set<string>();
  root: SelectorDraft;
  selectors: Selector[] = [];

  constructor(rules: Rules) {
    this.root = new SelectorDraft(rules);
    this.#setAllButRoot(rules);
  }

  get rules(): Rules {
    const { isOn, isOpen, selectors } = this;
    return { isOn, isOpen, selectors, passwords: [...this.passwords], ...this.root.selector };
  }

  reset(rules: Rules): undefined {
    this.root = new SelectorDraft(rules);
    this.#setAllButRoot(rules);
  }

  addPassword(hash: string): undefined {
    this.isOpen = false;
    this.passwords.add(hash);
  }

  /** Removes all passwords. With `isOpen` (`nopass`), any password is then accepted; otherwise none is. */
  clearPasswords(isOpen: boolean): undefined {
    this.isOpen = isOpen;
    this.passwords = new Set();
  }

  #setAllButRoot({ isOn, isOpen, passwords, selectors }: Rules): void {
    this.isOn = isOn;
    this.isOpen = isOpen;
    this.passwords = new Set(passwords);
    this.selectors = [...selectors];
  }
}
