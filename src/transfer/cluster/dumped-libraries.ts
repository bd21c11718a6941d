/**
 * Function libraries in dumps: backups and exports include the cluster's libraries, and a restore loads them.
 *
 * A restore loads all libraries at once, before the first key. So if the cluster refuses them, nothing has been
 * written.
 */
import { counted } from '../../common/text/amounts.ts';
import type { DumpRecord } from '../../redis/dumps/reader.ts';
import { Failure } from '../../common/reply.ts';
import {
  changedLibraries,
  type Library,
  libraryNameIn,
  noLibraries,
} from '../../redis/frontend/scripting/libraries.ts';
import { dumpOf, textsIn } from '../../redis/frontend/scripting/library-dump.ts';
import { AnswerError, RefusedError } from '../../client/errors.ts';
import type { Context } from '../context.ts';
import { leftOut, type WithOmissions } from '../omission.ts';
import { hasNoLibraries, infoOf } from './info.ts';

/** What to do with a library that the cluster already has. If undefined, such a conflict is an error. */
type Merge = 'keep' | 'replace' | undefined;

interface LibraryTexts extends WithOmissions {
  readonly texts: readonly Buffer[];
}

export const NO_LIBRARIES: LibraryTexts = { texts: [], omissions: [] };

/** The libraries' source code for a backup or export. There is none if this user may not see it. */
export async function librariesFor(file: 'backup' | 'export', context: Context): Promise<LibraryTexts> {
  try {
    return { texts: (await textsOf(context)).map((text) => Buffer.from(text, 'latin1')), omissions: [] };
  } catch (error) {
    if (!(error instanceof RefusedError)) throw error;
    if (await showsNoLibraries(error, context)) return NO_LIBRARIES;
    const text = `the ${file} is without functions: ${error.message}; --without-functions accepts that`;
    return { texts: [], omissions: [leftOut(text)] };
  }
}

/** Whether a cluster that has refused FUNCTION DUMP is known to have no library. */
export async function showsNoLibraries({ code, message }: RefusedError, context: Context): Promise<boolean> {
  const { fields, failure } = await infoOf(context);
  return failure === undefined && hasNoLibraries(`${code} ${message}`, fields);
}

const EARLY = 'written by a release candidate of Redis 7.0';

export const librariesText = (count: number): string =>
  counted(count, 'function library', 'function libraries');

/** Collects the loadable function libraries of a dump. */
export class DumpedLibraries {
  #found = noLibraries;
  #loaded = 0;

  get count(): number {
    return this.#found.all.size;
  }

  /** The number of libraries that `load` has put into the cluster. */
  get loaded(): number {
    return this.#loaded;
  }

  /**
   * Adds the record if it is a library. Returns an error text if the library is invalid, or conflicts with one added
   * earlier. May be called again for the same record.
   */
  refusalOf({ type, value }: DumpRecord): string | undefined {
    if (type !== 'function library') return undefined;
    if (value === undefined) return EARLY;
    const change = { kind: 'load', text: value.toString('latin1'), isReplacing: true } as const;
    const found = changedLibraries(this.#found, change);
    if (found instanceof Failure) return found.text.replace(/^ERR /, '');
    this.#found = found;
    return undefined;
  }

  /** Loads all libraries or none. Returns the reason if it fails. */
  async load(context: Context, merge: Merge): Promise<string | undefined> {
    const all = [...this.#found.all.values()];
    try {
      return all.length === 0 ? undefined : await this.#loadInto(context, all, merge);
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error;
      return `the functions were answered with "${error.message}" (--match '*' leaves them out)`;
    }
  }

  async #loadInto(context: Context, all: readonly Library[], merge: Merge): Promise<string | undefined> {
    const { cluster, call, world, json } = context;
    const there = new Set((await textsOf(context)).map(libraryNameIn));
    const known = all.find(({ name }) => there.has(name));
    if (merge === undefined && known !== undefined)
      return `the cluster has a function library ${known.name}: --merge keep leaves it as it is, --merge replace overwrites it`;
    const wanted = merge === 'replace' ? all : all.filter(({ name }) => !there.has(name));
    const dump = dumpOf(wanted.map(({ text }) => text));
    const policy = merge === 'replace' ? 'REPLACE' : 'APPEND';
    if (wanted.length > 0) await cluster.command(['FUNCTION', 'RESTORE', dump, policy], call);
    this.#loaded = wanted.length;
    const kept = all.length - wanted.length;
    const rest = kept === 0 ? '' : `; ${kept} kept as they were`;
    if (!json) world.complain(`loaded ${librariesText(wanted.length)}${rest}`);
    return undefined;
  }
}

export async function textsOf({ cluster, call }: Context): Promise<readonly string[]> {
  const reply = await cluster.command(['FUNCTION', 'DUMP'], { ...call, purpose: 'read' });
  if (reply === undefined) return [];
  const texts = Buffer.isBuffer(reply) ? textsIn(reply) : undefined;
  if (texts === undefined || texts instanceof Failure)
    throw new AnswerError('the reply to FUNCTION DUMP is not a valid function dump');
  return texts;
}
