/**
 * Clients that read and append to a few keys, in every form that a gateway or a slave takes.
 *
 * Invariants
 *   1. Their history is strictly serializable.
 *   2. SCAN and KEYS find each key whose write was acknowledged before they began.
 */
import { invariant } from '../../../src/common/invariant.ts';
import { traits } from '../../../src/common/replication.ts';
import type { Answer } from '../../judge/history.ts';
import { anomalyIn, type Transaction } from '../../judge/serializability.ts';
import type { World } from '../world.ts';
import * as forms from './append-forms.ts';
import { ask, type Clients, multi, outcomeOf, type Task, textOf } from './clients.ts';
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
];

const READS = [forms.get, forms.mget, forms.mget, forms.mget];

/** Each command of a pipeline is one of some forms. */
const PIPELINES = [
  [PLAIN, PLAIN, PLAIN],
  [PLAIN, WIDE, PLAIN],
  [WIDE, WIDE],
  [READS, READS, READS],
];

/** After so many transactions a new key takes the place of the oldest, so that values stay short. */
const NEW_KEY_EVERY = 25;

type Planned = forms.Intent & forms.Encoding;

const namedBy = ({ declared, keys }: Planned): readonly string[] => declared ?? keys;

export class Appends implements Workload {
  readonly #ring: Ring;
  readonly #world: World;
  readonly #clients: Clients;
  readonly #history: Transaction[] = [];
  readonly #keyCount: number;
  #lastId = 0;

  constructor(ring: Ring, clients: Clients) {
    this.#ring = ring;
    this.#world = ring.world;
    this.#clients = clients;
    this.#keyCount = ring.world.pick([3, 5, 8]);
  }

  next(): Task {
    const world = this.#world;
    return world.pick([
      () => this.#send(this.#plan(world.pick(WIDE))),
      () => this.#send(...world.pick(PIPELINES).map((some) => this.#plan(world.pick(some)))),
      () => this.#observed(this.#plan(world.pick(WIDE)), forms.mget),
      () => this.#create(),
      () => this.#compareAndSet(),
      () => this.#atSlave(this.#plan(world.pick(PLAIN))),
    ])();
  }

  audit(insist: Insist): void {
    const keys = [...new Set(['aside', ...this.#history.flatMap(({ appends }) => appends)])];
    const values = insist(['MGET', ...keys]);
    const anomaly = anomalyIn(this.#history, new Map(keys.map((key, at) => [key, forms.listOf(values[at])])));
    invariant(anomaly === undefined, () => [anomaly.kind, ...anomaly.evidence].join('\n'));
  }

  #someKeys(): readonly string[] {
    const first = Math.floor(this.#lastId / NEW_KEY_EVERY);
    const all = Array.from({ length: this.#keyCount }, (_, at) => `${first + at}:list`);
    return someOf(this.#world, all, this.#world.between(2, 3));
  }

  #plan(form: forms.Form, keys = this.#someKeys()): Planned {
    const appends = keys.filter(() => this.#world.chance(70));
    const intent = { id: (this.#lastId += 1), keys: PLAIN.includes(form) ? keys.slice(0, 1) : keys, appends };
    return { ...intent, ...form(intent) };
  }

  /** A pipeline is ordered where its transactions name the same key. */
  *#send(...pipeline: readonly Planned[]): Task {
    const began = this.#world.now;
    const answers = [...(yield pipeline.flatMap(({ commands }) => commands))];
    for (const [at, planned] of pipeline.entries()) {
      const earlier = pipeline
        .slice(0, at)
        .filter((other) => namedBy(other).some((key) => namedBy(planned).includes(key)));
      const answer = answers.splice(0, planned.commands.length).at(-1);
      this.#history.push({ ...this.#recordOf(planned, answer), began, follows: earlier.map(({ id }) => id) });
    }
  }

  #recordOf({ id, commands, appends, readsIn }: Planned, answer: Answer): Omit<Transaction, 'began'> {
    const isAborted = answer === null && commands.length > 1;
    const outcome = isAborted ? 'refused' : outcomeOf(answer);
    const reads = outcome === 'done' ? readsIn(answer) : [];
    return { id, outcome, reads, appends, ended: this.#world.now, text: textOf(commands, answer) };
  }

  /** Other clients read the transaction's keys while it runs, since half of it could show only then. */
  *#observed(planned: Planned, wideRead: forms.Form): Task {
    const world = this.#world;
    this.#clients.start(world.pick(this.#ring.gateways), this.#observe(planned.keys, wideRead));
    yield* this.#send(planned);
  }

  *#observe(keys: readonly string[], wideRead: forms.Form): Task {
    const world = this.#world;
    yield world.between(0, 25);
    if (world.chance(50)) return yield* this.#send(this.#plan(wideRead, keys));
    for (const key of [...keys, ...keys]) yield* this.#atSlave(this.#plan(forms.get, [key]));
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

  *#create(): Task {
    const keys = ['a', 'b', 'c'].map((letter) => `${letter}${this.#lastId}:list`);
    yield* this.#observed(this.#plan(forms.mset, keys), forms.exists);
    if (this.#world.chance(50)) return;
    const expected = this.#history.flatMap(({ outcome, appends }) => (outcome === 'done' ? appends : []));
    const found = yield* this.#world.chance(70) ? ask(['KEYS', '*:list']) : scan();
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
    yield* this.#send({ id, keys, appends, commands, readsIn: () => forms.valuesIn(keys, values) });
  }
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
