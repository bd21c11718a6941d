/** The index of label notes: how many notes a query gets to look at. */
import { expect } from 'chai';

import { key, keyIn } from '../../../../../src/common/ids.ts';
import { LabelIndex } from '../../../../../src/redis/datatypes/time-series/labels/label-index.ts';
import { noteFor } from '../../../../../src/redis/datatypes/time-series/labels/notes.ts';
import { textAt } from '../../../../../src/redis/keyspace/record.ts';

/** `labels` are short names and values in turn. Without any, the note is deleted. */
function write(index: LabelIndex, name: string, labels: readonly string[], database = 0): void {
  const encoded = Buffer.from(labels.map((text) => String.fromCharCode(text.length) + text).join(''));
  const effect = noteFor(keyIn(database, key(Buffer.from(name))), encoded);
  index.note(effect.key, effect.kind === 'put' ? effect.value : undefined);
}

function found(index: LabelIndex, labels: Record<string, string>, database = 0): readonly string[] {
  const wanted = Object.entries(labels).map(([name, values]) => ({ name, values: values.split(',') }));
  return Array.from(index.notesWith(database, wanted), (note) => String(textAt(note, { at: 0 })));
}

describe('the index of labels', () => {
  it('gives only the series with the rarest label', () => {
    const index = new LabelIndex(Infinity);
    for (let at = 0; at < 1_000; at += 1) write(index, `s${at}`, ['all', '1', 'x', `${at}`]);
    expect(found(index, { all: '1', x: '7,8,none' })).to.deep.equal(['s7', 's8']);
    expect(found(index, { all: '1', y: '7' })).to.deep.equal([]);
    expect(found(index, { all: '1' })).to.have.length(1_000);
  });

  it('keeps databases apart', () => {
    const index = new LabelIndex(Infinity);
    write(index, 'a', ['x', '1']);
    write(index, 'b', ['x', '1'], 12);
    expect([0, 1, 12].map((database) => found(index, { x: '1' }, database))).to.deep.equal([
      ['a'],
      [],
      ['b'],
    ]);
  });

  it('forgets replaced and deleted labels, and their memory', () => {
    const index = new LabelIndex(2_000);
    for (let at = 0; at < 1_000; at += 1) {
      write(index, 'a', ['x', `${at}`, 'x', `${at}`]);
      write(index, `s${at}`, ['x', '1']);
      write(index, `s${at}`, []);
    }
    expect(found(index, { x: '1,998,999' })).to.deep.equal(['a']);
  });

  it('is dropped when it outgrows its memory', () => {
    const index = new LabelIndex(2_000);
    for (let at = 0; at < 10; at += 1) write(index, `s${at}`, ['x', '1']);
    expect(index.isDropped).to.equal(true);
  });
});
