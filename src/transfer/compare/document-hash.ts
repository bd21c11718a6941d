/**
 * Hashes a compact JSON document so that Redis, Valkey and Piazza give the same hash after running the same commands.
 *
 * Numbers are hashed by value, since valkey-json prints a sum of 2.0 as `2`. The order of object members is ignored,
 * since RedisJSON fills a deleted member's place with the last member.
 */
import { finalise, fnv1aOfBytes, hash32 } from '../../common/util/hash.ts';
import { isIntegerText } from '../../redis/datatypes/json/text/numbers.ts';
import * as sign from '../../redis/datatypes/json/text/signs.ts';
import { endOfValue } from '../../redis/datatypes/json/text/skip.ts';

interface Place {
  at: number;
}

export const documentHashOf = (text: Buffer): number => valueHash(text, { at: 0 });

const chained = (before: number, hash: number): number => finalise(finalise(before + 1) ^ hash);

/** Hashes the value at `place`, and advances `place` past it. */
function valueHash(text: Buffer, place: Place): number {
  const from = place.at;
  const first = text[from] ?? sign.END;
  if (sign.isOpening(first)) return containerHash(text, place, first);
  place.at = endOfValue(text, from);
  if (sign.isDigit(first) || first === sign.MINUS) return numberHash(text.toString('latin1', from, place.at));
  return finalise(fnv1aOfBytes(text, from, place.at));
}

function containerHash(text: Buffer, place: Place, opening: number): number {
  let hash = opening;
  place.at += 1;
  while (!sign.isClosing(text[place.at] ?? sign.CLOSE_ARRAY)) {
    if (opening === sign.OPEN_ARRAY) hash = chained(hash, valueHash(text, place));
    else hash = (hash + memberHash(text, place)) >>> 0;
    if (text[place.at] === sign.COMMA) place.at += 1;
  }
  place.at += 1;
  return finalise(hash);
}

function memberHash(text: Buffer, place: Place): number {
  const name = valueHash(text, place);
  place.at += 1;
  return chained(name, valueHash(text, place));
}

function numberHash(digits: string): number {
  const isWholeDouble = !isIntegerText(digits) && Number.isInteger(Number(digits));
  return hash32(isWholeDouble ? String(BigInt(Number(digits))) : digits);
}
