/** The CONFIG command: GET, SET, REWRITE and RESETSTAT. */
import { EMPTY } from '../../../common/util/empty.ts';
import { Failure, OK, Pairs, type Reply, Simple } from '../../../common/reply.ts';
import { DATABASES_PRESET } from '../../keyspace/database.ts';
import { checkCommand } from '../../commands/check.ts';
import { textOf } from '../../resp/errors.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { DEFAULT_USER } from '../../acl/user.ts';
import { resetCounts } from '../info/whole-info.ts';
import type { Session, SessionCommand, SessionDeps } from '../session/session.ts';
import type { Queued } from '../transactions/transaction.ts';
import { REQUIREPASS } from '../../settings/known-passwords.ts';
import { type Named, noFile } from '../../settings/rewrites.ts';
import { ftConfigSetOf, overrulingValueOf } from '../../settings/search-settings.ts';
import type { Settings } from '../../settings/settings.ts';

export const config: SessionCommand = ([, arg = EMPTY, ...more], session, deps) => {
  const { settings } = deps;
  if (isKeyword(arg, 'get')) {
    const found = settings.matching(more.map((pattern) => pattern.toString('latin1')));
    return new Pairs(found.map((one) => [one[0], valueOf(one, session, deps)] as const));
  }
  if (isKeyword(arg, 'set')) return overruledIn(more, settings).length > 0 ? overruled : settings.set(more);
  // Outside a transaction, `config-rewrite.ts` has already handled REWRITE if there is a place to save.
  if (isKeyword(arg, 'rewrite'))
    return settings.saveInCluster === undefined && !settings.rewrites.hasFile ? noFile : rewriteInTransaction;
  if (!isKeyword(arg, 'resetstat')) return help;
  resetCounts(deps);
  return OK;
};

const rewriteInTransaction = new Failure('ERR CONFIG REWRITE must be sent outside a transaction');

function valueOf(
  [name, value]: Named,
  session: Session,
  { settings, accounts, databases }: SessionDeps,
): Buffer {
  if (name === REQUIREPASS)
    return Buffer.from(settings.passwords.inForceFor(accounts, accounts.readableBy(session)), 'latin1');
  const overruling = overrulingValueOf(name, settings.storedSearch);
  if (overruling !== undefined) return Buffer.from(overruling);
  return Buffer.from(name === 'databases' ? `${Math.max(1, databases ?? DATABASES_PRESET)}` : value);
}

type Change = readonly Buffer[] | Failure | undefined;

/**
 * Handles a `CONFIG SET` of something that the cluster stores: returns the command that changes it, or an error. Returns
 * undefined for any other command.
 */
export function changeBehindConfig({ spec, args }: Queued, settings: Settings): Queued | Failure | undefined {
  if (spec.name !== 'config' || !isKeyword(args[1] ?? EMPTY, 'set')) return undefined;
  const subArgs = args.slice(2);
  const change = searchChangeIn(subArgs, settings) ?? passwordChangeIn(subArgs, settings);
  if (change === undefined || change instanceof Failure) return change;
  const checked = checkCommand(change);
  return checked instanceof Failure ? checked : { spec: checked.spec, args: change };
}

/** If `requirepass` is among the settings, applies the others, and returns the `ACL SETUSER` that changes the password. */
function passwordChangeIn(args: readonly Buffer[], settings: Settings): Change {
  if (!settings.takesPassword) return undefined;
  const at = args.findIndex((arg, place) => place % 2 === 0 && isKeyword(arg, REQUIREPASS));
  const password = at < 0 ? undefined : args[at + 1];
  if (password === undefined) return undefined;
  const others = settings.set(args.toSpliced(at, 2));
  if (others instanceof Failure) return others;
  settings.notePassword(password.toString('latin1'));
  const rule = password.length === 0 ? Buffer.from('nopass') : Buffer.concat([Buffer.from('>'), password]);
  return [...['ACL', 'SETUSER', DEFAULT_USER, 'resetpass'].map((text) => Buffer.from(text)), rule];
}

const overruled = new Failure(
  'ERR CONFIG SET failed - a search setting that FT.CONFIG SET has changed must be set alone, outside a transaction',
);

/** The names among `name value …` that a value from FT.CONFIG SET overrules. */
const overruledIn = (args: readonly Buffer[], { storedSearch }: Settings): readonly string[] =>
  args
    .filter((arg, at) => at % 2 === 0 && isKeyword(arg.subarray(0, 'search-'.length), 'search-'))
    .map((arg) => textOf(arg).toLowerCase())
    .filter((name) => overrulingValueOf(name, storedSearch) !== undefined);

/** If FT.CONFIG SET has overruled the setting, applies it, and returns the FT.CONFIG SET that replaces the stored value. */
function searchChangeIn(args: readonly Buffer[], settings: Settings): Change {
  const [name] = overruledIn(args, settings);
  if (name === undefined) return undefined;
  const reply = args.length > 2 ? overruled : settings.set(args);
  return reply instanceof Failure ? reply : ftConfigSetOf(name, settings.shownOf(name));
}

const help: Reply = [
  'CONFIG <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
  'GET <pattern>',
  '    Return parameters matching the glob-like <pattern> and their values.',
  'SET <directive> <value>',
  '    Set the configuration <directive> to <value>.',
  'RESETSTAT',
  '    Reset what INFO counts.',
  'REWRITE',
  '    Write the settings in force to the configuration file.',
  'HELP',
  '    Prints this help.',
].map((line) => new Simple(line));
