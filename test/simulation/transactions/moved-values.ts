/**
 * Clients that rename values on pages, and move elements between them, in two databases of their own. They also swap these,
 * and flush and refill them. No command or transaction changes the number of keys, or adds or removes an element.
 *
 * Invariants
 *   1. DBSIZE, KEYS and EXISTS always count the same, also in scripts and transactions.
 *   2. A script that reads all keys finds each element once.
 */
import { invariant } from '../../../src/common/invariant.ts';
import type { Answer } from '../../judge/history.ts';
import type { World } from '../world.ts';
import { ask, type Command, multi, outcomeOf, type Task, textOf } from './clients.ts';
import type { Ring } from './ring.ts';
import { type Insist, someOf, type Workload } from './workload.ts';

const DATABASES = [2, 3];

/** These keep their names. Each has more elements than a trial moves. */
const LISTS = ['0:fixed', '1:fixed', '2:fixed'];

/** A list, a set and a hash have three of these names. */
const NAMES = ['0:moved', '1:moved', '2:moved', '3:moved', '4:moved'];

const KEY_COUNT = LISTS.length + 3;
const ELEMENTS_PER_KEY = 40;
const ELEMENT_BYTES = 120;

const ALL_ELEMENTS = `
local reads, all = {list = {'LRANGE', 0, -1}, set = {'SMEMBERS'}, hash = {'HVALS'}}, {}
for _, key in ipairs(redis.call('KEYS', '*')) do
  local read = reads[redis.call('TYPE', key).ok]
  for _, element in ipairs(redis.call(read[1], key, unpack(read, 2))) do all[#all + 1] = tonumber(element) end
end
return all`;

const COPY_AND_DELETE = `
if redis.call('COPY', KEYS[1], ARGV[1]) == 1 then redis.call('DEL', KEYS[1]) end
return redis.call('DBSIZE')`;

const ROTATE = "redis.call('RPUSH', ARGV[1], redis.call('LPOP', KEYS[1])) return #redis.call('KEYS', '*')";

/** Each reply gives the number of keys. */
const COUNTS: readonly (readonly Command[])[] = [
  [['DBSIZE']],
  [['KEYS', '*']],
  [['EXISTS', ...LISTS, ...NAMES]],
  [['EVAL_RO', "return redis.call('DBSIZE')", 0]],
];

const elementsOf = (place: number): readonly string[] =>
  Array.from({ length: ELEMENTS_PER_KEY }, (_, at) =>
    `${place * ELEMENTS_PER_KEY + at}`.padStart(ELEMENT_BYTES, '0'),
  );

const FILLS: readonly Command[] = [
  ...[...LISTS, NAMES[0]].map((key, place) => ['RPUSH', key, ...elementsOf(place)]),
  ['SADD', NAMES[1], ...elementsOf(KEY_COUNT - 2)],
  ['HSET', NAMES[2], ...elementsOf(KEY_COUNT - 1).flatMap((element, at) => [at, element])],
];

export class MovedValues implements Workload {
  readonly #world: World;

  constructor(ring: Ring) {
    this.#world = ring.world;
  }

  prepare(insist: Insist): void {
    for (const database of DATABASES) insist(['SELECT', database], ...multi(...FILLS));
  }

  *next(): Task {
    const world = this.#world;
    const [name, newName] = someOf(world, NAMES, 2);
    const [source, target] = someOf(world, LISTS, 2);
    const move = ['LMOVE', source, target, 'LEFT', world.pick(['LEFT', 'RIGHT'])];
    if ((yield* ask(['SELECT', world.pick(DATABASES)])) !== 'OK') return;
    yield* world.pick<() => Task<unknown>>([
      () => ask(['RENAMENX', name, newName]),
      () => ask(move, ['RENAMENX', name, newName], move),
      () => count(['EVAL', COPY_AND_DELETE, 1, name, newName]),
      () => count(['EVAL', ROTATE, 1, source, target]),
      () => countInMulti(['RENAMENX', name, newName], move),
      () => count(...world.pick(COUNTS)),
      () => count(['RENAMENX', name, newName], ...world.pick(COUNTS)),
      () => readAll(),
      () => count(['SWAPDB', ...DATABASES], ...world.pick(COUNTS)),
      () =>
        world.chance(50)
          ? countInMulti(['FLUSHDB'], ...FILLS)
          : countInMulti(move, ['SWAPDB', ...DATABASES], move),
    ])();
  }

  audit(insist: Insist): void {
    for (const database of DATABASES)
      checkElements(insist(['SELECT', database], ['EVAL_RO', ALL_ELEMENTS, 0]));
  }
}

function* count(...commands: readonly Command[]): Task {
  const answer = yield* ask(...commands);
  const found = Array.isArray(answer) ? answer.length : answer;
  invariant(outcomeOf(answer) !== 'done' || found === KEY_COUNT, () => textOf(commands, answer));
}

function* countInMulti(...moves: readonly Command[]): Task {
  const commands = multi(...moves, ['DBSIZE']);
  const answer = yield* ask(...commands);
  invariant(outcomeOf(answer) !== 'done' || answer[moves.length] === KEY_COUNT, () =>
    textOf(commands, answer),
  );
}

function* readAll(): Task {
  const answer = yield* ask(['EVAL_RO', ALL_ELEMENTS, 0]);
  if (outcomeOf(answer) === 'done') checkElements(answer);
}

function checkElements(answer: Answer): void {
  const found = [answer]
    .flat()
    .map(Number)
    .sort((a, b) => a - b);
  invariant(
    found.length === KEY_COUNT * ELEMENTS_PER_KEY && found.every((number, at) => number === at),
    () => `elements are lost or doubled: ${found.join(' ')}`,
  );
}
