/** FT.ADD at a ring's gateway (`redis/search/commands/adding.ts`). */
import type { Reply } from '../../common/reply.ts';
import { until } from '../../common/task.ts';
import { bytesOfText } from '../../common/util/short-copy.ts';
import { argument } from '../../redis/keyspace/data.ts';
import { bindingsOf } from '../../redis/search/addition/condition.ts';
import { IMPLICIT_FIELDS, parseAddition, undeclaredIn } from '../../redis/search/addition/request.ts';
import { UNKNOWN_INDEX } from '../../redis/search/commands/target.ts';
import { checked, type Search } from './context.ts';
import type { SearchTask } from './search-task.ts';
import { queriedIndexOf } from './target.ts';

const ADD_FIELDS = Buffer.from('FT._ADDFIELDS');
const ADD_HASH = Buffer.from('FT._ADDHASH');

/** The index changes first. Otherwise a failure in between would leave a document whose payload no search shows. */
export function* ftAdd(search: Search): SearchTask<Reply> {
  const run = (args: readonly Buffer[]): SearchTask<Reply> => until<Reply>((then) => search.run(args, then));
  const { schema } = yield* queriedIndexOf(search, UNKNOWN_INDEX);
  const rest = search.args.slice(3);
  const { condition, implicitFields } = parseAddition(rest);
  const bindings = bindingsOf(schema, condition);
  const fields = undeclaredIn(schema, implicitFields).map((field) => IMPLICIT_FIELDS[field]);
  if (fields.length > 0) checked(yield* run([ADD_FIELDS, ...[schema.name, ...fields].map(bytesOfText)]));
  const head = [
    `${bindings.length}`,
    ...bindings.flatMap(({ name, identifier, kind }) => [name, identifier, kind]),
  ];
  return yield* run([ADD_HASH, argument(search.args, 2), ...head.map(bytesOfText), ...rest]);
}
