/** Random commands for a real server, whose files or replication stream Piazza then reads. */
import type { Redis } from 'ioredis';

import { times } from './dice.ts';
import { families } from './families.ts';
import type { Command, Scene } from './scene.ts';
import { streamFilling } from './streams.ts';

/** A server refuses those that it does not know. */
export const LATER_FORMS: readonly Command[] = [
  'SET c 1',
  'SET c 2 IFDNE 0000000000000000',
  'SET c 3 IFEQ 2',
  'SET d 1 PX 1',
  'SET e 1',
  'DELEX e IFDNE 0000000000000000',
  'INCREX n BYINT 2 EX 9999',
  'INCRBYFLOAT x 1.5',
  'MSETEX 2 m1 1 m2 2 EX 9999',
  'PFADD h a b c',
  'PFCOUNT h',
  'XADD s IDMP p 1 * a b',
  'XADD s IDMP p 1 * a b',
  'XADD s IDMPAUTO p * a c',
  'XCFGSET s IDMP-DURATION 500',
  'XADD s MAXLEN ~ 1000 LIMIT 100 * a d',
  'XGROUP CREATE s g 0',
  'XREADGROUP GROUP g c STREAMS s >',
  'XREADGROUP GROUP g d CLAIM 0 STREAMS s >',
].map((line) => line.split(' '));

export function commandsOf(scene: Scene): readonly Command[] {
  const { dice, type, keys, size } = scene;
  const { adding, element, small, large, copying } = families[type];
  const filling =
    type === 'stream'
      ? streamFilling(scene, keys[0], size)
      : times(size, (at) => [...adding(keys[0]), ...element(scene, at)]);
  const random = times(300, () => dice.pick(dice.oneIn(10) ? [...large, ...copying] : small)(scene));
  const database = (): string => `${dice.below(16)}`;
  return [
    ['SELECT', database()],
    ['DEL', ...keys],
    ...filling,
    ...(dice.oneIn(2) ? random : [['MULTI'], ...random.slice(0, 3), ['EXEC'], ...random]),
    dice.pick([
      ['SWAPDB', database(), database()],
      ['MOVE', keys[0], database()],
      dice.oneIn(3) ? ['FLUSHDB'] : ['PING'],
    ]),
  ];
}

export async function write(redis: Redis, commands: readonly Command[]): Promise<void> {
  const bytesOf = (arg: string): Buffer => Buffer.from(arg, 'latin1');
  // Errors are a part of the random commands.
  await Promise.allSettled(
    commands.map(([name = '', ...args]) => redis.callBuffer(name, ...args.map(bytesOf))),
  );
}
