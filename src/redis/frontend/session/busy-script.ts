/** BUSY errors and the KILL subcommands, for scripts that run longer than `busy-reply-threshold` (protocol, L11). */
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { type CommandSpec, nameOf, specIn } from '../../commands/registry.ts';
import type { Ticket } from '../../resp/reply-queue.ts';
import type { RunningScripts } from '../pubsub/running-scripts.ts';
import type { Libraries } from '../scripting/libraries.ts';
import type { LongScript, ScriptKind } from '../scripting/long-scripts.ts';
import { SERVER } from '../../acl/user.ts';
import { statsOf } from './functions.ts';
import type { DispatcherConnection } from './role.ts';
import { notBusy } from './scripting.ts';
import type { Standalone } from './standalone.ts';
import type { Queued } from '../transactions/transaction.ts';

/** What this file needs from `dispatcher.ts`. */
interface BusyDeps {
  readonly pubsub: { readonly scripts: RunningScripts };
  readonly standalone: Standalone | undefined;
  readonly libraries: Libraries;
}

const busy: Readonly<Record<ScriptKind, Failure>> = {
  script: new Failure(
    'BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.',
  ),
  function: new Failure(
    'BUSY Redis is busy running a script. You can only call FUNCTION KILL or SHUTDOWN NOSAVE.',
  ),
};

/** The long-running script that makes this server busy. Scripts on other servers count only in one Redis. */
const runningScriptOf = ({ pubsub, standalone }: BusyDeps): LongScript | undefined =>
  pubsub.scripts.running(standalone !== undefined && standalone.isRing !== true);

/**
 * The BUSY error, if this command is refused now. A client with unanswered commands waits instead: the running script
 * may be its own, and Redis would not read from that client.
 */
export function refusalWhileBusy(
  connection: DispatcherConnection,
  spec: CommandSpec,
  args: readonly Buffer[],
  deps: BusyDeps,
): Failure | undefined {
  if (!deps.pubsub.scripts.areAny || connection.pending > 0 || connection.user === SERVER) return undefined;
  const script = runningScriptOf(deps);
  if (script?.isRefusing !== true || connection.isForReads) return undefined;
  const isAllowed =
    spec.name === 'shutdown' ? isAbrupt(args) : specIn(spec, args).flags.includes('allow_busy');
  return isAllowed ? undefined : busy[script.kind];
}

const isAbrupt = (shutdown: readonly Buffer[]): boolean => shutdown.some((arg) => isKeyword(arg, 'nosave'));

const KILLS: ReadonlyMap<string, ScriptKind> = new Map([
  ['script|kill', 'script'],
  ['function|kill', 'function'],
]);

/** Runs and answers SCRIPT KILL, FUNCTION KILL and FUNCTION STATS. Returns false for any other command. */
export function answerAboutScript(
  connection: DispatcherConnection,
  { spec, args }: Queued,
  deps: BusyDeps,
): boolean {
  const { scripts } = deps.pubsub;
  // Kill the running script, or shutdown would wait for it to finish.
  if (spec.name === 'shutdown' && isAbrupt(args)) scripts.killOwn();
  const name = nameOf(spec, args);
  const kind = KILLS.get(name);
  if (kind !== undefined) kill(kind, scripts, connection.defer());
  else if (name === 'function|stats') connection.reply(statsWhile(runningScriptOf(deps), deps.libraries));
  else return false;
  return true;
}

function kill(kind: ScriptKind, scripts: RunningScripts, ticket: Ticket): void {
  scripts.kill(kind, (isKilled) => {
    const other = scripts.running(true);
    if (isKilled) ticket.answer(OK);
    else ticket.answer(other === undefined ? notBusy : busy[other.kind]);
  });
}

function statsWhile(running: LongScript | undefined, libraries: Libraries): Reply {
  if (running?.kind !== 'script') return statsOf(libraries, running);
  return running.isRefusing ? busy.script : statsOf(libraries);
}
