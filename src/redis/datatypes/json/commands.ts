/** The command table rows for the JSON commands, which follow RedisJSON 2.8. */
import { read, type Row, write } from '../row.ts';
import type { Read } from '../../keyspace/data.ts';
import type { Write } from '../../keyspace/write-set.ts';
import { arrAppend, arrInsert, arrPop, arrTrim } from './arrays.ts';
import { get, mget } from './getting.ts';
import { arrIndex, arrLen, debug, objKeys, objLen, resp, strLen, type } from './inspecting.ts';
import { numIncrBy, numMultBy, numPowBy, strAppend, toggle } from './scalars.ts';
import { clear, del, merge, mset, set } from './setting.ts';

/** Declares a write command, whose keyspace event has the command's name. */
const change = (name: string, run: Write, summary: string, more: Parameters<typeof write>[3] = {}): Row =>
  write(name, run, summary, { event: name, ...more });

/**
 * Declares a read command, which is evaluated after any pending writes to its document. Reading the last committed
 * version instead would be slow: that version may be thousands of changes older, so the cached index into its JSON text
 * is gone, and each read would scan the whole text.
 */
const look = (name: string, run: Read, summary: string, more: Parameters<typeof read>[3] = {}): Row =>
  read(name, run, summary, { awaitsWrites: true, ...more });

const DELETION = { event: 'json.del', deletion: 'json.del' };
const SHAPED = { shaped: true };

export const jsonCommands: readonly Row[] = [
  change('json.set', set, 'Set the values at a path of a JSON document'),
  change('json.mset', mset, 'Set values in several JSON documents at once'),
  change('json.merge', merge, 'Merge a patch into the values at a path'),
  change('json.del', del, 'Delete the values at a path', DELETION),
  change('json.forget', del, 'Another name of JSON.DEL', DELETION),
  change('json.clear', clear, 'Empty the arrays and objects at a path, and set its numbers to 0'),
  look('json.get', get, 'Get the values at paths as JSON text', SHAPED),
  look('json.mget', mget, 'Get the values at a path of several documents', { splits: 'mget' }),
  look('json.type', type, 'Get the types of the values at a path', SHAPED),
  look('json.resp', resp, 'Get the values at a path in the types of RESP', SHAPED),
  look('json.debug', debug, 'Inspect a JSON document', {
    subcommands: { memory: 'Get the bytes that the values at a path take' },
  }),
  change('json.numincrby', numIncrBy, 'Add to the numbers at a path', SHAPED),
  change('json.nummultby', numMultBy, 'Multiply the numbers at a path', SHAPED),
  change('json.numpowby', numPowBy, 'Raise the numbers at a path to a power', SHAPED),
  change('json.toggle', toggle, 'Invert the booleans at a path', SHAPED),
  change('json.strappend', strAppend, 'Append to the strings at a path', SHAPED),
  look('json.strlen', strLen, 'Get the lengths of the strings at a path', SHAPED),
  change('json.arrappend', arrAppend, 'Append values to the arrays at a path', SHAPED),
  change('json.arrinsert', arrInsert, 'Insert values into the arrays at a path', SHAPED),
  change('json.arrpop', arrPop, 'Remove an element of each array at a path, and return it', {
    shaped: true,
    takes: true,
  }),
  change('json.arrtrim', arrTrim, 'Keep only a range of each array at a path', SHAPED),
  look('json.arrindex', arrIndex, 'Find a value in the arrays at a path', SHAPED),
  look('json.arrlen', arrLen, 'Get the lengths of the arrays at a path', SHAPED),
  look('json.objkeys', objKeys, 'Get the names in the objects at a path', SHAPED),
  look('json.objlen', objLen, 'Count the members of the objects at a path', SHAPED),
];
