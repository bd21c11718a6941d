/** FT.SYNUPDATE and FT.SYNDUMP. */
import { OK, Pairs } from '../../../common/reply.ts';
import { bytesOfText } from '../../../common/util/short-copy.ts';
import { argument } from '../../keyspace/data.ts';
import { searchError } from '../errors.ts';
import { Arguments } from '../results/arguments.ts';
import { SKIP_SCAN } from '../schema/create-command.ts';
import { checkSize } from '../schema/parser.ts';
import { Synonyms } from '../schema/synonyms.ts';
import { argAt, type SearchCommand } from './call.ts';
import { define } from './schemas.ts';
import { checkParsed, queried, targetOf } from './target.ts';

const UNKNOWN_INDEX = 'Unknown index name';

/** `FT.SYNUPDATE index group [SKIPINITIALSCAN] word …` */
export const ftSynupdate: SearchCommand = (call) => {
  const target = targetOf(call, argAt(call, 1), 'write');
  if (target === undefined) throw searchError(UNKNOWN_INDEX);
  checkParsed(target);
  checkSize(call.args);
  const args = new Arguments(call.args.slice(2));
  const group = args.text('FT.SYNUPDATE');
  // Synonyms need no scan, and always apply to all documents.
  args.accept(SKIP_SCAN);
  // The stored form repeats the group for each word.
  checkSize(Array.from({ length: args.remaining }, () => argument(call.args, 2)));
  const { schema } = target;
  const synonyms = Synonyms.withGroup(schema.synonyms, group, args.texts());
  if (synonyms?.text !== schema.synonyms?.text) define(call, { ...schema, synonyms });
  return OK;
};

export const ftSyndump: SearchCommand = (call) => {
  const { synonyms } = queried(call, UNKNOWN_INDEX).schema;
  return new Pairs(
    Array.from(synonyms?.groupsByWord() ?? [], ([word, groups]) => [
      bytesOfText(word),
      groups.map(bytesOfText),
    ]),
  );
};
