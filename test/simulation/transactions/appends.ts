/**
 * Clients that read and append to a few keys, in every form that a gateway or a slave takes.
 *
 * Invariants
 *   1. Their history is strictly serializable, and no write takes effect twice.
 *   2. A pipeline takes effect in its order. If its connection closes, a prefix of it does.
 *   3. SCAN finds each key whose write was acknowledged before it began.
 */
import { invariant } from '../../../src/common/invariant.ts';
import { traits } from '../../../src/common/replication.ts';
import type { Answer } from '../../judge/history.ts';
import { anomalyIn, type Transaction } from '../../judge/serializability.ts';
import type { World } from '../world.ts';
import * as forms from './append-forms.ts';
import { BRIEF, BriefKeys } from './brief-keys.ts';
import { ask, type Clients, CLOSED, multi, outcomeOf, type Task, textOf } from './clients.ts';
import type { Ring } from './ring.ts';
import { type Insist, someOf, type Workload } from './workload.ts';

const PLAIN = [forms.get, forms.append];
const WIDE = [
  forms.mget,
  forms.mget,
  forms.inParts,
  forms.inParts,
  forms.renaming,
  forms.script,
  forms.undeclaredScript,
  forms.timedScript,
  forms.strayingScript,
  forms.choosingScript,
  forms.watching,
];
const FAILING = [forms.tooLarge, forms.tooLargeInParts, forms.failingScript];

const READS = [forms.get, forms.get, forms.get, forms.mget];

/** Each command of a pipeline has one of these forms. */
const PIPELINES = [
  [forms.append],
  [forms.append],
  READS,
  PLAIN,
  [...PLAIN, forms.append, forms.inParts, forms.mget],
  [...PLAIN, forms.append, forms.strayingScript],
  [...PLAIN, ...PLAIN, ...PLAIN, ...FAILING],
  [...PLAIN, ...PLAIN, ...PLAIN, ...WIDE],
];
const PIPELINE_LENGTH_MAX = 6;

/** A simulated gateway takes APPEND for large, so only a transaction can be in flight behind a read. */
const ON_ONE_KEY = [...PLAIN, forms.get, forms.inParts, forms.inParts];

/** A pipeline on one key may change between reading and writing so often that it becomes a job. */
const ONE_KEY_LENGTH_MAX = 20;

/** After so many transactions a new key takes the place of the oldest, so that values stay short. */
const NEW_KEY_EVERY = 25;

type Planned = forms.Intent & forms.Encoding;

export class Appends implements Workload {
  readonly #ring: Ring;
  readonly #world: World;
  readonly #clients: Clients;
  readonly #history: Transaction[] = [];
  readonly #keyCount: number;
  readonly #brief = new BriefKeys();
  #lastId = 0;
  #lastTime = 0;

  constructor(ring: Ring, clients: Clients) {
    this.#ring = ring;
    this.#world = ring.world;
    this.#clients = clients;
    this.#keyCount = ring.world.pick([3, 5, 8]);
  }

  next(): Task<unknown> {
    const world = this.#world;
    return world.pick([
      () => this.#send(this.#plan(world.pick(WIDE))),
      () => this.#send(...this.#pipeline(world.pick(PIPELINES))),
      () => this.#observed(this.#pipeline(world.pick(PIPELINES)), forms.mget),
      () => this.#send(...this.#pipelineOfOneLane()),
      () => this.#observed([this.#plan(world.pick(WIDE))], forms.mget),
      () => this.#createAndDelete(),
      () => this.#compareAndSet(),
      () => this.#atSlave(this.#plan(world.pick(PLAIN))),
    ])();
  }

  /** Sends pipelines that no failover may fail, which excludes WATCH and scripts with undeclared keys. */
  *repeatable(isOver: () => boolean): Task {
    const world = this.#world;
    while (!isOver()) {
      const keys = this.someKeys().slice(0, 1);
      const length = world.between(2, world.pick([4, ONE_KEY_LENGTH_MAX]));
      yield* world.chance(75)
        ? this.#send(...Array.from({ length }, () => this.#plan(world.pick(ON_ONE_KEY), keys)))
        : this.#send(...this.#pipeline([...PLAIN, forms.inParts, forms.mget]));
    }
  }

  audit(insist: Insist): void {
    const keys = ['aside', ...appendedBy(this.#history)];
    const values = insist(['MGET', ...keys]);
    const lists = new Map([
      ...keys.map((key, at) => [key, forms.listOf(values[at])] as const),
      ...this.#brief.listsOf(insist(['MGET', ...this.#brief.keys, 'aside'])),
    ]);
    const history = this.#ring.mayRefuse
      ? this.#history.map((one) => ({ ...one, isCutOff: false }))
      : this.#history;
    const anomaly = anomalyIn(history, lists);
    invariant(anomaly === undefined, () => [anomaly.kind, ...anomaly.evidence].join('\n'));
  }

  someKeys(): readonly string[] {
    const first = Math.floor(this.#lastId / NEW_KEY_EVERY);
    const all = Array.from({ length: this.#keyCount }, (_, at) => `${first + at}:list`);
    return someOf(this.#world, all, this.#world.between(2, 3));
  }

  #plan(form: forms.Form, keys = this.someKeys()): Planned {
    const appends = keys.filter(() => this.#world.chance(70));
    const intent = { id: (this.#lastId += 1), keys: PLAIN.includes(form) ? keys.slice(0, 1) : keys, appends };
    return { ...intent, ...form(intent) };
  }

  #pipeline(some: readonly forms.Form[]): readonly Planned[] {
    const length = this.#world.between(2, PIPELINE_LENGTH_MAX);
    return Array.from({ length }, () => this.#plan(this.#world.pick(some)));
  }

  /** All commands name the same key, and the script among them turns out to need others. */
  #pipelineOfOneLane(): readonly Planned[] {
    const keys = this.someKeys();
    const around = (): Planned => this.#plan(this.#world.pick(PLAIN), keys);
    return [around(), this.#plan(forms.strayingScript, keys), around(), around()];
  }

  /** No two readings are equal, so a command that is sent at the moment of a reply counts as later. */
  #now(): number {
    return (this.#lastTime = Math.max(this.#world.now, this.#lastTime + 1e-6));
  }

  /** Returns whether all is done. */
  *#send(...pipeline: readonly Planned[]): Task<boolean> {
    const began = this.#now();
    const answers = [...(yield pipeline.flatMap(({ commands }) => commands))];
    const ended = this.#now();
    const records = pipeline.map((planned, at) => ({
      ...recordOf(planned, answers.splice(0, planned.commands.length)),
      began,
      ended,
      follows: pipeline.slice(0, at).map(({ id }) => id),
    }));
    this.#history.push(...records);
    return records.every(({ outcome }) => outcome === 'done');
  }

  /** Other clients read the keys meanwhile, the last first, since half of a transaction or a hole could show only then. */
  *#observed(pipeline: readonly Planned[], wideRead: forms.Form): Task<boolean> {
    const keys = [...new Set(pipeline.flatMap((planned) => planned.keys))].reverse();
    this.#clients.start(this.#world.pick(this.#ring.gateways), this.#observe(keys, wideRead));
    return yield* this.#send(...pipeline);
  }

  *#observe(keys: readonly string[], wideRead: forms.Form): Task {
    const world = this.#world;
    yield world.between(0, 25);
    if (wideRead !== forms.mget || world.chance(30)) yield* this.#send(this.#plan(wideRead, keys));
    else if (world.chance(30)) yield* this.#send(...keys.map((key) => this.#plan(forms.get, [key])));
    else for (const key of [...keys, ...keys]) yield* this.#atSlave(this.#plan(forms.get, [key]));
  }

  /** Starts a cluster client. It reads at any member if the protocol makes that linearizable. */
  *#atSlave(planned: Planned): Task {
    const members = this.#ring.membersOf(planned.keys[0]);
    const { isReadAnywhere } = traits[this.#ring.cluster.settings.replication];
    if (members.length === 0) return;
    if (isReadAnywhere && planned.appends.length === 0)
      this.#clients.start(this.#world.pick(members), this.#readOnly(planned));
    else this.#clients.start(members[0], this.#send(planned));
    yield this.#world.between(2, 6);
  }

  *#readOnly(planned: Planned): Task {
    yield [['READONLY']];
    yield* this.#send(planned);
  }

  *#createAndDelete(): Task {
    const [world, brief] = [this.#world, this.#brief];
    const keys = ['a', 'b', 'c'].map((letter) => `${letter}${this.#lastId}${BRIEF}`);
    const lookOf = (): forms.Form => world.pick([brief.counting, brief.counting, brief.listing]);
    const listings = [brief.listing, brief.listingInMulti, brief.listingInScript];
    const writing = (form: forms.Form): Task<boolean> =>
      world.chance(50)
        ? this.#observed([this.#plan(form, keys)], lookOf())
        : this.#send(this.#plan(form, keys), this.#plan(world.pick(listings)));
    if (!(yield* writing(brief.creating))) return;
    brief.acknowledge(keys);
    yield* world.chance(75) ? writing(brief.deleting) : this.#scan();
  }

  *#scan(): Task {
    const expected = appendedBy(this.#history.filter(({ outcome }) => outcome === 'done'));
    const found = yield* scan();
    const missed = Array.isArray(found) ? expected.filter((key) => !found.includes(key)) : [];
    invariant(missed.length === 0, () => `a scan that ends at ${this.#world.now} misses ${missed.join(' ')}`);
  }

  /** If EXEC runs, the watched values still hold at that moment, also those that it does not write. */
  *#compareAndSet(): Task {
    const { id, keys, appends } = this.#plan(forms.inParts);
    const answers = yield [['WATCH', ...keys], ...keys.map((key) => ['GET', key])];
    if (answers.some((answer) => outcomeOf(answer) !== 'done')) return;
    const values = answers.slice(1);
    const pairs = appends.map((key) => [key, `${values[keys.indexOf(key)] ?? ''}${forms.tokenOf(id)}`]);
    const isMset = pairs.length > 0 && this.#world.chance(50);
    const commands = isMset
      ? multi(['MSET', ...pairs.flat()])
      : multi(...pairs.map((pair) => ['SET', ...pair]));
    yield* this.#send({
      id,
      keys,
      appends,
      commands,
      mayBeRefused: true,
      readsIn: () => forms.valuesIn(keys, values),
    });
  }
}

const appendedBy = (history: readonly Transaction[]): readonly string[] =>
  [...new Set(history.flatMap(({ appends }) => appends))].filter((key) => !key.endsWith(BRIEF));

function recordOf(planned: Planned, answers: readonly Answer[]): Omit<Transaction, 'began' | 'ended'> {
  const { id, commands, appends, mayBeRefused = false } = planned;
  const answer = answers.at(-1);
  const isAborted = answer === null && commands.length > 1;
  const outcome = isAborted ? 'refused' : outcomeOf(answer);
  const reads = outcome === 'done' ? planned.readsIn(answer, answers) : [];
  const isCutOff = answer === CLOSED && !mayBeRefused;
  return { id, outcome, reads, appends, isCutOff, text: textOf(commands, answer) };
}

function* scan(): Task<Answer> {
  const keys: Answer[] = [];
  let cursor = '0';
  do {
    const answer = yield* ask(['SCAN', cursor, 'COUNT', 1_000]);
    if (!Array.isArray(answer)) return answer;
    cursor = answer[0];
    keys.push(...answer[1]);
  } while (cursor !== '0');
  return keys;
}
