/**
 * Three machines as one Redis, with clients that write documents and search at each, through faults and rebuilds.
 *
 * Each author owns a few keys, and replaces them all in one transaction, version after version.
 *
 * Invariants
 *   1. For each author, a search finds exactly the matching documents of one version, with the values of that version.
 *   2. That version is no older than the last one that was acknowledged, or found, before the search was sent.
 *   3. An author's own search finds the version before it in the pipeline or transaction, and none behind it.
 *   4. What has expired for a search has expired for every later command, and the other way round.
 *   5. FT.INFO and a cursor show all documents, or an error. FT.DROPINDEX DD leaves none.
 *   6. A vector is found where it was last written, whether a graph has it, an older version of it, or none.
 *   7. An index that does not fit in memory unloads no older one.
 *
 * All of this also holds for indexes that a start has loaded from the simulated disk.
 */
import { invariant } from '../../src/common/invariant.ts';
import type { Replication } from '../../src/common/replication.ts';
import { Failure, isList, type Reply } from '../../src/common/reply.ts';
import { decodeReply } from '../../src/redis/resp/decoder.ts';
import { encodeReply } from '../../src/redis/resp/writer.ts';
import { OVER_LIMIT } from '../../src/redis/search/index/index-manager.ts';
import type { Cluster } from './cluster.ts';
import { MACHINES } from './machines.ts';
import { GREEDY_FIELDS, searchConfigOf } from './search-config.ts';
import { type Caller, FAULTS, ThreeMachines } from './three-machines.ts';
import type { World } from './world.ts';

const ROUNDS = 3;
const KEYS = [0, 1, 2];
const FIXED = 24;

interface Document {
  readonly tag: string;
  readonly n: number;
  readonly word: string;
}

/** The queries have tabs for blanks. */
const QUERIES: readonly (readonly [text: string, matches: (document: Document) => boolean])[] = [
  ['*', () => true],
  ['@tag:{a}', ({ tag }) => tag === 'a'],
  ['@n:[2\t(7]', ({ n }) => n >= 2 && n < 7],
  ['runs\t-@tag:{b}', ({ word, tag }) => word === 'running' && tag !== 'b'],
  ['wal*|@place:[1\t0\t150\tkm]', ({ word, n }) => word === 'walking' || n <= 2],
];

/** Only the greedy index and newer ones may be unloaded. */
const MAY_BE_UNLOADED = /greedy|DROPINDEX/;

/** A vector of one dimension. Its lowest bits change so that it has no blank, which would end the argument. */
const blobOf = (x: number): string =>
  Buffer.from(Float32Array.of(x).buffer)
    .toString('latin1')
    .replace(/^(..) /s, '\xff\xff\x1f');

const FIELDS = { tag: 'TAG', n: 'NUMERIC', word: 'TEXT', place: 'GEO', version: 'NUMERIC' };

interface Author {
  readonly prefix: string;
  /** All that were sent. A key without a document is undefined. */
  readonly versions: (readonly (Document | undefined)[])[];
  /** No search may find an older version. */
  oldest: number;
}

/** The errors that a fault may cause. */
const EXCUSED =
  /^(TRYAGAIN|CLUSTERDOWN|UNCERTAIN|NOREPLICAS|ABORTED|Cursor not found|LIMIT the (search|transaction))/;

export class SearchTrial {
  readonly cluster: Cluster;
  readonly counts = {
    searches: 0,
    own: 0,
    expired: 0,
    counted: 0,
    cursors: 0,
    drops: 0,
    errors: 0,
    nearest: 0,
    byGraphs: 0,
    loaded: 0,
    unloaded: 0,
  };
  readonly #machines: ThreeMachines;
  readonly #world: World;
  readonly #isJson: boolean;
  readonly #authors: Author[] = [];
  #callers: Caller[] = [];
  #isBusy = false;
  #names = 0;

  constructor(seed: number, replication: Replication) {
    this.#machines = new ThreeMachines(seed, replication, (slave) => searchConfigOf(slave, this));
    this.cluster = this.#machines.cluster;
    this.#world = this.cluster.world;
    this.#isJson = this.#world.pick([false, true]);
  }

  run(): this {
    const machines = this.#machines;
    const world = this.#world;
    machines.settle();
    this.#define();
    for (let round = 0; round < ROUNDS; round += 1) {
      this.#begin();
      machines.pass(world.between(200, 600));
      this.#strike();
      machines.pass(world.between(1_500, 3_000));
      this.#isBusy = false;
      machines.settle();
      const waiting = (): Caller | undefined =>
        this.#callers.find(({ isOpen, isAsking }) => isOpen && isAsking);
      machines.pass(20_000, () => waiting() === undefined);
      invariant(waiting() === undefined, () => `${waiting().sent.join(', ')} is never answered`);
      for (const caller of this.#callers.splice(0)) caller.hangUp();
      const { line, check } = this.#search(QUERIES[0]);
      check(plain(machines.ask(line)));
    }
    for (const { state } of this.cluster.slaves.values())
      this.counts.loaded += state.indexCache?.saved?.loads ?? 0;
    return this;
  }

  #define(): void {
    const ask = (line: string): Reply => this.#machines.ask(line);
    const schema = Object.entries(FIELDS).map(([name, kind]) => `${this.#fieldOf(name)} ${kind}`);
    ask(`FT.CREATE docs ON ${this.#isJson ? 'JSON' : 'HASH'} PREFIX 1 d: SCHEMA ${schema.join(' ')}`);
    ask('FT.CREATE brief PREFIX 1 b: SCHEMA tag TAG');
    ask('FT.CREATE fixed PREFIX 1 f: SCHEMA n NUMERIC');
    ask('FT.CREATE near PREFIX 2 f: m: SCHEMA v VECTOR HNSW 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2');
    ask(`FT.CREATE greedy PREFIX 1 g: SCHEMA ${GREEDY_FIELDS}`);
    for (let n = 0; n < FIXED; n += 1) ask(`HSET f:${n} n ${n} v ${blobOf(n)}`);
    ask('FT.SEARCH fixed *');
  }

  #fieldOf(name: string): string {
    return this.#isJson ? `$.${name} AS ${name}` : name;
  }

  #begin(): void {
    this.#isBusy = true;
    for (const place of MACHINES) {
      const author = { prefix: `d:${this.#authors.length}:`, versions: [[]], oldest: 0 };
      this.#authors.push(author);
      this.#start(place, 150, () => this.#writing(author));
      this.#start(place, 150, () => this.#searching());
    }
    for (const work of [this.#counting, this.#moving])
      this.#start(this.#world.pick(MACHINES), 150, work.bind(this));
    for (const work of [this.#expiring, this.#paging, this.#rebuilding, this.#dropping, this.#overflowing])
      this.#start(this.#world.pick(MACHINES), 900, work.bind(this));
  }

  #strike(): void {
    const fault = this.#world.pick([...FAULTS, 'crash']);
    const [victim] = this.#machines.strike(fault, this.#world.pick(MACHINES));
    if (fault !== 'hang-ups') return;
    for (const caller of this.#callers) if (caller.slave === victim) caller.hangUp();
    this.#callers = this.#callers.filter(({ slave }) => slave !== victim);
  }

  /** Repeats a conversation, which yields pipelines and hears their replies. The client ends at its first error. */
  #start(
    place: number,
    pauseMs: number,
    conversation: () => Generator<readonly string[], void, Reply[]>,
  ): void {
    const caller = this.#machines.callerAt(place);
    const again = (): void =>
      this.#world.in(
        this.#world.between(0, pauseMs),
        () => this.#isBusy && caller.isOpen && go(conversation(), []),
      );
    const go = (talk: ReturnType<typeof conversation>, replies: Reply[]): void => {
      const failure = replies.flat().find((reply) => reply instanceof Failure);
      const isUnloaded =
        failure?.text === OVER_LIMIT.failure.text && MAY_BE_UNLOADED.test(caller.sent.join());
      this.counts.unloaded += Number(isUnloaded);
      invariant(
        failure === undefined || isUnloaded || EXCUSED.test(failure.text),
        () => `a client hears ${failure.text}`,
      );
      if (failure !== undefined) return void (this.counts.errors += 1);
      const { done, value } = talk.next(replies);
      if (done) again();
      else caller.send(value, (_, all) => go(talk, all.map(plain)));
    };
    this.#callers.push(caller);
    again();
  }

  *#writing(author: Author) {
    const write = this.#nextVersion(author);
    const own = { author, version: author.versions.length - 1 };
    const { line, check } = this.#search(this.#world.pick(QUERIES), own);
    const form = this.#world.pick(['alone', 'alone', 'transaction', 'pipeline']);
    if (form === 'alone') yield ['MULTI', ...write, 'EXEC'];
    else if (form === 'transaction') check((yield ['MULTI', ...write, line, 'EXEC']).at(-1).at(-1));
    else
      check(
        (yield ['MULTI', ...write, 'EXEC', line, 'MULTI', ...this.#nextVersion(author), 'EXEC'])[
          write.length + 2
        ],
      );
    author.oldest = author.versions.length - 1;
  }

  #nextVersion({ prefix, versions }: Author): readonly string[] {
    const world = this.#world;
    const version = versions.length;
    const draw = (): Document => ({
      tag: world.pick(['a', 'b']),
      n: world.between(0, 9),
      word: world.pick(['running', 'walking']),
    });
    versions.push(KEYS.map(() => (world.between(0, 3) === 0 ? undefined : draw())));
    return versions[version].flatMap((document, index) => {
      const key = prefix + index;
      if (document === undefined) return world.pick([`DEL ${key}`, `SET ${key} text`]);
      const fields = { ...document, place: `${document.n},0`, version };
      const write = this.#isJson
        ? `JSON.SET ${key} $ ${JSON.stringify(fields)}`
        : `HSET ${key} ${Object.entries(fields).flat().join(' ')}`;
      return [`DEL ${key}`, write];
    });
  }

  *#searching() {
    const { line, check } = this.#search(this.#world.pick(QUERIES));
    check((yield [line])[0]);
  }

  #search(
    [text, matches]: (typeof QUERIES)[number],
    own?: { readonly author: Author; readonly version: number },
  ) {
    const oldest = this.#authors.map((author) => author.oldest);
    const check = ([total, ...results]): void => {
      const found = results
        .flatMap((key, at) => (at % 2 === 0 ? [`${key}=${results[at + 1][1]}`] : []))
        .sort();
      invariant(total === found.length, () => `${text} counts ${total} of ${found.length}`);
      for (const [place, author] of this.#authors.entries()) {
        const { prefix, versions } = author;
        const shown = found.filter((one) => one.startsWith(prefix)).join();
        const isAllowed = (version: number): boolean =>
          author === own?.author ? version === own.version : version >= (oldest[place] ?? 0);
        const textOf = (version: number): string =>
          versions[version]
            .flatMap((one, index) => (one && matches(one) ? [`${prefix}${index}=${version}`] : []))
            .join();
        const version = versions.findIndex((_, at) => isAllowed(at) && textOf(at) === shown);
        invariant(
          version >= 0,
          () => `${text} finds [${shown}], but ${prefix} has had version ${oldest[place]}`,
        );
        author.oldest = Math.max(author.oldest, version);
      }
      this.counts[own === undefined ? 'searches' : 'own'] += 1;
    };
    return { line: `FT.SEARCH docs ${text} RETURN 1 version LIMIT 0 100 DIALECT 2`, check };
  }

  *#expiring() {
    const name = `e${(this.#names += 1)}`;
    const ms = this.#world.between(5, 60);
    const expire = this.#world.pick([`PEXPIRE b:${name} ${ms}`, `HPEXPIRE b:${name} ${ms} FIELDS 1 tag`]);
    const looks = [`FT.SEARCH brief @tag:{${name}} NOCONTENT`, `HEXISTS b:${name} tag`];
    yield ['MULTI', `HSET b:${name} tag ${name} other 1`, expire, 'EXEC'];
    let seen = '';
    while (!seen.endsWith('000')) {
      const isAtOnce = this.#world.pick([false, true]);
      const both = (isAtOnce ? (yield ['MULTI', ...looks, 'EXEC']).at(-1) : yield looks).map((one) =>
        isList(one) ? one[0] : one,
      );
      seen += both.join('');
      invariant(
        !seen.includes('01') && (!isAtOnce || both[0] === both[1]),
        () => `${name} is seen as ${seen}`,
      );
    }
    this.counts.expired += 1;
  }

  *#counting() {
    const [info] = yield ['FT.INFO fixed'];
    const count = info[info.findIndex((one) => one?.text === 'num_docs' || String(one) === 'num_docs') + 1];
    invariant(count === FIXED, () => `FT.INFO counts ${count} documents`);
    this.counts.counted += 1;
  }

  *#moving() {
    const n = this.#world.between(0, FIXED - 1);
    const isHere = this.#world.chance(70);
    const move = isHere ? `HSET m:1 v ${blobOf(n + 0.25)}` : 'DEL m:1';
    const query = `*=>[KNN\t2\t@v\t$q] PARAMS 2 q ${blobOf(n + 0.125)} NOCONTENT DIALECT 2`;
    yield [move];
    const [[, ...found]] = yield [`FT.SEARCH near ${query}`];
    const second = isHere ? 'm:1' : `f:${n === FIXED - 1 ? n - 1 : n + 1}`;
    invariant(
      found.map(String).sort().join() === [`f:${n}`, second].sort().join(),
      () => `the nearest of ${n} are ${found.join()}, and not ${second}`,
    );
    this.counts.nearest += 1;
  }

  *#overflowing() {
    const isThere = this.#world.chance(50);
    const write = isThere ? `HSET g:1 t ${'x'.repeat(1_000)}` : 'DEL g:1';
    const [, [count]] = yield [write, 'FT.SEARCH greedy * LIMIT 0 0'];
    invariant(count === Number(isThere), () => `the greedy index has ${count} documents`);
  }

  *#paging() {
    const numbers: number[] = [];
    for (let line = 'FT.AGGREGATE fixed * LOAD 1 n WITHCURSOR COUNT 5'; !line.endsWith(' 0');) {
      const [[[, ...rows], cursor]] = yield [line];
      for (const [, n] of rows) numbers.push(Number(n));
      line = `FT.CURSOR READ fixed ${cursor}`;
    }
    invariant(
      numbers.length === FIXED && new Set(numbers).size === FIXED,
      () => `a cursor gives ${numbers.join()}`,
    );
    this.counts.cursors += 1;
  }

  *#rebuilding() {
    const name = `more${(this.#names += 1)}`;
    const { line, check } = this.#search([`@${name}:{b}`, ({ tag }) => tag === 'b']);
    const alter = `FT.ALTER docs SCHEMA ADD ${this.#isJson ? '$.' : ''}tag AS ${name} TAG`;
    yield [alter];
    if (this.#world.pick([false, true])) check((yield [line])[0]);
  }

  *#dropping() {
    const name = `x${(this.#names += 1)}:`;
    const replies = yield [
      `HSET ${name}1 n 1`,
      `FT.CREATE ${name} PREFIX 1 ${name} SCHEMA n NUMERIC`,
      `HSET ${name}2 n 2`,
      `FT.DROPINDEX ${name} DD`,
      `HSET ${name}3 n 3`,
      `KEYS ${name}*`,
      `DEL ${name}3`,
    ];
    invariant(String(replies[5]) === `${name}3`, () => `FT.DROPINDEX DD leaves ${replies[5]}`);
    this.counts.drops += 1;
  }
}

const plain = (reply: Reply): Reply => decodeReply(encodeReply(reply, 2));
