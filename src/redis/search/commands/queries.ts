/** The commands that read an index: FT.SEARCH, FT.AGGREGATE, FT.HYBRID, FT.CURSOR and FT.TAGVALS. */
import { Members, OK, type Reply } from '../../../common/reply.ts';
import { wrongArity } from '../../resp/errors.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import { argument } from '../../keyspace/data.ts';
import { aggregate, parseAggregate } from '../aggregation/aggregate.ts';
import { fieldNamed, type IndexSchema, type TagField } from '../schema/index-schema.ts';
import { searchError, unsupported } from '../errors.ts';
import { hybrid } from '../hybrid/hybrid.ts';
import { parseHybrid } from '../hybrid/request.ts';
import type { Snapshot } from '../index/snapshot.ts';
import { parseSearch, search } from '../results/search.ts';
import type { Work } from '../work.ts';
import { type Call, type SearchCommand, argAt } from './call.ts';
import { settingsOf } from './config.ts';
import type { Cursor, Cursors } from './cursors.ts';
import { runQuery } from './querying.ts';
import { QUERY_MS_MAX, runJob } from './running.ts';
import { type Asker, checkAccess, type Target, queried, UNKNOWN_INDEX } from './target.ts';

export function noteUse({ index }: Target, dialect?: number): void {
  if (index === undefined) return;
  index.uses += 1;
  if (dialect !== undefined) index.dialects.add(dialect);
}

export const ftSearch: SearchCommand = (call) => {
  const target = queried(call);
  const settings = settingsOf(call);
  const request = parseSearch(call.args, target.schema, settings);
  const query = (snapshot: Snapshot): Work<Reply> => {
    noteUse(target, request.dialect);
    return search(request, snapshot);
  };
  return runQuery(call, { target, settings, timeoutMs: request.timeoutMs, query });
};

export const ftAggregate: SearchCommand = (call) => {
  const target = queried(call);
  const { schema } = target;
  const { random } = call.writeSet;
  const settings = settingsOf(call);
  const request = parseAggregate(call.args, schema, settings);
  function* query(snapshot: Snapshot): Work<Reply> {
    noteUse(target, request.dialect);
    const rows = yield* aggregate(request, snapshot, random);
    return yield* call.host.state.cursors.firstPage(
      { schema, rows },
      request.cursor,
      snapshot.memory,
      random,
    );
  }
  return runQuery(call, { target, settings, timeoutMs: request.timeoutMs, query });
};

export const ftHybrid: SearchCommand = (call) => {
  const target = queried(call);
  const { random } = call.writeSet;
  const settings = settingsOf(call);
  const request = parseHybrid(call.args, target.schema, settings);
  const query = (snapshot: Snapshot): Work<Reply> => {
    noteUse(target, request.dialect);
    return hybrid(request, snapshot, random, call.host.state.clock);
  };
  return runQuery(call, { target, settings, timeoutMs: request.timeoutMs, query });
};

export const ftCursor: SearchCommand = (call) => {
  const { step, host } = call;
  const work = cursorWorkOf(call, host.state.cursors, step?.token);
  const nothing = (): void => undefined;
  const deadline = host.state.clock() + QUERY_MS_MAX;
  return runJob(call, { work, deadline, isSound: () => true, preserve: nothing, close: nothing });
};

/** `token` is the same only for repetitions of one command. */
export function* cursorWorkOf(
  call: Asker & Pick<Call, 'args'>,
  cursors: Cursors,
  token: string | undefined,
): Work<Reply> {
  const { args } = call;
  const action = argAt(call, 1).toUpperCase();
  const id = integerOf(argument(args, 3));
  if (id === undefined) throw searchError('Bad cursor ID');
  if (action === 'GC') return cursors.forgetIdle();
  if (action !== 'READ' && action !== 'DEL') throw searchError('Unknown subcommand');
  const cursor = cursors.get(Number(id));
  if (cursor === undefined)
    throw searchError(action === 'READ' ? 'Cursor not found' : 'Cursor does not exist');
  checkAccess(call, cursor.schema, 'read');
  if (action === 'READ') return yield* readCursor(args, cursors, cursor, token);
  cursors.close(cursor);
  return OK;
}

function readCursor(
  args: readonly Buffer[],
  cursors: Cursors,
  cursor: Cursor,
  token: string | undefined,
): Work<Reply> {
  // A transaction or script may be evaluated twice, which would advance the cursor twice.
  if (token === undefined) throw unsupported('FT.CURSOR READ in a transaction or script');
  const count = args.length === 4 ? 0 : integerOf(argument(args, 5));
  if (count === undefined || count < 0) throw searchError('Bad value for COUNT');
  if (count > 0) cursor.count = Number(count);
  return cursors.read(cursor, token);
}

export function tagFieldOf(args: readonly Buffer[], schema: IndexSchema): TagField {
  const field = fieldNamed(schema, argument(args, 2).toString('latin1'));
  if (field?.kind !== 'TAG') throw searchError(field === undefined ? 'No such field' : 'Not a tag field');
  return field;
}

export const ftTagvals: SearchCommand = (call) => {
  if (call.args.length !== 3) return wrongArity(call.name);
  const target = queried(call, UNKNOWN_INDEX);
  const field = tagFieldOf(call.args, target.schema);
  return runQuery(call, {
    target,
    settings: settingsOf(call),
    *query(snapshot) {
      return new Members(yield* snapshot.fields.tags(field).values(snapshot));
    },
  });
};
