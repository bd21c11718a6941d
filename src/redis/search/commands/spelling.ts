/** FT.SPELLCHECK, and the commands on its dictionaries. */
import type { Key } from '../../../common/ids.ts';
import { draw } from '../../../common/memory/drawing.ts';
import { Members, type Reply } from '../../../common/reply.ts';
import { flat } from '../../../common/util/add-to.ts';
import { bytesOfText } from '../../../common/util/short-copy.ts';
import { totalLength } from '../../../common/util/slices.ts';
import type { Snapshot } from '../index/snapshot.ts';
import { OBJECT_BYTES } from '../results/replies.ts';
import { candidatesOf } from '../spelling/candidates.ts';
import { correctionsOf, dictionariesOf, existing } from '../spelling/corrections.ts';
import { DictionaryEditor, partsOf, wordsIn } from '../spelling/dictionaries.ts';
import { parseSpellcheck } from '../spelling/request.ts';
import type { Work } from '../work.ts';
import { argAt, type Call, type SearchCommand } from './call.ts';
import { settingsOf } from './config.ts';
import { noteUse } from './queries.ts';
import { runQuery } from './querying.ts';
import { type Access, type Asker, checkAccess, queried, UNKNOWN_INDEX } from './target.ts';

/** The name of a dictionary counts as a prefix of keys, so that tenants have dictionaries of their own (protocol, Q16). */
export const checkDictionaryAccess = (asker: Asker, name: string, access: Access): void =>
  checkAccess(asker, { prefixes: [name] }, access);

const valuesOf =
  ({ writeSet }: Call) =>
  (key: Key): Buffer | undefined =>
    writeSet.find(key)?.value;

function recordsOf(call: Call, name: string): readonly Buffer[] {
  checkDictionaryAccess(call, name, 'read');
  const records = partsOf(name, valuesOf(call));
  draw(totalLength(records));
  return records;
}

/** Returns the number of words for which `change` has returned true. */
function edit(call: Call, change: (editor: DictionaryEditor, word: Buffer) => boolean): number {
  checkDictionaryAccess(call, argAt(call, 1), 'write');
  const editor = new DictionaryEditor(argAt(call, 1), valuesOf(call));
  let count = 0;
  for (const word of call.args.slice(2)) count += Number(change(editor, word));
  editor.storeIn(call.writeSet);
  return count;
}

export const ftDictadd: SearchCommand = (call) => edit(call, (editor, word) => editor.add(word));

export const ftDictdel: SearchCommand = (call) => edit(call, (editor, word) => editor.delete(word));

export const ftDictdump: SearchCommand = (call) => {
  const words = flat(recordsOf(call, argAt(call, 1)).map(wordsIn));
  draw(0, OBJECT_BYTES * words.length);
  return new Members(words.sort().map(bytesOfText));
};

export const ftSpellcheck: SearchCommand = (call) => {
  const target = queried(call, UNKNOWN_INDEX);
  const settings = settingsOf(call);
  const request = parseSpellcheck(call.args, target.schema, settings);
  const dictionaries = new Map(
    Array.from(dictionariesOf(request), (name) => [name, existing(name, recordsOf(call, name))]),
  );
  function* query(snapshot: Snapshot): Work<Reply> {
    const { memory } = snapshot;
    noteUse(target, request.dialect);
    for (const records of dictionaries.values()) memory.take(totalLength(records));
    const candidates = [yield* candidatesOf(request, snapshot)];
    return yield* correctionsOf(request, { candidates, dictionaries, memory });
  }
  return runQuery(call, { target, settings, timeoutMs: request.timeoutMs, query });
};
