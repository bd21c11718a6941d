/**
 * What is done in a scene: its keys are filled, and then come pipelines, transactions and scripts of random commands.
 *
 * Every step stays within the limits that Piazza documents, so any refusal that Redis does not share is a difference.
 */
import { checkCommand, keysOf } from '../../src/redis/commands/check.ts';
import { valuesIn } from './connection.ts';
import { Dice, times } from './dice.ts';
import { families } from './families.ts';
import { CALL_ARGS_MAX, type Failing, failingScript, type Pair } from './pair.ts';
import { probes } from './probes.ts';
import type { Command, Scene } from './scene.ts';
import { streamFilling } from './streams.ts';

/** Of the commands that are sent at once, and of the elements that they may answer with or write. */
const BATCH_BYTES_MAX = 8 << 20;

/** So many elements may the commands of a batch touch, so that it takes only some seconds. */
const BATCH_ELEMENTS_MAX = 100_000;

const BATCH_COMMANDS_MAX = 30_000;

const bytesOf = (command: Command): number => command.reduce((sum, arg) => sum + arg.length + 8, 0);

/** Filling it takes longer than all small commands together, so most steps are large ones. */
const isHuge = ({ size, isBulky }: Scene): boolean => size > 20_000 || isBulky;

export async function play(scene: Scene, pair: Pair): Promise<void> {
  const { dice, size, keys } = scene;
  if (scene.type !== 'string')
    await pair.pipeline([['SADD', scene.stranger, ...scene.some(() => scene.member())]]);
  await fill(scene, pair, keys[0], size);
  await fill(scene, pair, keys[1], scene.isBulky || dice.oneIn(2) ? scene.few() : size);
  await compareOrder(scene, pair);
  for (let step = 0; step < (isHuge(scene) ? 15 : 30); step += 1) {
    await takeStep(scene, pair);
    if (dice.oneIn(10)) await compareContents(scene, pair);
    await keepSize(scene, pair);
  }
  await compareContents(scene, pair);
}

const SCANS: Readonly<Partial<Record<Scene['type'], string>>> = {
  hash: 'HSCAN',
  set: 'SSCAN',
  zset: 'ZSCAN',
};

/** Only as long as nothing has come from a hash table, whose order is left to chance. */
async function compareOrder({ type, keys }: Scene, pair: Pair): Promise<void> {
  const scan = SCANS[type];
  if (scan === undefined) return;
  for (const key of keys) {
    const encoding = ['OBJECT', 'ENCODING', key];
    await pair.pipeline([encoding]);
    const [name] = valuesIn(await pair.theirs.ask(encoding));
    if (name === '$listpack' || name === '$intset') await pair.pipeline([[scan, key, '0', 'COUNT', '1']]);
  }
}

export async function compareContents(scene: Scene, pair: Pair): Promise<void> {
  const contents =
    scene.type === 'string'
      ? [['MGET', ...times(2 * scene.size, scene.members.text)]]
      : [
          ...scene.keys.map(families[scene.type].contents),
          ['SMEMBERS', scene.stranger],
          ['LRANGE', 'sorted', '0', '-1'],
        ];
  await pair.pipeline([...contents, ['DBSIZE']]);
}

const SIZES = { list: 'LLEN', hash: 'HLEN', set: 'SCARD', zset: 'ZCARD', stream: 'XLEN' } as const;

/** The first key is filled again sooner or later. Only lists can grow beyond twice the size, and they are cut. */
async function keepSize(scene: Scene, pair: Pair): Promise<void> {
  const { type, keys, size, dice } = scene;
  if (type === 'string') return;
  const replies = await pair.theirs.pipeline(keys.map((key) => [SIZES[type], key]));
  const sizes = replies.map((reply) => Number(valuesIn(reply)[0]?.slice(1)));
  const grown = keys.filter((_, at) => type === 'list' && (sizes[at] ?? 0) > 2 * size);
  if (grown.length > 0) await pair.pipeline(grown.map((key) => ['LTRIM', key, `${-size}`, '-1']));
  if ((sizes[0] ?? 0) < size / 2 && dice.oneIn(2)) await fill(scene, pair, keys[0], size);
}

/** In rising, falling or scattered order; one by one, in runs, or all at once. */
async function fill(scene: Scene, pair: Pair, key: string, count: number): Promise<void> {
  const { dice } = scene;
  if (scene.type === 'stream') {
    for (const batch of batchesOf(streamFilling(scene, key, count))) await send(scene, pair, batch);
    return;
  }
  const { adding, element } = families[scene.type];
  const first = key === scene.keys[0] ? 0 : dice.below(scene.size);
  // The factor is a prime above all sizes, so every number comes once.
  const order = dice.pick([
    (at: number) => at,
    (at: number) => count - 1 - at,
    (at: number) => (at * 15_485_863) % count,
  ]);
  const commandsMax = Math.min(BATCH_COMMANDS_MAX, (4 * BATCH_BYTES_MAX) / bytesOf(adding(key)));
  const wished = Math.max(dice.pick([1, dice.upTo(count), count]), Math.ceil(count / commandsMax));
  const run = Math.max(1, Math.min(wished, Math.floor(BATCH_BYTES_MAX / scene.elementBytes)));
  const commands = times(Math.ceil(count / run), (index) => [
    ...adding(key),
    ...times(Math.min(run, count - index * run), (at) =>
      element(scene, first + order(index * run + at)),
    ).flat(),
  ]);
  for (const batch of batchesOf(commands)) await send(scene, pair, batch);
}

function batchesOf(commands: readonly Command[]): readonly (readonly Command[])[] {
  const batches: Command[][] = [];
  let bytes = Infinity;
  for (const command of commands) {
    if (bytes + bytesOf(command) > BATCH_BYTES_MAX || batches.at(-1)?.length === BATCH_COMMANDS_MAX) {
      batches.push([]);
      bytes = 0;
    }
    batches.at(-1)?.push(command);
    bytes += bytesOf(command);
  }
  return batches;
}

function send(scene: Scene, pair: Pair, commands: readonly Command[]): Promise<void> {
  const { dice, isAtRing } = scene;
  const way = dice.pick(['pipeline', 'pipeline', 'transaction', 'script'] as const);
  const isCallable = commands.every((command) => command.length <= CALL_ARGS_MAX);
  if (way !== 'script') return pair[way](commands, failingAmong(scene, commands));
  if (!isCallable) return pair.transaction(commands);
  const keys = isAtRing ? [...new Set(commands.flatMap(keysIn))] : [];
  return pair.script(commands, isAtRing ? keys.slice(dice.below(keys.length + 1)) : keys);
}

/** In half of the batches, a few scripts repeat some of the commands, and then fail. */
function failingAmong({ seed, isBulky }: Scene, commands: readonly Command[]): Failing {
  const dice = new Dice(seed + commands.length);
  const failing = new Map<number, Command>();
  if (isBulky || commands.length < 2 || dice.oneIn(2)) return failing;
  for (let left = dice.upTo(3); left > 0; left -= 1) {
    const from = dice.below(commands.length);
    const calls = commands.slice(from, from + dice.upTo(8)).filter(({ length }) => length <= CALL_ARGS_MAX);
    const keys = [...new Set(calls.flatMap(keysIn))];
    if (keys.length > 0) failing.set(dice.below(commands.length), failingScript(calls, keys));
  }
  return failing;
}

function keysIn(command: Command): Command {
  const args = command.map((arg) => Buffer.from(arg, 'latin1'));
  const checked = checkCommand(args);
  return 'spec' in checked ? keysOf(checked.spec, args) : [];
}

function takeStep(scene: Scene, pair: Pair): Promise<void> {
  const { dice, isBulky } = scene;
  const { large, copying, waiting } = families[scene.type];
  if (waiting.length > 0 && dice.oneIn(15)) return pair.pipeline([dice.pick(waiting)(scene)]);
  if (isBulky)
    return dice.oneIn(2) ? pair.pipeline([dice.pick(large)(scene)]) : send(scene, pair, batchOf(scene, 0));
  if (dice.oneIn(6)) return dice.pick(probes[scene.type])(scene, pair);
  if (dice.below(3) < (isHuge(scene) ? 2 : 1))
    return send(scene, pair, [dice.pick([...large, ...copying])(scene)]);
  return send(scene, pair, batchOf(scene, dice.pick([0, 3, 30])));
}

/** Small commands, of all kinds or of one; and one in `largeEvery` is a large one, while there is room for it. */
function batchOf(scene: Scene, largeEvery: number): readonly Command[] {
  const { dice, size, elementBytes } = scene;
  const { small, large, copying } = families[scene.type];
  const makers = dice.oneIn(4) ? [dice.pick(small)] : small;
  const count = dice.upTo(dice.oneIn(20) ? BATCH_COMMANDS_MAX : 200);
  const commands: Command[] = [];
  let [bytes, elements, pushed] = [0, 0, 0];
  while (commands.length < count && bytes < BATCH_BYTES_MAX && elements < BATCH_ELEMENTS_MAX) {
    const isLarge = largeEvery > 0 && dice.oneIn(largeEvery);
    const command = dice.pick(isLarge ? [...large, ...copying] : makers)(scene);
    const touched = isLarge ? 2 * size + pushed : command.length + scene.few();
    commands.push(command);
    bytes += bytesOf(command) + touched * elementBytes;
    elements += touched;
    if (command[0]?.includes('PUSH') === true) pushed += command.length - 2;
  }
  return commands;
}
