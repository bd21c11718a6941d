import { expect } from 'chai';

import { addingTo, changing } from '../../../../src/dashboard/data/tree/edits.ts';
import { type Found, guarded, placeIn, ROOT, type Value } from '../../../../src/dashboard/data/tree/value.ts';
import { bytesOf } from '../../../../src/dashboard/keys.ts';
import { parsePath } from '../../../../src/redis/datatypes/json/path/parser.ts';

const root = (type: string, count: number): Value => ({
  ...ROOT,
  type,
  count,
  bytes: 9,
  match: '',
  guards: [],
});

const child = (parent: Value, step: string | number, match: string | undefined): Found => ({
  ...placeIn(parent, step),
  type: 'object',
  bytes: 70_000,
  count: 1,
  match,
});

const commandsOf = ({ guards }: Value): readonly string[] => guards.map(({ command }) => command.join(' '));

describe('a value in a document', () => {
  it('has a path that the server reads as its name, whatever that is', () => {
    for (const name of ['', '*', '0', 'a.b', '"]["', "'", '\\', '\\"', '\\n', 'a\r\nb\0', ' é🍕\u2028'])
      expect(parsePath(Buffer.from(placeIn(ROOT, bytesOf(name)).path, 'latin1')), name).to.deep.equal({
        isLegacy: false,
        steps: [{ kind: 'names', names: [Buffer.from(JSON.stringify(name))] }],
      });
  });

  it('is guarded in an array by itself and its neighbours, up to the first that differ', () => {
    const array = root('array', 6);
    const page = ['[1]', '[2]', '[3]', '[3]', '[4]', '[5]'].map((match, at) => child(array, at, match));
    expect(commandsOf(guarded('k', array, page)[2])).to.deep.equal(
      [1, 2, 3, 4].map((at) => `JSON.GET k $[${at}]`),
    );
  });

  it('is guarded by its size and by the length of its array if it was too long to be read', () => {
    const array = root('array', 1);
    const [{ guards }] = guarded('k', array, [child(array, 0, undefined)]);
    expect(guards.map(({ command, is }) => [...command, is].join(' '))).to.deep.equal([
      'JSON.DEBUG MEMORY k $[0] 70000',
      'JSON.ARRLEN k $ 1',
    ]);
  });

  it('is changed only by a script, and with the guards of the element, if it is within an element', () => {
    const array = root('array', 1);
    const [element] = guarded('k', array, [child(array, 0, '[{"a":{}}]')]);
    const [member] = guarded('k', element, [child(element, 'a', '[{}]')]);
    const chosen = { row: { cells: [] }, rows: [], size: 1 };
    const editing = changing(member, '[{}]');
    for (const edit of [
      editing.change?.('k', chosen, ['1']),
      editing.remove?.('k', chosen),
      addingTo(member).add?.('k', ['b', '1'], undefined),
    ]) {
      expect(edit?.isByIndex).to.equal(true);
      expect(edit?.checks[0]).to.deep.include({ command: ['JSON.GET', 'k', '$[0]'], is: '[{"a":{}}]' });
    }
  });

  it('needs no guard if only names lead to it', () => {
    const object = root('object', 1);
    expect(commandsOf(guarded('k', object, [child(object, 'a', '[1]')])[0])).to.deep.equal([]);
  });
});
