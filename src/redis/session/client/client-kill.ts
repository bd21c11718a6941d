/** CLIENT KILL: closes connections of this process, after all their answers so far have been sent. */
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { clientTypeOf } from './client-type.ts';
import { echoing, syntaxError, textOf } from '../../commands/errors.ts';
import { integerOf } from '../../commands/parse/integer.ts';
import type { Session, Surroundings } from '../session.ts';
import { ArgumentParser } from '../../commands/parse/argument-parser.ts';

const noSuchClient = new Failure('ERR No such client');
const badId = new Failure('ERR client-id should be greater than 0');
const badAge = new Failure('ERR maxage is not an integer or out of range');
const noAge = new Failure('ERR maxage should be greater than 0');

type Test = (session: Session) => boolean;

/** For each option, a test for the sessions that it selects, or an error if the value is invalid. */
const tests: Readonly<
  Record<string, (value: Buffer, self: Session, around: Surroundings) => Test | Failure>
> = {
  id: (value) => {
    const id = integerOf(value);
    return id !== undefined && id > 0 ? (session) => session.id === id : badId;
  },
  maxage: (value, _, { nowMs }) => {
    const seconds = integerOf(value);
    if (seconds === undefined) return badAge;
    return seconds > 0 ? ({ openedAtMs }) => nowMs - openedAtMs >= Number(seconds) * 1_000 : noAge;
  },
  addr: (value) => (session) => session.remoteAddress === textOf(value),
  laddr: (value) => (session) => session.localAddress === textOf(value),
  type: clientTypeOf,
  user: (value, _, { accounts }) => {
    const name = value.toString('latin1');
    if (!accounts.users.has(name)) return echoing(`ERR No such user '${textOf(value)}'`);
    return ({ user }) => user?.name === name;
  },
  skipme: (value, self) => {
    const word = textOf(value).toLowerCase();
    if (word === 'yes') return (session) => session.id !== self.id;
    return word === 'no' ? () => true : syntaxError;
  },
};

/**
 * `CLIENT KILL host:port` closes one connection. With options, it closes those that match all of them, and returns
 * their number. If an option is repeated, the last value counts. Without SKIPME, the client's own connection is not
 * closed.
 */
export function killClients([, , ...words]: readonly Buffer[], self: Session, around: Surroundings): Reply {
  if (words.length === 1) {
    const isMeant: Test = (session) => session.remoteAddress === textOf(words[0]);
    return killed(around.sessions(), self, [isMeant]) > 0 ? OK : noSuchClient;
  }
  const wanted = new Map<string, Test>([['skipme', (session) => session.id !== self.id]]);
  const parser = new ArgumentParser(words);
  while (parser.hasMore) {
    const name = textOf(parser.bytes()).toLowerCase();
    if (parser.remaining === 0 || !Object.hasOwn(tests, name)) return syntaxError;
    const test = tests[name]?.(parser.bytes(), self, around) ?? syntaxError;
    if (test instanceof Failure) return test;
    wanted.set(name, test);
  }
  return killed(around.sessions(), self, [...wanted.values()]);
}

function killed(sessions: Iterable<Session>, self: Session, wanted: readonly Test[]): number {
  const found = [...sessions].filter((session) => wanted.every((test) => test(session)));
  for (const session of found) {
    // A client that kills its own connection gets its answer first.
    if (session.id === self.id) session.closeAfterThis();
    else session.closeAfterReplies();
  }
  return found.length;
}
