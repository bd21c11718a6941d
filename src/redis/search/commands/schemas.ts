/**
 * The commands that change or list index schemas and aliases. RediSearch uses variants such as FT._CREATEIFNX to
 * replicate the ordinary commands.
 */
import { isHidden, nameOf } from '../../../common/ids.ts';
import { draw } from '../../../common/memory/drawing.ts';
import { noteProgress } from '../../../common/progress.ts';
import { Members, OK } from '../../../common/reply.ts';
import { bytesOfText } from '../../../common/util/short-copy.ts';
import { totalLength } from '../../../common/util/slices.ts';
import { aliasKeyOf, catalogOf, commandsIn, schemaKeyOf, isSchemaKey, nameIn, store } from '../catalog.ts';
import { type IndexSchema, fieldNamed } from '../schema/index-schema.ts';
import { textOf } from '../schema/info.ts';
import { checkDividable } from '../text/chinese.ts';
import { alteredBy, parseSchema } from '../schema/parser.ts';
import { argsOf, SKIP_SCAN } from '../schema/create-command.ts';
import { searchError } from '../errors.ts';
import { covers } from '../index/prefix-tree.ts';
import { type Call, type SearchCommand, argAt } from './call.ts';
import { checkAccess, checkParsed, indexNamed, indexOfAlias, mayAccess, targetOf } from './target.ts';

/**
 * The size at which `SearchState.created` (the names of indexes whose schemas are not committed yet) is cleared. A
 * schema that is rolled back would otherwise leave its name there for ever.
 */
const CREATED_MAX = 1_024;

/** This error is preallocated because it is frequent: the LangGraph library sends FT.CREATE before each write. */
const EXISTS = searchError('Index already exists');

/** How much more memory a dictionary of short words takes when each is a Buffer. */
const DECODED_FACTOR = 12;

const ALL_KEYS = { prefixes: [''] };

export function define({ writeSet, host }: Call, schema: IndexSchema): void {
  checkDividable(schema.language);
  const args = argsOf(schema);
  // Check that the stored command parses. Every replica parses it on commit, and an error would make the index unusable.
  parseSchema(args);
  store(writeSet, schemaKeyOf(schema.name), args);
  host.state.temporaryIndexes.delete(schema.name);
  // Create the table's `Indexes` object now, so that it records the order of the writes that are committed together
  // with this schema (Q14).
  host.indexesFor(writeSet);
}

const exists = (call: Call): boolean => call.writeSet.find(schemaKeyOf(argAt(call, 1))) !== undefined;

/**
 * Whether every write after this FT.CREATE is also committed after its schema (protocol, Q7). A ring's partitions have
 * no common order. A log entry has each key once, so a key that it already has may stay ahead of the schema.
 */
function maySkipScan({ writeSet }: Call, schema: IndexSchema): boolean {
  if (writeSet.holdsAll !== true || writeSet.isPart) return false;
  for (const [key] of writeSet.allKeys().changed) {
    noteProgress();
    if (!isHidden(key) && covers(schema, nameOf(key))) return false;
  }
  return true;
}

export const ftCreate: SearchCommand = (call) => {
  if (call.writeSet.database !== 0) throw searchError('Cannot create index on db != 0');
  if (exists(call)) throw EXISTS;
  const schema = parseSchema(call.args);
  checkAccess(call, schema, 'write');
  // The new index would shadow an alias of the same name, so require write access to that alias's index.
  targetOf(call, argAt(call, 1), 'write');
  const needsScan = schema.initialScan === 'skipped' && !maySkipScan(call, schema);
  define(call, needsScan ? { ...schema, initialScan: 'unwanted' } : schema);
  const { created } = call.host.state;
  if (created.size >= CREATED_MAX) created.clear();
  // The creation may be rolled back, and an older index of this name must not pass for a new one then.
  if (call.host.indexesFor(call.writeSet)?.byName.has(schema.name) === false) created.add(schema.name);
  return OK;
};

export const ftCreateIfMissing: SearchCommand = (call) => (exists(call) ? OK : ftCreate(call));

export const ftAlter: SearchCommand = (call) => {
  const target = targetOf(call, argAt(call, 1), 'write');
  if (target === undefined) throw searchError('Unknown index name');
  checkParsed(target);
  define(call, alteredBy(target.schema, call.args));
  return OK;
};

/** `FT._ALTERIFNX index [SKIPINITIALSCAN] SCHEMA ADD identifier [AS name] …` */
export const ftAlterIfMissing: SearchCommand = (call) => {
  const schema = targetOf(call, argAt(call, 1), 'write')?.schema;
  const at = argAt(call, 2).toUpperCase() === SKIP_SCAN ? 5 : 4;
  const name = argAt(call, argAt(call, at + 1).toUpperCase() === 'AS' ? at + 2 : at);
  return schema !== undefined && fieldNamed(schema, name) !== undefined ? OK : ftAlter(call);
};

export const ftAliasUpdate: SearchCommand = (call) => {
  const alias = argAt(call, 1);
  const target = indexNamed(call, argAt(call, 2));
  if (target === undefined) throw searchError('Unknown index name (or name is an alias itself)');
  // Also check access to an index with the same name as the alias. Once that index is dropped, queries for its name go
  // to the alias's target.
  for (const { schema } of [target, indexOfAlias(call, alias) ?? target, indexNamed(call, alias) ?? target])
    checkAccess(call, schema, 'write');
  store(call.writeSet, aliasKeyOf(alias), [
    'FT.ALIASUPDATE',
    bytesOfText(alias),
    bytesOfText(target.schema.name),
  ]);
  return OK;
};

export const ftAliasAdd: SearchCommand = (call) => {
  const isTaken = indexOfAlias(call, argAt(call, 1)) !== undefined;
  if (isTaken && indexNamed(call, argAt(call, 2)) !== undefined) throw searchError('Alias already exists');
  return ftAliasUpdate(call);
};

export const ftAliasAddIfMissing: SearchCommand = (call) =>
  indexOfAlias(call, argAt(call, 1))?.schema.name === argAt(call, 2) ? OK : ftAliasAdd(call);

export const ftAliasDel: SearchCommand = (call) => {
  const target = indexOfAlias(call, argAt(call, 1));
  if (target === undefined)
    throw searchError(exists(call) ? 'Alias does not belong to provided spec' : 'Alias does not exist');
  checkAccess(call, target.schema, 'write');
  store(call.writeSet, aliasKeyOf(argAt(call, 1)), undefined);
  return OK;
};

export const ftAliasDelIfPresent: SearchCommand = (call) =>
  indexOfAlias(call, argAt(call, 1)) === undefined ? OK : ftAliasDel(call);

export const ftList: SearchCommand = (call) => {
  const names = catalogOf(call.writeSet.partitionKeys()).flatMap(([key]) =>
    isSchemaKey(key) ? [nameIn(key)] : [],
  );
  const isShown = (name: string): boolean =>
    mayAccess(call, indexNamed(call, name)?.schema ?? ALL_KEYS, 'read');
  return new Members((mayAccess(call, ALL_KEYS, 'read') ? names : names.filter(isShown)).sort().map(textOf));
};

export const ftCatalog: SearchCommand = (call) => {
  checkAccess(call, ALL_KEYS, 'read');
  const records = catalogOf(call.writeSet.partitionKeys());
  draw(0, DECODED_FACTOR * totalLength(Array.from(records, ([, { value }]) => value)));
  return commandsIn(records);
};
