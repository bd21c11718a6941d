/** Slaves that answer for snapshots, and the world in which `backup` asks them. */
import type { Cluster } from '../../../src/cli/world.ts';
import type { Sink } from '../../../src/transfer/context.ts';
import type { Status } from '../../../src/common/message/admin.ts';
import type { Args } from '../../../src/client/args.ts';
import { type Reply, Simple } from '../../../src/common/reply.ts';
import { partitionOf, slotOf } from '../../../src/common/slot.ts';
import { dumpOf } from '../../../src/redis/frontend/scripting/library-dump.ts';
import { mapCluster, ringPicture, status, stringWorld } from '../string-world.ts';

export const PARTITIONS = 4;
export const WAIT = new Simple('WAIT');
export const GONE = new Simple('GONE');

interface Held {
  readonly name: string;
  readonly value: Buffer;
}

/** Slaves that give out one record at a time. A snapshot shows what there was when it was opened, or at its cut. */
export class Slaves {
  readonly data = new Map<string, Buffer>();
  readonly said: string[] = [];
  users: Reply = [Buffer.from('user default on nopass ~* &* +@all')];
  version = '7.4.0';
  functions: readonly string[] = [];
  /** Answers instead of a page, by the number of the READ. */
  readonly instead = new Map<number, Reply>();
  /** The first time that this key's successor is wanted, the snapshot has ended. */
  goneOnceAfter: string | undefined;
  /** A reply or an error instead of that to CUT or TAKE, by the word and how often it came. */
  readonly refusals = new Map<string, Reply | Error>();
  /** The owner of each partition. */
  owners = [0, 1, 0, 1];
  lost: Status['lost'];
  /** The partitions whose last replica is damaged. */
  readonly damaged = new Set<number>();
  onOpen = (): void => undefined;
  readonly #snapshots = new Map<string, readonly Held[]>();
  readonly #counts = new Map<string, number>();
  #reads = 0;
  readonly cluster: Cluster = mapCluster({
    status: () => Promise.resolve(this.lost === undefined ? status : { ...status, lost: this.lost }),
    ring: () => {
      const isLost = (index: number): boolean => this.lost?.some((one) => one.partition === index) === true;
      const owners = this.owners.map((owner, index) => (isLost(index) ? -1 : owner));
      return Promise.resolve({ ...ringPicture, partitions: owners.length, owners });
    },
    command: (args) => Promise.resolve(args).then(() => this.#answer(args)),
  });

  put(name: string, value: string | Buffer): void {
    this.data.set(name, Buffer.from(value));
  }

  #answer(args: Args): Reply {
    const [first, second] = args;
    if (first === 'HELLO') return [Buffer.from('version'), Buffer.from(this.version)];
    if (first === 'ACL') return this.users;
    if (first === 'FUNCTION') return dumpOf(this.functions);
    return second === 'CUT' ? this.#cut() : this.#answerForSnapshot(args);
  }

  #answerForSnapshot([, , arg, index, name = '', ...rest]: Args): Reply {
    const [from, after] = rest;
    this.said.push(`${String(arg)} ${String(index)}`);
    if (arg === 'OPEN') return this.#open();
    if (arg === 'TAKE') return this.#refusalOf(arg) ?? this.#take(rest.map(Number));
    if (arg !== 'READ') return this.#other(String(arg), Number(index));
    this.#reads += 1;
    const instead = this.instead.get(this.#reads);
    if (instead !== undefined) return instead;
    if (after !== undefined && String(after) === this.goneOnceAfter) {
      this.goneOnceAfter = undefined;
      return GONE;
    }
    return this.#page(Number(index), String(name), { from: Number(from), after });
  }

  #other(arg: string, index: number): Reply {
    return new Simple(arg === 'SALVAGE' && this.damaged.has(index) ? 'SALVAGED' : 'OK');
  }

  #page(
    index: number,
    name: string,
    { from, after }: { from: number; after: Args[number] | undefined },
  ): Reply {
    const isNext = ({ name: one }: Held): boolean =>
      after === undefined ? slotOf(one) >= from : compare(one, Buffer.from(after).toString('latin1')) > 0;
    const isHere = ({ name: one }: Held): boolean => partitionOf(slotOf(one), this.owners.length) === index;
    const all = (this.#snapshots.get(name) ?? []).filter((one) => isHere(one) && isNext(one));
    const [next, second] = all;
    if (next === undefined) return [undefined, []];
    const bytes = Buffer.from(next.name, 'latin1');
    return [second === undefined ? undefined : bytes, [bytes, next.value, 0]];
  }

  #refusalOf(word: string): Reply {
    const count = (this.#counts.get(word) ?? 0) + 1;
    this.#counts.set(word, count);
    const refusal = this.refusals.get(`${word} ${count}`);
    if (refusal instanceof Error) throw refusal;
    return refusal;
  }

  /** Each partition is cut at its number plus 100. */
  #cut(): Reply {
    this.said.push('CUT');
    for (const name of this.#snapshots.keys()) this.#show(name);
    return this.#refusalOf('CUT') ?? this.owners.map((_, index) => [1, 100 + index]);
  }

  #take(positions: readonly number[]): Reply {
    const isRight = positions.every((number, at) => at % 2 === 0 || number === 100 + positions[at - 1]);
    return isRight && positions.length > 0 ? new Simple('TAKEN') : GONE;
  }

  #open(): Reply {
    this.onOpen();
    const name = `snapshot-${this.#snapshots.size}`;
    this.#show(name);
    return Buffer.from(name);
  }

  #show(name: string): void {
    const records = Array.from(this.data, ([one, value]) => ({ name: one, value }));
    this.#snapshots.set(
      name,
      records.sort((a, b) => compare(a.name, b.name)),
    );
  }
}

/** By slot, and within it by the bytes. */
const compare = (a: string, b: string): number => slotOf(a) - slotOf(b) || (a < b ? -1 : a > b ? 1 : 0);

/** A world that keeps the bytes of files. `pipe` is a named pipe, and has what it was given also if the backup fails. */
export function worldOf({ cluster }: Slaves) {
  const files = new Map<string, Buffer>();
  const opened: string[] = [];
  const piped: Buffer[] = [];
  const world = stringWorld(cluster, {
    openSink: (path, isPrivate) => {
      opened.push(path);
      let parts = path === 'pipe' ? piped : [];
      const sink: Sink = {
        write: (bytes) => Promise.resolve(void parts.push(bytes)),
        finish: () =>
          Promise.resolve(
            void files.set(`${path}${isPrivate === true ? ' private' : ''}`, Buffer.concat(parts)),
          ),
        abandon: () => Promise.resolve(),
      };
      const truncate = (bytes: number): Promise<void> =>
        Promise.resolve(void (parts = [Buffer.concat(parts, bytes)]));
      return Promise.resolve(path === 'pipe' ? sink : { truncate, ...sink });
    },
  });
  return { world, files, opened, piped };
}
