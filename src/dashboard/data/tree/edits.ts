/** The edits of a JSON document. The user's input goes to the server unchanged, and the server refuses invalid JSON. */
import type { Command } from '../../../common/message/console.ts';
import type { Text } from '../../replies.ts';
import { type Check, type Edit, unchanged } from '../edit.ts';
import { type Editing, ENDS, HEAD } from '../kind.ts';
import { indented, textIn } from './text.ts';
import { placeIn, type Value } from './value.ts';

const MEMBERS = ['member', 'members'] as const;
const ELEMENTS = ['element', 'elements'] as const;
const DOCUMENTS = ['document', 'documents'] as const;

const JSON_VALUE = 'Value as JSON';

/** The nouns for the children of an object or an array. */
export const unitsIn = ({ type }: Value): Editing['units'] => (type === 'array' ? ELEMENTS : MEMBERS);

/** The edits that change or remove a value. `match` is the reply of JSON.GET from when the user opened the value. */
export function changing(value: Value, match: Text): Editing {
  const { path, step } = value;
  const ifUnchanged = (key: string, write: Command): Edit =>
    editOf(value, [{ ...unchanged(['JSON.GET', key, path], match), valueIn }], write);
  const units = typeof step === 'number' ? ELEMENTS : MEMBERS;
  return {
    units: step === undefined ? DOCUMENTS : units,
    columns: [JSON_VALUE],
    change: (key, _, [json = '']) => ifUnchanged(key, ['JSON.SET', key, path, json]),
    remove: (key) => ifUnchanged(key, ['JSON.DEL', key, path]),
  };
}

const valueIn = (match: Text): Text | undefined => (match === '[]' ? undefined : indented(textIn(match)));

/** The edit that adds a member or an element. */
export const addingTo = (parent: Value): Editing =>
  parent.type === 'array' ? addingToArray(parent) : addingToObject(parent);

const addingToArray = (array: Value): Editing => ({
  units: ELEMENTS,
  columns: [JSON_VALUE],
  places: ENDS,
  add: (key, [json = ''], end) =>
    editOf(
      array,
      [sameType(key, array)],
      end === HEAD
        ? ['JSON.ARRINSERT', key, array.path, '0', json]
        : ['JSON.ARRAPPEND', key, array.path, json],
    ),
});

const addingToObject = (object: Value): Editing => ({
  units: MEMBERS,
  columns: ['Name', JSON_VALUE],
  add(key, [name = '', json = '']) {
    const { path } = placeIn(object, name);
    const absent: Check = {
      command: ['JSON.TYPE', key, path],
      is: undefined,
      otherwise: 'This member already exists. Nothing was written.',
    };
    return editOf(object, [sameType(key, object), absent], ['JSON.SET', key, path, json]);
  },
});

const sameType = (key: string, { path, type }: Value): Check => unchanged(['JSON.TYPE', key, path], type);

function editOf({ guards }: Value, checks: readonly Check[], write: Command): Edit {
  const edit = { checks: [...guards, ...checks], writes: [write] };
  return guards.length === 0 ? edit : { ...edit, isByIndex: true };
}
