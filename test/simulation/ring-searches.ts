/**
 * Clients write documents and search at a ring's gateways, while slaves die, join and leave.
 *
 * Invariants
 *   1. A search finds each key at most once, in a version no older than the last that was acknowledged before it.
 *   2. A search finds the writes before it in its pipeline, and none behind it.
 *   3. Scores, counts, cursors and nearest neighbours of documents that do not change are always the same.
 *   4. What has expired for a search has expired for every later command, and the other way round.
 *   5. A search uses the definition that was acknowledged last. FT.DROPINDEX DD leaves no document, and no other key goes.
 *   6. An index that does not fit in memory unloads no older one.
 *   7. No command fails before the first fault. In the end, all slaves have the catalog's indexes, and no other.
 */
import { invariant } from '../../src/common/invariant.ts';
import type { Replication } from '../../src/common/replication.ts';
import { isMember } from '../../src/slave/replication/replica.ts';
import type { Answer } from '../judge/history.ts';
import type { Cluster } from './cluster.ts';
import { makePeace, strike } from './faults.ts';
import { GREEDY_FIELDS, searchConfigOf } from './search-config.ts';
import { ask, Clients, type Command, errorIn, outcomeOf, type Task, textOf } from './transactions/clients.ts';
import { strikeAny } from './transactions/faults.ts';
import { Ring } from './transactions/ring.ts';

const BURSTS = 3;
const CLIENTS = 6;
const OPERATIONS_PER_BURST = 5;
const FIXED = 24;
const WORDS = ['running', 'walking', 'runs', 'walk tea'];

const QUERIES: readonly (readonly [text: string, matches: (word: string) => boolean])[] = [
  ['*', () => true],
  ['run', (word) => word.startsWith('run')],
  ['wal* -tea', (word) => word === 'walking'],
];

const OF_FIXED: readonly Command[] = [
  ['FT.SEARCH', 'fixed', 'run|tea|w1*', 'WITHSCORES', 'SCORER', 'BM25STD', 'LIMIT', 2, 9],
  ['FT.AGGREGATE', 'fixed', '*', 'GROUPBY', 0, 'REDUCE', 'SUM', 1, '@n', 'REDUCE', 'COUNT', 0],
  ['FT.SEARCH', 'fixed', '*=>[KNN 3 @v $q]', 'PARAMS', 2, 'q', 'A', 'NOCONTENT', 'DIALECT', 2],
];

/** A key that one client writes, until the outcome of a write is not known. */
interface Written {
  readonly key: string;
  /** The word of each version that was sent. Undefined stands for a deletion. */
  readonly versions: (string | undefined)[];
  /** No search may find an older version. */
  oldest: number;
  isTaken: boolean;
}

const isDone = (answer: Answer): boolean => outcomeOf(answer) === 'done';

export class RingSearchTrial {
  readonly cluster: Cluster;
  readonly counts = {
    searches: 0,
    fixed: 0,
    cursors: 0,
    expired: 0,
    drops: 0,
    unloaded: 0,
    byGraphs: 0,
    loaded: 0,
    moves: 0,
  };
  readonly #ring: Ring;
  readonly #clients: Clients;
  readonly #written: Written[] = [];
  #fixed: readonly string[] = [];
  #names = 0;

  constructor(seed: number, replication: Replication) {
    this.#ring = new Ring(seed, replication, { configOf: (slave) => searchConfigOf(slave, this) });
    this.#clients = new Clients(this.#ring.world);
    this.#clients.expected =
      /no such index|Cursor not found|does not fit in --index-memory|only some of the documents/;
    this.cluster = this.#ring.cluster;
  }

  run(): this {
    const ring = this.#ring;
    ring.open();
    this.#define();
    for (let burst = 0; burst < BURSTS; burst += 1) this.#burst(burst === 0 ? 0 : ring.world.pick([1, 1, 2]));
    makePeace(this.cluster);
    ring.heal();
    this.#restartAll();
    const { command, check } = this.#search();
    check(this.#insist(command));
    ring.passUntil('all slaves have the catalog', () => this.#strayIndexes());
    for (const { state } of ring.slaves) this.counts.loaded += state.indexCache?.saved?.loads ?? 0;
    return this;
  }

  #define(): void {
    const vector = 'v VECTOR HNSW 6 TYPE UINT8 DIM 1 DISTANCE_METRIC L2';
    const schemas = [
      `fixed PREFIX 1 f: SCHEMA t TEXT n NUMERIC ${vector}`,
      'docs PREFIX 1 d: SCHEMA word TEXT',
      'brief PREFIX 1 b: SCHEMA tag TAG',
      `greedy PREFIX 1 g: SCHEMA ${GREEDY_FIELDS}`,
    ];
    for (const schema of schemas) this.#insist(['FT.CREATE', ...schema.split(' ')]);
    for (let n = 0; n < FIXED; n += 1)
      this.#insist([
        'HSET',
        `f:${n}`,
        't',
        `${WORDS[n % WORDS.length]} w${n}`,
        'n',
        n,
        'v',
        String.fromCharCode(40 + 3 * n),
      ]);
    this.#fixed = OF_FIXED.map((command) => JSON.stringify(this.#insist(command)));
  }

  #burst(faults: number): void {
    const { world } = this.#ring;
    for (let client = 0; client < CLIENTS; client += 1) this.#operate(OPERATIONS_PER_BURST);
    for (let fault = 0; fault < faults; fault += 1) {
      this.#ring.pass(world.between(3, 60));
      this.#clients.mayFail = true;
      if (world.chance(75)) strikeAny(this.#ring);
      else this.#move();
    }
    this.#awaitClients();
  }

  /** The slaves load their indexes while clients work. */
  #restartAll(): void {
    const { world } = this.#ring;
    this.cluster.isAtPeace = false;
    strike(this.cluster, { kind: 'crash-all', at: world.now, slave: 1, other: 2, ms: 100 });
    this.#ring.pass(world.between(100, 1_000));
    this.#burst(0);
    makePeace(this.cluster);
    this.#ring.heal();
  }

  #move(): void {
    const { world } = this.#ring;
    const slave = world.between(1, 3);
    for (const kind of ['join', 'drain'] as const)
      strike(this.cluster, { kind, at: world.now, slave, other: slave + 1, ms: 100 });
    this.counts.moves += 1;
  }

  #operate(left: number): void {
    if (left === 0) return;
    const { world, gateways } = this.#ring;
    const up = gateways.filter(({ isUp }) => isUp);
    const usual = [this.#writing, this.#writing, this.#searching, this.#readingFixed];
    const task = world
      .pick([...usual, ...usual, this.#paging, this.#expiring, this.#redefining, this.#overflowing])
      .call(this);
    this.#clients.start(
      world.pick(up.length > 0 ? up : gateways),
      pausedBefore(task, world.between(0, 200)),
      () => this.#operate(left - 1),
    );
  }

  *#writing(): Task {
    const free = this.#written.filter(({ isTaken }) => !isTaken);
    const own = free.length > 8 ? this.#ring.world.pick(free) : this.#newKey();
    own.isTaken = true;
    const first = this.#nextVersion(own);
    const version = own.versions.length - 1;
    const { command, check } = this.#search();
    const [written, found, again] = yield [first, command, this.#nextVersion(own)];
    if (isDone(written) && isDone(found)) check(found, { own, version });
    if (!isDone(written) || !isDone(again)) return;
    own.oldest = version + 1;
    own.isTaken = false;
  }

  #newKey(): Written {
    const written = { key: `d:${this.#written.length}`, versions: [undefined], oldest: 0, isTaken: false };
    this.#written.push(written);
    return written;
  }

  #nextVersion({ key, versions }: Written): Command {
    const word = this.#ring.world.chance(20) ? undefined : this.#ring.world.pick(WORDS);
    const version = versions.push(word) - 1;
    return word === undefined ? ['DEL', key] : ['HSET', key, 'word', word, 'version', version];
  }

  *#searching(): Task {
    const { command, check } = this.#search();
    const answer = yield* ask(command);
    if (isDone(answer)) check(answer);
  }

  #search() {
    const [text, matches] = this.#ring.world.pick(QUERIES);
    const oldest = this.#written.map((one) => one.oldest);
    const command = ['FT.SEARCH', 'docs', text, 'RETURN', 1, 'version', 'LIMIT', 0, 1_000];
    const check = (answer: Answer, exact?: { readonly own: Written; readonly version: number }): void => {
      const [total, ...results] = answer as Answer[];
      const found = new Map(
        results.flatMap((key, at) => (at % 2 === 0 ? [[key, Number(results[at + 1][1])]] : [])),
      );
      invariant(found.size === total && 2 * total === results.length, () => textOf([command], answer));
      for (const [place, written] of this.#written.entries()) {
        const isAllowed = (version: number): boolean =>
          written === exact?.own ? version === exact.version : version >= (oldest[place] ?? 0);
        const shown = written.versions.map((word, version) =>
          word !== undefined && matches(word) ? version : undefined,
        );
        invariant(
          shown.some((one, version) => isAllowed(version) && one === found.get(written.key)),
          () => `${written.key} has had version ${oldest[place]}: ${textOf([command], answer)}`,
        );
      }
      this.counts.searches += 1;
    };
    return { command, check };
  }

  *#readingFixed(): Task {
    const place = this.#ring.world.between(0, OF_FIXED.length - 1);
    const answer = yield* ask(OF_FIXED[place]);
    if (errorIn(answer) === undefined) this.counts.fixed += 1;
    invariant(!(errorIn(answer) ?? '').startsWith('LIMIT'), 'an older index is unloaded');
    invariant(
      isExcused(answer) || JSON.stringify(answer) === this.#fixed[place],
      () => `${textOf([OF_FIXED[place]], answer)}, and not ${this.#fixed[place]}`,
    );
  }

  *#paging(): Task {
    const numbers: Answer[] = [];
    let command: Command = ['FT.AGGREGATE', 'fixed', '*', 'LOAD', 1, 'n', 'WITHCURSOR', 'COUNT', 10];
    while (command.at(-1) !== 0) {
      const answer = yield* ask(command);
      if (!isDone(answer)) return;
      for (const [, n] of answer[0].slice(1)) numbers.push(n);
      command = ['FT.CURSOR', 'READ', 'fixed', answer[1]];
    }
    invariant(
      numbers.length === FIXED && new Set(numbers).size === FIXED,
      () => `a cursor gives ${numbers.join()}`,
    );
    this.counts.cursors += 1;
  }

  *#expiring(): Task {
    const name = `e${(this.#names += 1)}`;
    const key = `b:${name}`;
    const ms = this.#ring.world.between(5, 60);
    const expire = this.#ring.world.pick<Command>([
      ['PEXPIRE', key, ms],
      ['HPEXPIRE', key, ms, 'FIELDS', 1, 'tag'],
    ]);
    if (!(yield [['HSET', key, 'tag', name, 'other', 1], expire]).every(isDone)) return;
    const looks = [
      ['FT.SEARCH', 'brief', `@tag:{${name}}`, 'NOCONTENT'],
      ['HEXISTS', key, 'tag'],
    ];
    for (let seen = '', left = 40; !seen.endsWith('000') && left > 0; left -= 1) {
      const answer = yield* ask(this.#ring.world.pick(looks));
      if (!isDone(answer)) return;
      seen += [answer].flat()[0];
      invariant(!seen.includes('01'), () => `${name} is seen as ${seen}`);
      yield this.#ring.world.between(0, 10);
    }
    this.counts.expired += 1;
  }

  /** The same name stands for two indexes, one after the other. */
  *#redefining(): Task {
    const name = `x${(this.#names += 1)}`;
    const steps: readonly (readonly [line: string, wanted?: Answer])[] = [
      ...[1, 2, 3].map((n) => [`HSET ${name}:${n} n ${n}`] as const),
      [`FT.CREATE ${name} PREFIX 1 ${name}: FILTER @n<2 SCHEMA n NUMERIC`],
      [`FT.SEARCH ${name} * LIMIT 0 0`, [1]],
      [`FT.DROPINDEX ${name}`],
      [`FT.CREATE ${name} PREFIX 1 ${name}: FILTER @n<3 SCHEMA n NUMERIC`],
      [`FT.SEARCH ${name} * LIMIT 0 0`, [2]],
      [`FT.DROPINDEX ${name} DD`],
      [`FT.SEARCH ${name} *`, { error: `${name}: no such index` }],
      [`KEYS ${name}:*`, [`${name}:3`]],
    ];
    for (const [line, wanted] of steps) {
      const answer = yield* ask(line.split(' '));
      if (isExcused(answer)) return;
      const isWanted =
        wanted === undefined ? isDone(answer) : JSON.stringify(answer) === JSON.stringify(wanted);
      invariant(isWanted, () => textOf([[line]], answer));
    }
    this.counts.drops += 1;
  }

  *#overflowing(): Task {
    const write = this.#ring.world.chance(50) ? ['HSET', 'g:1', 't', 'x'.repeat(1_000)] : ['DEL', 'g:1'];
    const answer = yield* ask(write, ['FT.SEARCH', 'greedy', '*', 'LIMIT', 0, 0]);
    if (errorIn(answer)?.startsWith('LIMIT') === true) this.counts.unloaded += 1;
  }

  #strayIndexes(): readonly string[] {
    const wanted = (this.#insist(['FT._LIST']) as string[]).toSorted().join();
    const members = this.#ring.slaves.filter(
      ({ isUp, state }) => isUp && state.replicas.some((one) => one && isMember(one)),
    );
    return members.flatMap(({ id, state }) => {
      const names = [...(state.ringIndexes?.manager.byName.keys() ?? [])].sort().join();
      return names === wanted ? [] : [`${id} has ${names}, and not ${wanted}`];
    });
  }

  #awaitClients(): void {
    this.#ring.passUntil('every client is answered', () => this.#clients.unanswered);
  }

  #insist(command: Command): Answer {
    const ring = this.#ring;
    let answer: Answer;
    function* task(): Task {
      answer = yield* ask(command);
    }
    ring.passUntil('a command succeeds', () => {
      this.#clients.start(ring.world.pick(ring.gateways), task());
      this.#awaitClients();
      return isDone(answer) ? [] : [textOf([command], answer)];
    });
    return answer;
  }
}

/** Whether a fault, or the lack of memory for an index that is newer than the greedy one, explains the error. */
const isExcused = (answer: Answer): boolean =>
  !isDone(answer) && errorIn(answer)?.includes('no such index') === false;

function* pausedBefore(task: Task, ms: number): Task {
  yield ms;
  yield* task;
}
