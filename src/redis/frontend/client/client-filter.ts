/**
 * The filters of CLIENT LIST and CLIENT KILL. A client must match all filters. If a filter is repeated, the last
 * occurrence wins, except that ID filters accumulate.
 */
import { hostIn } from '../../../common/address.ts';
import { noteProgress } from '../../../common/progress.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { Failure } from '../../../common/reply.ts';
import { echoing, syntaxError, textOf } from '../../resp/errors.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import type { Session, SessionDeps } from '../session/session.ts';
import { flagsOf } from './client-line.ts';
import { clientTypeOf } from './client-type.ts';

export type Test = (session: Session) => boolean;

export interface Asking {
  /** The asking client; undefined if it is connected to another machine. */
  readonly self: Session | undefined;
  readonly deps: SessionDeps;
}

/** Parses a filter's value. `isNot` is set if the filter has the `NOT-` prefix, which error messages must include. */
type Filter = (value: Buffer, asking: Asking, isNot: boolean) => Test | Failure;

/** The client flags of Valkey. Some never occur here. */
const FLAGS = /^[OSMPxbtRBdcuAUreTIiEN]*$/;

const badId = new Failure('ERR client-id should be greater than 0');

const equal =
  (fieldOf: (session: Session) => string): Filter =>
  (value) => {
    const wanted = value.toString('latin1');
    return (session) => wanted !== '' && fieldOf(session) === wanted;
  };

const since =
  (name: string, timeOf: (session: Session) => number): Filter =>
  (value, { deps: { nowMs } }) => {
    const seconds = integerOf(value);
    if (seconds === undefined) return new Failure(`ERR ${name} is not an integer or out of range`);
    if (seconds <= 0) return new Failure(`ERR ${name} should be greater than 0`);
    return (session) => nowMs - timeOf(session) >= Number(seconds) * 1_000;
  };

const user: Filter = (value, { deps }) => {
  const name = value.toString('latin1');
  if (!deps.accounts.users.has(name)) return echoing(`ERR No such user '${textOf(value)}'`);
  return (session) => session.user?.name === name;
};

const db: Filter = (value, { deps: { databases = Infinity } }, isNot) => {
  const number = integerOf(value);
  const name = isNot ? 'NOT-DB' : 'DB';
  if (number === undefined) return new Failure(`ERR ${name} is not an integer or out of range`);
  if (number >= 0 && number < databases) return ({ database }) => database === number;
  return new Failure(`ERR ${name} number should be between 0 and ${databases - 1}`);
};

const flags: Filter = (value, { deps }, isNot) => {
  const text = textOf(value);
  if (!FLAGS.test(text))
    return echoing(`ERR Unknown flags found in the ${isNot ? 'NOT-FLAGS' : 'provided'} filter: ${text}`);
  const wanted = [...new Set(text)];
  return (session) => wanted.every((flag) => flagsOf(session, deps.standingOf(session)).includes(flag));
};

const capa: Filter = (value, _, isNot) =>
  /^r*$/.test(textOf(value))
    ? ({ takesRedirects }) => takesRedirects === true || value.length === 0
    : echoing(`ERR Unknown capa found in the ${isNot ? 'NOT-CAPA' : 'provided'} filter: ${textOf(value)}`);

const skipMe: Filter = (value, { self }) => {
  const arg = textOf(value).toLowerCase();
  if (arg === 'yes') return (session) => session.id !== self?.id;
  return arg === 'no' ? () => true : syntaxError;
};

const NEGATABLE: ReadonlyMap<string, Filter> = new Map(
  Object.entries<Filter>({
    type: clientTypeOf,
    addr: equal(({ remoteAddress }) => remoteAddress),
    laddr: equal(({ localAddress }) => localAddress),
    ip: equal(({ remoteAddress }) => hostIn(remoteAddress)),
    name: equal(({ name }) => name),
    'lib-name': equal(({ libName }) => libName),
    'lib-ver': equal(({ libVersion }) => libVersion),
    user,
    db,
    flags,
    capa,
  }),
);

const FILTERS: ReadonlyMap<string, Filter> = new Map([
  ...NEGATABLE,
  ['maxage', since('maxage', ({ openedAtMs }) => openedAtMs)],
  ['idle', since('idle', ({ lastActiveAtMs }) => lastActiveAtMs)],
  ['skipme', skipMe],
]);

export function filterOf(args: readonly Buffer[], asking: Asking): Test | Failure {
  const tests = new Map<string, Test>();
  const ids = new Map<string, Set<number>>();
  for (let at = 0; at < args.length;) {
    const given = textOf(args[at]).toLowerCase();
    const name = given.replace(/^not-/, '');
    const values = name === 'id' ? numbersFrom(args, at + 1) : args.slice(at + 1, at + 2);
    const known = ids.get(given) ?? new Set();
    if (name === 'id') ids.set(given, known);
    const test = name === 'id' ? idTestOf(values, known) : testOf(name, values, asking, name !== given);
    if (test instanceof Failure) return test;
    tests.set(given, name === given ? test : (session) => !test(session));
    at += 1 + values.length;
  }
  const all = [...tests.values()];
  return (session) => all.every((test) => test(session));
}

function testOf(name: string, [value]: readonly Buffer[], asking: Asking, isNot: boolean): Test | Failure {
  const filter = (isNot ? NEGATABLE : FILTERS).get(name);
  return filter === undefined || value === undefined ? syntaxError : filter(value, asking, isNot);
}

/** Adds `values` to `ids` (the ids from earlier occurrences of the filter), and returns a test for membership. */
function idTestOf(values: readonly Buffer[], ids: Set<number>): Test | Failure {
  // An ID filter without ids must not select every client.
  if (values.length === 0) return syntaxError;
  for (const value of values) {
    noteProgress();
    const id = Number(integerOf(value));
    if (id <= 0) return badId;
    ids.add(id);
  }
  return ({ id }) => ids.has(id);
}

/** The arguments from `from` up to the first that is not an integer. */
function numbersFrom(args: readonly Buffer[], from: number): readonly Buffer[] {
  let end = from;
  while (integerOf(args[end] ?? EMPTY) !== undefined) end += 1;
  return args.slice(from, end);
}
