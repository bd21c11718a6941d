/** FT.SPELLCHECK at a ring's gateway. The slaves find the candidates, and partition 0 has the dictionaries. */
import { partition as partitionAt } from '../../common/ids.ts';
import { isList, type Reply } from '../../common/reply.ts';
import { until } from '../../common/task.ts';
import { bytesOfText } from '../../common/util/short-copy.ts';
import { totalLength } from '../../common/util/slices.ts';
import { invalidReply } from '../../redis/commands/scatter-gather.ts';
import { CommandError } from '../../redis/keyspace/command-error.ts';
import { checkDictionaryAccess } from '../../redis/search/commands/spelling.ts';
import { UNKNOWN_INDEX } from '../../redis/search/commands/target.ts';
import { correctionsOf, dictionariesOf, existing } from '../../redis/search/spelling/corrections.ts';
import { parseSpellcheck } from '../../redis/search/spelling/request.ts';
import { ask, checked, inLane, type Search } from './context.ts';
import type { SearchTask } from './search-task.ts';
import { corporaOf, timed } from './queries.ts';
import { type Index, queriedIndexOf } from './target.ts';

export function* ftSpellcheck(search: Search): SearchTask<Reply> {
  const index = yield* queriedIndexOf(search, UNKNOWN_INDEX);
  const request = parseSpellcheck(index.args, index.schema, index.catalog.settings);
  const dictionaries = new Map<string, readonly Buffer[]>();
  for (const name of dictionariesOf(request))
    dictionaries.set(name, existing(name, yield* recordsOf(index, name)));
  const candidates = yield* corporaOf(index, { kind: 'corpus' });
  return yield* timed(
    index,
    request,
    correctionsOf(request, { candidates, dictionaries, memory: index.memory }),
  );
}

function* recordsOf({ search, memory }: Index, name: string): SearchTask<readonly Buffer[]> {
  checkDictionaryAccess(search, name, 'read');
  const request = inLane(partitionAt(0), false, ['DICTIONARY', bytesOfText(name)]);
  const reply = checked(yield* until<Reply>((then) => ask(search, request, then)));
  if (!isList(reply) || !reply.every((record) => Buffer.isBuffer(record)))
    throw new CommandError(invalidReply);
  memory.take(totalLength(reply));
  // The reply may be part of a link's input buffer.
  return reply.map((record) => Buffer.from(record));
}
