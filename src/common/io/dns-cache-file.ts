/**
 * Persists the IP addresses that the host names of a server's peers resolve to, so that the server can start while DNS
 * is down. They are refreshed in the background, and saved in the file `addresses` in the data directory. That file is
 * a JSON object from names to addresses, and can be deleted at any time.
 */
import { readFileSync } from 'node:fs';
import { rename, writeFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import { join } from 'node:path';

import { NAMES_MAX, type TroubledName } from '../message/usage.ts';
import { REFRESH_MS } from '../dns-cache.ts';
import { codeOf, messageOf } from '../util/thrown.ts';
import type { Log } from './log.ts';
import { isName, nameChanges, names } from './names.ts';

const FILE = 'addresses';

const isAddress = (one: unknown): one is string => typeof one === 'string' && isIP(one) > 0;

/** Loads the saved addresses into the name cache. Call this before the server resolves any name. */
export function restoreNames(dir: string, log: Log): void {
  names.holdsOn = true;
  try {
    const kept = JSON.parse(readFileSync(join(dir, FILE), 'utf8')) as object; // Other JSON throws or is skipped.
    for (const [name, addresses] of Object.entries(kept))
      if (Array.isArray(addresses)) names.restore(name, addresses.filter(isAddress));
  } catch (error) {
    const isAbsent = codeOf(error) === 'ENOENT' || codeOf(error) === 'ENOTDIR';
    if (!isAbsent)
      log.warn(`${join(dir, FILE)} cannot be read, so this start needs DNS: ${messageOf(error)}`);
  }
}

export class DnsCacheFile {
  readonly #dir: string | undefined;
  readonly #hosts: () => Iterable<{ readonly host: string }>;
  readonly #log: Log;
  readonly #timer = setInterval(() => this.#refresh(), REFRESH_MS).unref();
  readonly #onChange = (): void => void this.#save();
  #saved = '{}';
  #isSaving = false;
  #hasFailed = false;

  /** `dir` is undefined if the server has no data directory. `hosts` returns every host that the server may dial. */
  constructor(dir: string | undefined, hosts: () => Iterable<{ readonly host: string }>, log: Log) {
    this.#dir = dir;
    this.#hosts = hosts;
    this.#log = log;
    nameChanges.add(this.#onChange);
    this.#refresh();
  }

  /** The names that have DNS problems, or undefined if there are none. */
  get troubles(): readonly TroubledName[] | undefined {
    const found = this.#names.flatMap((name) => {
      const trouble = names.troubleOf(name);
      return trouble === undefined ? [] : [{ name, trouble }];
    });
    return found.length === 0 ? undefined : found.slice(0, NAMES_MAX);
  }

  stop(): void {
    clearInterval(this.#timer);
    nameChanges.delete(this.#onChange);
  }

  get #names(): readonly string[] {
    return [...new Set(Array.from(this.#hosts(), ({ host }) => host))].filter(isName).sort();
  }

  #refresh(): void {
    for (const name of this.#names) names.refresh(name);
    void this.#save();
  }

  async #save(): Promise<void> {
    const text = JSON.stringify(Object.fromEntries(this.#names.map((name) => [name, names.keptOf(name)])));
    if (this.#dir === undefined || this.#isSaving || text === this.#saved) return;
    const file = join(this.#dir, FILE);
    this.#isSaving = true;
    try {
      await writeFile(`${file}.new`, text, { flush: true });
      await rename(`${file}.new`, file);
      this.#saved = text;
    } catch (error) {
      if (!this.#hasFailed)
        this.#log.warn(`${file} cannot be written, so a restart needs DNS: ${messageOf(error)}`);
      this.#hasFailed = true;
    }
    this.#isSaving = false;
    if (this.#saved === text) await this.#save();
  }
}
