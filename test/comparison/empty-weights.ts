/**
 * Makes Valkey sort an empty element as 0, as Redis 7 and Piazza do, so that every reply to SORT is compared. A number ends at
 * its first zero byte, so an element that begins with one is empty too.
 *
 * Valkey refuses an empty weight, but takes a missing one for 0. So a refused SORT is repeated by weights in keys, which only the
 * empty element lacks. Valkey still reads all other numbers, orders, limits and stores.
 */
import type { Command } from './scene.ts';

/** Defines `call`, which stands in for `redis.pcall`. */
export const ORACLE_CALL = `local function call(name, ...)
  local answer = redis.pcall(name, ...)
  local failure = name:find('^SORT') and type(answer) == 'table' and answer.err
  if not (failure and failure:find('converted into double')) then return answer end
  local key = ...
  local elements = redis.call('SORT', key, 'BY', 'nosort')
  for _, one in ipairs(elements) do
    if (one:byte() or 0) ~= 0 then redis.call('SET', 'weight:' .. one, one) end
  end
  answer = redis.pcall(name, key, 'BY', 'weight:*', select(2, ...))
  for _, one in ipairs(elements) do redis.call('DEL', 'weight:' .. one) end
  return answer
end`;

const sortsByElements = ([name = '', , ...options]: Command): boolean =>
  name.startsWith('SORT') && !options.includes('BY') && !options.includes('ALPHA');

export const forOracle = (command: Command): Command =>
  sortsByElements(command) ? ['EVAL', `${ORACLE_CALL}\nreturn call(unpack(ARGV))`, '0', ...command] : command;
