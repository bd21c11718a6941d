/**
 * Plans an EXEC: works out how the transaction's keyless commands affect its later commands on keys, which run at the
 * partition owner (protocol, L12). Planning has no side effects, since the transaction may not run.
 *
 * | command | effect on later commands on keys |
 * | --- | --- |
 * | `SCRIPT LOAD`, `SCRIPT FLUSH` | `EVALSHA` goes to the owner with its text, or is answered `NOSCRIPT` |
 * | `FUNCTION LOAD`, `DELETE` … | the owner gets the command, too, and applies it to this transaction alone |
 * | `ACL SETUSER` | commands that the client's user may no longer run are refused |
 * | `HELLO` | the owner must reply in RESP3 if any command's reply needs RESP3 |
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { noteProgress } from '../../../common/progress.ts';
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { commandOf, nameOf } from '../../commands/registry.ts';
import { compile } from '../../lua/script.ts';
import { sha1 } from '../../../common/util/sha1.ts';
import type { Protocol } from '../../resp/writer.ts';
import type { ScriptCache } from '../scripting/script-cache.ts';
import { functionIn, isScript, noScript, shaIn, withText } from '../scripting/script-args.ts';
import type { Accounts } from '../../acl/accounts.ts';
import { changedUsers, usersRequestIn } from '../../acl/change.ts';
import { refusalOf } from '../../acl/permission.ts';
import type { User } from '../../keyspace/rights.ts';
import { RuleProblem } from '../../acl/rules.ts';
import { isLibrariesChange } from '../session/functions.ts';
import { isFlushMode } from '../session/scripting.ts';
import type { Session } from '../session/session.ts';
import { noLongerAllowed, failureInside } from './exec-errors.ts';
import { isOnKeys, type Queued } from './transaction.ts';

/** Where the reply to a command comes from. */
export type ReplySource =
  /** The owner's reply with this index. */
  | { readonly kind: 'owner'; readonly index: number }
  /** The command runs at the client's server, after the owner has answered. */
  | { readonly kind: 'here' }
  | { readonly kind: 'known'; readonly reply: Reply };

/** The state of the client's server before the transaction runs. */
export interface Known {
  readonly accounts: Accounts;
  readonly scriptCache: ScriptCache;
  readonly databases: number | undefined;
  /** Whether the user has lost permission for a command since it was queued. */
  readonly hasDenied: boolean;
}

const HERE: ReplySource = { kind: 'here' };

export class ExecPlan {
  readonly all: readonly Queued[];
  /** The source of each command's reply. */
  readonly sources: ReplySource[] = [];
  readonly forOwner: Queued[] = [];
  ownersProtocol: Protocol = 2;
  /** The client's version of RESP after the commands so far. */
  protocol: Protocol;
  readonly #known: Known;
  #user: User | undefined;
  /** The scripts that the commands so far would add to the script cache, by SHA1. */
  readonly #texts = new Map<string, Buffer>();
  #isFlushed = false;
  /** FUNCTION commands that change libraries, and have not yet been added to `forOwner`. */
  readonly #changes: Queued[] = [];

  constructor(all: readonly Queued[], { protocol, user }: Session, known: Known) {
    this.all = all;
    this.protocol = protocol;
    this.#user = user;
    this.#known = known;
    for (const command of all) {
      noteProgress();
      const denial =
        this.#user === user && !known.hasDenied ? undefined : this.#denialOf(command.sent ?? command);
      if (denial !== undefined) this.sources.push({ kind: 'known', reply: denial });
      else this.sources.push(isOnKeys(command) ? this.#onKeys(command) : this.#withoutKeys(command));
    }
  }

  /**
   * The scripts that follow a SCRIPT FLUSH in the transaction, and so must stay cached. This server runs the flush only
   * after the owner has run these scripts, so it must then add them to its script cache again.
   */
  get textsBehindFlush(): Iterable<Buffer> {
    return this.#isFlushed ? this.#texts.values() : [];
  }

  #denialOf({ spec, args, database = 0 }: Queued): Failure | undefined {
    const user = this.#user;
    if (user === undefined) return undefined;
    const place = { database, databases: this.#known.databases };
    const refusal = refusalOf(user, spec, args, place);
    return refusal === undefined || refusal instanceof Failure ? refusal : noLongerAllowed(refusal.reason);
  }

  #onKeys(queued: Queued): ReplySource {
    const command = isScript(queued.spec) ? this.#script(queued) : queued;
    if (command instanceof Failure) return { kind: 'known', reply: command };
    if (this.protocol === 3) this.ownersProtocol = 3;
    return { kind: 'owner', index: this.forOwner.push(command) - 1 };
  }

  #script(command: Queued): Queued | Failure {
    const { args } = command;
    if (functionIn(args) !== undefined) {
      for (const change of this.#changes.splice(0)) this.forOwner.push(change);
      return command;
    }
    const sha = shaIn(args);
    if (sha !== undefined) return this.#named(command, sha);
    const [, text = EMPTY] = args;
    this.#texts.set(sha1(text), text);
    return command;
  }

  #named(command: Queued, sha: string): Queued | Failure {
    const { args, database = 0 } = command;
    const text = this.#texts.get(sha);
    if (text === undefined) return this.#isFlushed || !this.#known.scriptCache.has(sha) ? noScript : command;
    const spelled = withText(args, text);
    return { spec: commandOf(spelled[0] ?? EMPTY) ?? command.spec, args: spelled, database };
  }

  #withoutKeys(command: Queued): ReplySource {
    const { spec, args } = command;
    const name = nameOf(spec, args);
    const refusal = failureInside(name);
    if (refusal !== undefined || name === 'unwatch') return { kind: 'known', reply: refusal ?? OK };
    if (name === 'script|load') this.#load(args[2] ?? EMPTY);
    else if (name === 'script|flush' && isFlushMode(args.slice(2))) this.#flush();
    else if (name === 'hello') this.#greet(args[1]?.toString('latin1'));
    else if (name === 'acl|setuser') this.#changeUser(args);
    else if (isLibrariesChange(spec, args)) this.#changes.push(command);
    return HERE;
  }

  #load(text: Buffer): void {
    const script = compile(text);
    if (!(script instanceof Failure)) this.#texts.set(script.sha, text);
  }

  #flush(): void {
    this.#isFlushed = true;
    this.#texts.clear();
  }

  #greet(version: string | undefined): void {
    if (version === '2' || version === '3') this.protocol = version === '2' ? 2 : 3;
  }

  #changeUser(args: readonly Buffer[]): void {
    const user = this.#user;
    if (user === undefined || args[2]?.toString('latin1') !== user.name) return;
    const request = usersRequestIn(args, this.#known.accounts);
    if (request instanceof Failure || request.kind !== 'set') return;
    const users = changedUsers(new Map([[user.name, user]]), request);
    if (!(users instanceof RuleProblem)) this.#user = users.get(user.name);
  }
}
