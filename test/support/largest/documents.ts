/** The largest JSON documents, and the paths that cost most in them. */
import { VALUE_BYTES_MAX } from '../../../src/common/limits.ts';

/** Room for brackets, and for what a command adds. */
const BYTES_MAX = 0.9 * VALUE_BYTES_MAX;
const LEVELS = 126;

/** Of about so many bytes. */
const repeated = (element: string, bytes: number): string =>
  `${element},`.repeat(bytes / (element.length + 1)) + element;

function members(bytes: number): string {
  const memberAt = (index: number): string => `"${`${index}`.padStart(27, 'a')}":1`;
  return Array.from({ length: bytes / 32 }, (_, index) => memberAt(index)).join(',');
}

const DOCUMENTS = {
  'a long array': (bytes: number) => `{"a":[${repeated('12345678', bytes)}]}`,
  'a wide object': (bytes: number) => `{"a":{${members(bytes)}}}`,
  'many objects': (bytes: number) =>
    `{"a":[${repeated('{"a":"aaaaaaaaaaaaaaaaaaaa!","b":true,"c":[1.5]}', bytes)}]}`,
  'many levels': (bytes: number) =>
    `{"a":${`[${repeated('12345678', bytes / LEVELS)},`.repeat(LEVELS)}1${']'.repeat(LEVELS)}}`,
  'a long string': (bytes: number) => `{"a":"${`${'a'.repeat(28)}\\né`.repeat(bytes / 32)}"}`,
};

type DocumentName = keyof typeof DOCUMENTS;

export const DOCUMENT_COMMANDS: readonly (readonly [document: DocumentName, command: string])[] = [
  ['a long array', 'json.arrindex json $.a 2'],
  ['a long array', 'json.numincrby json $.a.* 1'],
  ['a long array', 'json.resp json'],
  ['a wide object', 'json.objkeys json $.a'],
  ['a wide object', 'json.del json $.a.*'],
  ['a wide object', 'json.merge json $.a {"b":null,"c":1}'],
  ['many objects', 'json.get json INDENT _ NEWLINE _ $'],
  ['many objects', 'json.get json $..[?(@.a=~"(a+)+$"||@==$.a)]'],
  ['many objects', 'json.set json $..b 1'],
  ['many objects', 'json.arrpop json $..c'],
  ['many levels', 'json.get json $..*..*..*'],
  ['many levels', 'json.arrinsert json $..* 0 1'],
  ['a long string', 'json.strlen json $..a'],
  ['a long string', 'json.strappend json $..a "a"'],
  ['a long string', 'json.resp json'],
];

/** The command that stores it at this share of the largest size. */
export const settingOf = (document: DocumentName, share: number): string =>
  `json.set json $ ${DOCUMENTS[document](share * BYTES_MAX)}`;
