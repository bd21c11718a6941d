/**
 * What is done in a scene: its keys are filled, and then come pipelines, transactions and scripts of random commands.
 *
 * Every step stays within the limits that Piazza documents, so any refusal that Redis does not share is a difference.
 */
import { times } from './dice.ts';
import { families } from './families.ts';
import { CALL_WORDS_MAX, type Pair } from './pair.ts';
import { probes } from './probes.ts';
import type { Command, Scene } from './scene.ts';

/** Of the commands that are sent at once, and of the elements that they may answer with or write. */
const BATCH_BYTES_MAX = 8 << 20;

/** So many elements may the commands of a batch touch: a transaction or a script has only some seconds. */
const BATCH_ELEMENTS_MAX = 100_000;

const BATCH_COMMANDS_MAX = 30_000;

const bytesOf = (command: Command): number => command.reduce((sum, word) => sum + word.length + 8, 0);

export async function play(scene: Scene, pair: Pair): Promise<void> {
  const { dice, size, keys } = scene;
  if (scene.type !== 'string')
    await pair.pipeline([['SADD', scene.stranger, ...scene.some(() => scene.member())]]);
  await fill(scene, pair, keys[0], size);
  await fill(scene, pair, keys[1], scene.isBulky || dice.oneIn(2) ? scene.few() : size);
  const steps = size > 20_000 || scene.isBulky ? 10 : 30;
  for (let step = 0; step < steps; step += 1) {
    await takeStep(scene, pair);
    if (dice.oneIn(10)) await compareContents(scene, pair);
    if (scene.type !== 'string' && (await isDepleted(scene, pair)) && dice.oneIn(2))
      await fill(scene, pair, keys[0], size);
  }
  await compareContents(scene, pair);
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

const SIZES = { list: 'LLEN', hash: 'HLEN', set: 'SCARD', zset: 'ZCARD', string: 'STRLEN' } as const;

async function isDepleted({ type, keys, size }: Scene, pair: Pair): Promise<boolean> {
  const left = await pair.theirs.ask([SIZES[type], keys[0]]);
  return typeof left === 'string' && Number(left.slice(1)) < size / 2;
}

/** In rising, falling or scattered order; one by one, in runs, or all at once. */
async function fill(scene: Scene, pair: Pair, key: string, count: number): Promise<void> {
  const { dice } = scene;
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
    if (bytes + bytesOf(command) > BATCH_BYTES_MAX) {
      batches.push([]);
      bytes = 0;
    }
    batches.at(-1)?.push(command);
    bytes += bytesOf(command);
  }
  return batches;
}

function send({ dice }: Scene, pair: Pair, commands: readonly Command[]): Promise<void> {
  const way = dice.pick(['pipeline', 'pipeline', 'transaction', 'script'] as const);
  const isCallable = commands.every((command) => command.length <= CALL_WORDS_MAX);
  return pair[way === 'script' && !isCallable ? 'transaction' : way](commands);
}

function takeStep(scene: Scene, pair: Pair): Promise<void> {
  const { dice, isBulky } = scene;
  const { large, copying, waiting } = families[scene.type];
  if (waiting.length > 0 && dice.oneIn(15)) return pair.pipeline([dice.pick(waiting)(scene)]);
  if (isBulky)
    return dice.oneIn(2) ? pair.pipeline([dice.pick(large)(scene)]) : send(scene, pair, batchOf(scene, 0));
  if (dice.oneIn(6)) return dice.pick(probes[scene.type])(scene, pair);
  if (dice.oneIn(3)) return send(scene, pair, [dice.pick([...large, ...copying])(scene)]);
  return send(scene, pair, batchOf(scene, dice.pick([0, 3, 30])));
}

/** Small commands, of all kinds or of one; and one in `largeEvery` is a large one, while there is room for it. */
function batchOf(scene: Scene, largeEvery: number): readonly Command[] {
  const { dice, size, elementBytes } = scene;
  const { small, large, copying } = families[scene.type];
  const makers = dice.oneIn(4) ? [dice.pick(small)] : small;
  const count = dice.upTo(dice.oneIn(20) ? BATCH_COMMANDS_MAX : 200);
  const commands: Command[] = [];
  let [bytes, elements] = [0, 0];
  while (commands.length < count && bytes < BATCH_BYTES_MAX && elements < BATCH_ELEMENTS_MAX) {
    const isLarge = largeEvery > 0 && dice.oneIn(largeEvery);
    const command = dice.pick(isLarge ? [...large, ...copying] : makers)(scene);
    const touched = isLarge ? 2 * size : command.length + scene.few();
    commands.push(command);
    bytes += bytesOf(command) + touched * elementBytes;
    elements += touched;
  }
  return commands;
}
