/** Random scripts that make a table with gaps, change it, and return its length after each change. */
import { below, type Prng } from '../../../src/common/util/prng.ts';

export function randomTableScript(random: Prng): string {
  const pick = (...choices: readonly (() => string)[]): string =>
    choices[below(random, choices.length)]?.() ?? '';
  const size = 1 + below(random, below(random, 3) === 0 ? 70 : 12);
  const gapPercent = below(random, 60);
  const valueOr = (gap: string, value = '1'): string => (below(random, 100) < gapPercent ? gap : value);
  const some = (one: () => string): string[] => Array.from({ length: below(random, size + 1) }, one);
  const items = (): string => some(() => valueOr('nil')).join(',');
  const index = (): string => String(1 + below(random, size));
  const field = (): string => pick(index, () => `'${'abcde'.charAt(below(random, 5))}'`);
  const made = pick(
    () => '{}',
    () => `{${items()}}`,
    () => `{${[...some(() => valueOr('nil')), `(function() return ${items()} end)()`].join(',')}}`,
    () => `{${[...new Set(some(index))].map((key) => `[${key}]=1`).join(',')}}`,
    () => `{n=1,${items()}}`,
    () => `(function(...) return arg end)(${items()})`,
    () => `cjson.decode('[${some(() => valueOr('null')).join(',')}]')`,
    () => {
      const bytes = some(() => valueOr('\\192', '\\001'));
      return `cmsgpack.unpack('\\220\\000\\${String(bytes.length).padStart(3, '0')}${bytes.join('')}')`;
    },
    () =>
      `(function() redis.setresp(3) return redis.call('mget','k',${[...some(() => valueOr("'x'", "'k'")), "'k'"].join(',')}) end)()`,
  );
  const change = (): string =>
    pick(
      () => `t[${index()}]=${valueOr('nil')}`,
      () => `t[${index()}]=${valueOr('nil')}`,
      () => `t[${field()}]=1`,
      () => `t[#t+1]=${valueOr('nil')}`,
      () =>
        pick(
          () => `table.insert(t,${index()},1)`,
          () => `table.remove(t,${index()})`,
          () => 'table.remove(t)',
        ),
    );
  const changes = some(() => `${change()} r[#r+1]=#t`).join(' ');
  return `redis.call('set','k',1) local t=${made} local r={#t} ${changes} return table.concat(r,' ')..' '..select('#',unpack(t))`;
}
