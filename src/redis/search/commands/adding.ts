/**
 * FT.ADD, which RediSearch keeps from its version 1. It writes a hash, and makes the index read the fields in which it
 * has stored a score, a language or a payload.
 *
 * In a ring, the index and the hash are in different partitions. So the gateway sends FT._ADDFIELDS to the catalog, if
 * the index needs it, and then FT._ADDHASH to the owner of the key.
 */
import { key } from '../../../common/ids.ts';
import { noteWork } from '../../../common/memory/drawing.ts';
import { OK, type Reply, Simple } from '../../../common/reply.ts';
import { bytesOfText } from '../../../common/util/short-copy.ts';
import { hset } from '../../datatypes/hash/commands.ts';
import { Hash } from '../../datatypes/hash/hash.ts';
import { withTimes } from '../../datatypes/hash/timed-hash.ts';
import { openIfOfType } from '../../datatypes/module-commands.ts';
import { argument } from '../../keyspace/data.ts';
import type { WriteSet } from '../../keyspace/write-set.ts';
import { syntaxError } from '../../resp/errors.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import { type Binding, bindingsOf, holds } from '../addition/condition.ts';
import {
  type Addition,
  IMPLICIT_FIELDS,
  type ImplicitField,
  parseAddition,
  undeclaredIn,
} from '../addition/request.ts';
import { searchError } from '../errors.ts';
import type { IndexSchema } from '../schema/index-schema.ts';
import { argAt, type Call, type SearchCommand } from './call.ts';
import { define } from './schemas.ts';
import { checkAccess, queried, UNKNOWN_INDEX } from './target.ts';

const NOADD = new Simple('NOADD');
const HSET = Buffer.from('HSET');

/** An index has no more fields than this, and a schema no longer name. */
const BINDINGS_MAX = 1_024;
const NAME_BYTES_MAX = 256 << 10;

/** The hash that a command is to write. */
interface Document {
  readonly name: Buffer;
  readonly addition: Addition;
  readonly bindings: readonly Binding[];
}

/** `FT.ADD index key score …` */
export const ftAdd: SearchCommand = (call) => {
  const { schema } = queried(call, UNKNOWN_INDEX);
  const addition = parseAddition(call.args.slice(3));
  const document = {
    name: argument(call.args, 2),
    addition,
    bindings: bindingsOf(schema, addition.condition),
  };
  if (!isWanted(document, call.writeSet)) return NOADD;
  declare(call, schema, addition.implicitFields);
  return store(document, call.writeSet);
};

/** `FT._ADDFIELDS index field …`, where a field is `__score`, `__language` or `__payload`. It needs FT.ADD's rights. */
export const ftAddFields: SearchCommand = (call) => {
  const settings = Object.keys(IMPLICIT_FIELDS) as ImplicitField[]; // The object has no other keys.
  if (call.args.length > 2 + settings.length) return syntaxError;
  const names = call.args.slice(2).map((_, at) => argAt(call, 2 + at));
  const fields = settings.filter((setting) => names.includes(IMPLICIT_FIELDS[setting]));
  if (fields.length < names.length) return syntaxError;
  const adding = { ...call, name: 'ft.add' };
  declare(adding, queried(adding, UNKNOWN_INDEX).schema, fields);
  return OK;
};

/** `FT._ADDHASH key count [name identifier kind] … score …`. The triples are the index's fields that IF names. */
export const ftAddHash: SearchCommand = (call) => {
  const { args, writeSet } = call;
  checkAccess({ ...call, name: 'ft.add' }, { prefixes: [] }, 'write');
  const count = Number(integerOf(argument(args, 2)) ?? -1);
  const end = 3 + 3 * count;
  if (count < 0 || count > BINDINGS_MAX || end >= args.length) return syntaxError;
  const bindings = Array.from({ length: count }, (_, at) => bindingIn(args.slice(3 + 3 * at, 6 + 3 * at)));
  const document = { name: argument(args, 1), addition: parseAddition(args.slice(end)), bindings };
  return isWanted(document, writeSet) ? store(document, writeSet) : NOADD;
};

function bindingIn(triple: readonly Buffer[]): Binding {
  noteWork();
  const [name = '', identifier = '', kind = ''] = triple.map((arg) =>
    arg.toString('latin1', 0, NAME_BYTES_MAX),
  );
  return { name, identifier, kind };
}

/** @throws CommandError if the options do not allow the write. Returns false if only the condition is against it. */
function isWanted({ name, addition: { flags, condition }, bindings }: Document, writeSet: WriteSet): boolean {
  const opened = openIfOfType(writeSet, key(name), Hash);
  if (opened === undefined) throw searchError('Invalid Redis key');
  const hash = withTimes(opened, writeSet);
  if (hash.size === 0 && flags.has('nocreate')) throw searchError('Document does not exist');
  if (hash.size === 0) return true;
  if (!flags.has('replace')) throw searchError('Document already exists');
  return condition === undefined || holds(condition, bindings, (field) => hash.get(bytesOfText(field)));
}

function declare(call: Call, schema: IndexSchema, fields: readonly ImplicitField[]): void {
  const undeclared = undeclaredIn(schema, fields);
  if (undeclared.length === 0) return;
  checkAccess(call, schema, 'write');
  define(call, {
    ...schema,
    ...Object.fromEntries(undeclared.map((field) => [field, IMPLICIT_FIELDS[field]])),
  });
}

function store({ name, addition: { flags, pairs } }: Document, writeSet: WriteSet): Reply {
  if (!flags.has('partial')) writeSet.delete(key(name));
  if (pairs.length > 0) hset([HSET, name, ...pairs], writeSet);
  return OK;
}
