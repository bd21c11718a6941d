/**
 * The commands that change or list index definitions and aliases. RediSearch uses variants such as FT._CREATEIFNX to
 * replicate the ordinary commands.
 */
import { Members, OK } from '../../../common/reply.ts';
import { bytesOfText } from '../../../common/util/short-copy.ts';
import {
  aliasKeyOf,
  catalogOf,
  commandsIn,
  definitionKeyOf,
  isDefinitionKey,
  nameIn,
  store,
} from '../catalog.ts';
import { type Definition, fieldNamed } from '../definition/definition.ts';
import { textOf } from '../definition/info.ts';
import { alteredBy, parseDefinition } from '../definition/parser.ts';
import { wordsOf } from '../definition/words.ts';
import { searchError } from '../errors.ts';
import { type Call, type SearchCommand, wordAt } from './call.ts';
import { checkAccess, indexNamed, indexOfAlias, mayAccess, targetOf } from './target.ts';

/**
 * The size at which `SearchState.created` (the names of indexes whose definitions are not committed yet) is cleared. A
 * definition that is rolled back would otherwise leave its name there for ever.
 */
const CREATED_MAX = 1_024;

/** This error is preallocated because it is frequent: the LangGraph library sends FT.CREATE before each write. */
const EXISTS = searchError('Index already exists');

const ALL_KEYS = { prefixes: [''] };

function define({ writeSet, host }: Call, definition: Definition): void {
  const words = wordsOf(definition);
  // Check that the stored command parses. Every replica parses it on commit, and would crash on an error.
  parseDefinition(words);
  store(writeSet, definitionKeyOf(definition.name), words);
  host.state.temporaryIndexes.delete(definition.name);
  // Create the table's `Indexes` object now, so that it records the order of the writes that are committed together
  // with this definition (Q14).
  host.indexesFor(writeSet);
}

const exists = (call: Call): boolean => call.writeSet.find(definitionKeyOf(wordAt(call, 1))) !== undefined;

export const ftCreate: SearchCommand = (call) => {
  if (call.writeSet.database !== 0) throw searchError('Cannot create index on db != 0');
  if (exists(call)) throw EXISTS;
  const definition = parseDefinition(call.args);
  checkAccess(call, definition, 'write');
  // The new index would shadow an alias of the same name, so require write access to that alias's index.
  targetOf(call, wordAt(call, 1), 'write');
  define(call, definition);
  const { created } = call.host.state;
  if (created.size >= CREATED_MAX) created.clear();
  // The creation may be rolled back, and an older index of this name must not pass for a new one then.
  if (call.host.indexesFor(call.writeSet)?.byName.has(definition.name) === false)
    created.add(definition.name);
  return OK;
};

export const ftCreateIfMissing: SearchCommand = (call) => (exists(call) ? OK : ftCreate(call));

export const ftAlter: SearchCommand = (call) => {
  const target = targetOf(call, wordAt(call, 1), 'write');
  if (target === undefined) throw searchError('Unknown index name');
  define(call, alteredBy(target.definition, call.args));
  return OK;
};

/** `FT._ALTERIFNX index SCHEMA ADD identifier [AS name] …` */
export const ftAlterIfMissing: SearchCommand = (call) => {
  const definition = targetOf(call, wordAt(call, 1), 'write')?.definition;
  const name = wordAt(call, wordAt(call, 5).toUpperCase() === 'AS' ? 6 : 4);
  return definition !== undefined && fieldNamed(definition, name) !== undefined ? OK : ftAlter(call);
};

export const ftAliasUpdate: SearchCommand = (call) => {
  const alias = wordAt(call, 1);
  const target = indexNamed(call, wordAt(call, 2));
  if (target === undefined) throw searchError('Unknown index name (or name is an alias itself)');
  // Also check access to an index with the same name as the alias. Once that index is dropped, queries for its name go
  // to the alias's target.
  for (const { definition } of [
    target,
    indexOfAlias(call, alias) ?? target,
    indexNamed(call, alias) ?? target,
  ])
    checkAccess(call, definition, 'write');
  store(call.writeSet, aliasKeyOf(alias), [
    'FT.ALIASUPDATE',
    bytesOfText(alias),
    bytesOfText(target.definition.name),
  ]);
  return OK;
};

export const ftAliasAdd: SearchCommand = (call) => {
  const isTaken = indexOfAlias(call, wordAt(call, 1)) !== undefined;
  if (isTaken && indexNamed(call, wordAt(call, 2)) !== undefined) throw searchError('Alias already exists');
  return ftAliasUpdate(call);
};

export const ftAliasAddIfMissing: SearchCommand = (call) =>
  indexOfAlias(call, wordAt(call, 1))?.definition.name === wordAt(call, 2) ? OK : ftAliasAdd(call);

export const ftAliasDel: SearchCommand = (call) => {
  const target = indexOfAlias(call, wordAt(call, 1));
  if (target === undefined)
    throw searchError(exists(call) ? 'Alias does not belong to provided spec' : 'Alias does not exist');
  checkAccess(call, target.definition, 'write');
  store(call.writeSet, aliasKeyOf(wordAt(call, 1)), undefined);
  return OK;
};

export const ftAliasDelIfPresent: SearchCommand = (call) =>
  indexOfAlias(call, wordAt(call, 1)) === undefined ? OK : ftAliasDel(call);

export const ftList: SearchCommand = (call) => {
  const names = catalogOf(call.writeSet.allKeys()).flatMap(([key]) =>
    isDefinitionKey(key) ? [nameIn(key)] : [],
  );
  const isShown = (name: string): boolean =>
    mayAccess(call, indexNamed(call, name)?.definition ?? ALL_KEYS, 'read');
  return new Members((mayAccess(call, ALL_KEYS, 'read') ? names : names.filter(isShown)).sort().map(textOf));
};

export const ftCatalog: SearchCommand = (call) => {
  checkAccess(call, ALL_KEYS, 'read');
  return commandsIn(catalogOf(call.writeSet.allKeys()));
};
