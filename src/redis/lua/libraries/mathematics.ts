/** The `math` library. It uses Redis's random number generator, but the state lasts only for one script execution. */
import { numberAt, wholeAt, wrong } from './arguments.ts';
import { power } from '../../../common/libc/power.ts';
import { tableOf } from '../allocation.ts';
import { fail, type LuaFunction, NONE, type Value } from '../values.ts';

const one =
  (compute: (value: number) => number): LuaFunction =>
  (run, ...args) =>
    compute(numberAt(run, args, 1));

const two =
  (compute: (a: number, b: number) => number): LuaFunction =>
  (run, ...args) => {
    // The second argument is checked first, so that if both are wrong, the error names the same one as in Redis.
    const second = numberAt(run, args, 2);
    return compute(numberAt(run, args, 1), second);
  };

const most =
  (isBetter: (a: number, b: number) => boolean): LuaFunction =>
  (run, ...args) => {
    let best = numberAt(run, args, 1);
    for (let place = 2; place <= args.length; place += 1) {
      const value = numberAt(run, args, place);
      if (isBetter(value, best)) best = value;
    }
    return best;
  };

const frexp: LuaFunction = (run, ...args) => {
  const value = numberAt(run, args, 1);
  if (value === 0 || !Number.isFinite(value)) return [value, 0];
  // Numbers below 2^-1022 lose precision, so a tiny number is scaled up first.
  const isSmall = Math.abs(value) < 2 ** -1000;
  let [part, exponent] = isSmall ? [value * 2 ** 200, -200] : [value, 0];
  while (Math.abs(part) >= 1) {
    part = part / 2;
    exponent = exponent + 1;
  }
  while (Math.abs(part) < 0.5) {
    part = part * 2;
    exponent = exponent - 1;
  }
  return [part, exponent];
};

const modf: LuaFunction = (run, ...args) => {
  const value = numberAt(run, args, 1);
  return [Math.trunc(value), Number.isFinite(value) ? value % 1 : Number.isNaN(value) ? value : 0];
};

/** The state of the `lrand48` generator of C and Redis after seeding. */
const seeded = (value: number): bigint => (BigInt.asUintN(32, BigInt(value)) << 16n) | 0x330en;

const RANDOM_MAX = 0x7fffffff;

const random: LuaFunction = (run, ...args) => {
  const state = typeof run.seed === 'number' ? seeded(run.seed) : run.seed;
  run.seed = BigInt.asUintN(48, state * 0x5deece66dn + 11n);
  const part = (Number(run.seed >> 17n) % RANDOM_MAX) / RANDOM_MAX;
  if (args.length === 0) return part;
  if (args.length > 2) fail(run, 'wrong number of arguments');
  const [from, to] =
    args.length === 1 ? [1, wholeAt(run, args, 1)] : [wholeAt(run, args, 1), wholeAt(run, args, 2)];
  if (from > to) wrong(run, args.length, 'interval is empty');
  return Math.floor(part * (to - from + 1)) + from;
};

const randomseed: LuaFunction = (run, ...args) => {
  run.seed = wholeAt(run, args, 1);
  return NONE;
};

const plain: Readonly<Record<string, Value>> = {
  abs: one(Math.abs),
  acos: one(Math.acos),
  asin: one(Math.asin),
  atan: one(Math.atan),
  atan2: two(Math.atan2),
  ceil: one(Math.ceil),
  cos: one(Math.cos),
  cosh: one(Math.cosh),
  deg: one((value) => value / (Math.PI / 180)),
  exp: one(Math.exp),
  floor: one(Math.floor),
  fmod: two((a, b) => a % b),
  ldexp: two(
    (part, exponent) => part * 2 ** Math.trunc(exponent / 2) * 2 ** (exponent - Math.trunc(exponent / 2)),
  ),
  log: one(Math.log),
  log10: one(Math.log10),
  mod: two((a, b) => a % b),
  pow: two(power),
  rad: one((value) => value * (Math.PI / 180)),
  sin: one(Math.sin),
  sinh: one(Math.sinh),
  sqrt: one(Math.sqrt),
  tan: one(Math.tan),
  tanh: one(Math.tanh),
};

export const mathematics = tableOf({
  ...plain,
  frexp,
  huge: Infinity,
  max: most((a, b) => a > b),
  min: most((a, b) => a < b),
  modf,
  pi: Math.PI,
  random,
  randomseed,
});
