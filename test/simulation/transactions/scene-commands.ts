/** What the scenes of rounds send, and look at. */
import { type Command, multi } from './clients.ts';
import type { Call, Scene } from './scene.ts';

/** Sets its second key to one more than its first, and returns that. */
export const NEXT =
  "local next = (redis.call('GET', KEYS[1]) or 0) + 1 redis.call('SET', KEYS[2], next) return next";

export const increments = ({ a, b }: Scene): readonly Command[] => multi(['INCR', a], ['INCR', b]);
export const increment = (scene: Scene): Call => scene.send(1, ...increments(scene));
export const valuesIn = (scene: Scene): unknown => [scene.a, scene.b].map((key) => scene.say('GET', key));
export const isAnswered = (call: Call): boolean => 'reply' in call;
export const awaitNoLocks = ({ ring }: Scene): void => ring.passUntil('all rounds end', () => ring.locks);
