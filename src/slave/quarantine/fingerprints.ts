/**
 * A fingerprint names a command in heartbeats and in the quarantine (protocol, B4). It covers all of the command's
 * bytes, so that no other command is refused with it. It is the same at every slave, and by every route that the command
 * can take, since a client may send it again to another machine. It is never 0.
 */
import { noteProgress } from '../../common/progress.ts';
import { checksum } from '../../common/util/checksum.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { isKeyword } from '../../redis/resp/parse/keyword.ts';
import type { Part } from '../../redis/commands/part.ts';
import type { ScriptCache } from '../../redis/frontend/scripting/script-cache.ts';
import { isScript, shaIn } from '../../redis/frontend/scripting/script-args.ts';
import { stepIn } from '../../redis/search/steps.ts';

/** The argument length from which `checksum` is faster than the loop in `hashOf`. */
const LONG_BYTES = 128;

const FNV_PRIME = 0x0100_0193;
const LOWER_CASE = 0x20;
const LETTER_E = 0x65;

export const fingerprintOf = (args: readonly Buffer[], scriptCache: ScriptCache): number =>
  (((args[0]?.[0] ?? 0) | LOWER_CASE) === LETTER_E ? hashOfScript(args, scriptCache) : hashOf(args)) || 1;

/**
 * `pieces` are the packed commands, whose boundaries differ by route. A transaction of one command counts as that
 * command, because gateways send some reads that way (E12).
 */
export function transactionFingerprintOf(
  commands: readonly Part[],
  pieces: readonly Buffer[],
  scriptCache: ScriptCache,
): number {
  if (commands.length > 1 && !commands.some(({ spec }) => isScript(spec)))
    return pieces.reduce((sum, piece) => checksum(piece, sum), 0) || 1;
  let hash = 0;
  for (const { args } of commands) {
    noteProgress();
    hash = Math.imul(hash, FNV_PRIME) ^ fingerprintOf(args, scriptCache);
  }
  return hash >>> 0 || 1;
}

/** Gateways turn EVAL into EVALSHA and back, so a script counts by its text, without the command's name. */
function hashOfScript(args: readonly Buffer[], scriptCache: ScriptCache): number {
  const [name = EMPTY] = args;
  if (isKeyword(name, 'eval') || isKeyword(name, 'eval_ro')) return hashOf(args.slice(1));
  const sha = shaIn(args);
  const script = sha === undefined ? undefined : scriptCache.textNamed(sha);
  if (script === undefined) return hashOf(args);
  script.textHash ??= hashOf([Buffer.from(script.text, 'latin1')]);
  return hashOf(args.slice(2), script.textHash);
}

/** `before` is the hash of the arguments before these. */
function hashOf(args: readonly Buffer[], before = FNV_PRIME): number {
  let hash = before;
  for (const arg of args) {
    // Skip the continuation token of a long search, which differs in each attempt.
    if (arg[0] === 0 && stepIn(arg) !== undefined) continue;
    hash = Math.imul(hash ^ arg.length, FNV_PRIME);
    if (arg.length >= LONG_BYTES) hash = checksum(arg, hash >>> 0);
    else for (let at = 0; at < arg.length; at += 1) hash = Math.imul(hash ^ (arg[at] ?? 0), FNV_PRIME);
  }
  return hash >>> 0;
}
