/**
 * Prepares script commands for slaves. Commands refer to scripts by SHA-1, and each text is sent once per link
 * (`sent-scripts.ts`). The gateway caches the texts, so its clients never get `NOSCRIPT` for a script that was loaded
 * or run through it.
 */
import type { Message } from '../common/pubsub.ts';
import { addAll } from '../common/util/add-to.ts';
import { EMPTY } from '../common/util/empty.ts';
import { databaseOf, type Key, keyBytes, keysIn } from '../common/ids.ts';
import { Failure, type Reply } from '../common/reply.ts';
import type { Stamp } from '../common/time.ts';
import { keysOf } from '../redis/commands/check.ts';
import type { CommandNames } from '../redis/commands/command-names.ts';
import { WriteSet } from '../redis/keyspace/write-set.ts';
import { nowhere } from '../redis/commands/empty-view.ts';
import type { Part } from '../redis/commands/part.ts';
import { ANYWHERE } from '../redis/frontend/scripting/calls.ts';
import type { Interpreter, TrialSettings } from '../redis/frontend/scripting/interpreter.ts';
import type { NamedText, ScriptCache } from '../redis/frontend/scripting/script-cache.ts';
import {
  functionIn,
  isReadOnly,
  isScript,
  noScript,
  shaIn,
} from '../redis/frontend/scripting/script-args.ts';
import type { User } from '../redis/keyspace/rights.ts';
import { OWN_CLIENT, SERVER } from '../redis/acl/user.ts';

const EVALSHA = Buffer.from('EVALSHA');
const EVALSHA_RO = Buffer.from('EVALSHA_RO');

/**
 * Rewrites `EVAL text …` as `EVALSHA sha …`, and returns the script with it; NOSCRIPT if the text is not known.
 * Function calls stay as they are, since every slave knows all functions.
 */
export function byName(
  args: readonly Buffer[],
  scriptCache: ScriptCache,
): { readonly args: readonly Buffer[]; readonly scripts: readonly NamedText[] } | Failure {
  if (functionIn(args) !== undefined) return { args, scripts: [] };
  const sha = shaIn(args);
  const script = sha === undefined ? scriptCache.note(args[1] ?? EMPTY) : scriptCache.textNamed(sha);
  if (script === undefined) return noScript;
  const name = isReadOnly(args) ? EVALSHA_RO : EVALSHA;
  return { args: [name, Buffer.from(script.sha), ...args.slice(2)], scripts: [script] };
}

/** Like `byName`, for the scripts of a transaction. Unknown scripts are left for the owner to report. */
export function allByName(
  queued: readonly Part[],
  scriptCache: ScriptCache,
): { readonly commands: readonly Part[]; readonly scripts: readonly NamedText[] } {
  const scripts: NamedText[] = [];
  const commands = queued.map((command) => {
    const named = isScript(command.spec) ? byName(command.args, scriptCache) : noScript;
    if (named instanceof Failure) return command;
    addAll(scripts, named.scripts);
    return { spec: command.spec, args: named.args, database: command.database ?? 0 };
  });
  return { commands, scripts };
}

interface Place {
  readonly keys: readonly Key[];
  /** Tells the slave the key that a trial run has found, since its own trial run might find another (L6). */
  readonly prefix: readonly (Buffer | string)[];
}

export interface Caller {
  readonly database: number;
  readonly user: User | undefined;
  readonly wall: Stamp;
  /** The number of databases. */
  readonly databases?: number | undefined;
  readonly settings: TrialSettings;
  /** If set, a script without declared keys begins at its first key's partition, behind the commands there (Y1). */
  readonly maySpan?: boolean;
  /** Set for a script in `PIAZZA ONCE`, which must run at the owner even if it uses no key (O1). */
  readonly isNumbered: boolean;
}

/**
 * Returns the keys that decide where a script runs. A script that touches no keys is run right here; the result is then
 * its reply and the messages that it publishes.
 */
export function placeOf(
  { spec, args }: Part,
  scripts: Interpreter,
  { database, user, wall, databases, settings, maySpan, isNumbered }: Caller,
): Place | { readonly reply: Reply; readonly messages: readonly Message[] } {
  const named = keysOf(spec, args);
  if (named.length > 0) return { keys: keysIn(database, named), prefix: [] };
  if (isNumbered) return { keys: [ANYWHERE], prefix: [] };
  const writeSet = new WriteSet(nowhere(wall, databases), database, user);
  const begun = scripts.begin(args, writeSet, settings);
  if (begun.kind === 'done') return { reply: begun.reply, messages: writeSet.messages };
  const [first] = begun.keys;
  if (maySpan !== true || first === undefined) return { keys: begun.keys, prefix: [] };
  return { keys: [first], prefix: ['PIAZZA', 'AT', `${databaseOf(first)}`, keyBytes(first)] };
}

/**
 * The prefix `PIAZZA AS user` for a script, if needed. Slaves trust gateways fully, so they must be told when a script
 * runs for a restricted user, or for the server's own client, which uses the real names of renamed commands.
 */
export function inNameOf(user: User | undefined, names: CommandNames): readonly (Buffer | string)[] {
  if (user === SERVER && !names.areReal) return ['PIAZZA', 'AS', OWN_CLIENT.name];
  return user === undefined || user.mayDoAll ? [] : ['PIAZZA', 'AS', Buffer.from(user.name, 'latin1')];
}
