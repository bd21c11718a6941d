/**
 * The command table entries for the FT.* commands of RediSearch. The handlers in `commands/` are called through
 * `WriteSet.search` rather than imported, so that only slaves load the search code.
 */
import { read, type Row, write } from '../datatypes/row.ts';
import type { Read } from '../keyspace/data.ts';

const run: Read = (args, data) => data.search(args);

const SHAPED = { shaped: true };
const OF_ADD = { remark: 'only in Piazza, for `FT.ADD` in a ring' };

export const searchCommands: readonly Row[] = [
  write('ft.create', run, 'Create an index of hashes or JSON documents'),
  write('ft.alter', run, 'Add fields to an index'),
  write('ft.dropindex', run, 'Drop an index, and with DD its documents'),
  write('ft.drop', run, 'Drop an index, and without KEEPDOCS its documents'),
  write('ft.aliasadd', run, 'Give an index another name'),
  write('ft.aliasupdate', run, 'Add an alias, or move it to another index'),
  write('ft.aliasdel', run, 'Remove an alias'),
  write('ft.config', run, 'Get or set search settings', SHAPED),
  write('ft.synupdate', run, 'Add words to a group of synonyms'),
  read('ft.syndump', run, 'List the synonyms of an index', SHAPED),
  write('ft.dictadd', run, 'Add words to a dictionary'),
  write('ft.dictdel', run, 'Remove words from a dictionary'),
  read('ft.dictdump', run, 'List the words of a dictionary', SHAPED),
  read('ft.spellcheck', run, 'Suggest corrections for the words of a query', SHAPED),
  read('ft._list', run, 'List the indexes', SHAPED),
  read('ft.info', run, 'Get the definition and statistics of an index', SHAPED),
  read('ft.tagvals', run, 'List the tags that a field has', SHAPED),
  read('ft.search', run, 'Find documents', SHAPED),
  read('ft.aggregate', run, 'Group, transform and sort what a query finds', SHAPED),
  read('ft.hybrid', run, 'Combine the rankings of a text query and a vector query', SHAPED),
  read('ft.cursor', run, 'Read or delete the cursor of an aggregation', SHAPED),
  read('ft.get', run, 'Get the fields of an indexed hash', SHAPED),
  read('ft.mget', run, 'Get the fields of several indexed hashes', SHAPED),
  write('ft.add', run, 'Write a document as a hash', { event: 'hset' }),
  write('ft._addfields', run, 'Make an index read the score, language or payload that FT.ADD stores', OF_ADD),
  write('ft._addhash', run, 'Write the hash of an FT.ADD', { event: 'hset', ...OF_ADD }),
  read('ft.explain', run, 'Show how a query is understood'),
  read('ft.explaincli', run, 'FT.EXPLAIN, as a list of lines'),
  write('ft.del', run, 'Delete a document'),
  read(
    'ft._catalog',
    run,
    'List the commands that recreate all indexes, aliases, dictionaries and settings',
    {
      remark: 'Only Piazza has it.',
    },
  ),
  write('ft._createifnx', run, 'FT.CREATE, unless the index exists'),
  write('ft._alterifnx', run, 'FT.ALTER, unless the field exists'),
  write('ft._dropindexifx', run, 'FT.DROPINDEX, if the index exists'),
  write('ft._dropifx', run, 'FT.DROP, if the index exists'),
  write('ft._aliasaddifnx', run, 'FT.ALIASADD, unless the index has the alias'),
  write('ft._aliasdelifx', run, 'FT.ALIASDEL, if the alias exists'),
];
