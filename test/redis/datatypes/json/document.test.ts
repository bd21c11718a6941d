/** Documents as pieces of text with outlines, against a tree. `FC_RUNS=1000` makes it 100,000 commands for each size of pieces. */
import { expect } from 'chai';

import { type Key, key } from '../../../../src/common/ids.ts';
import { noteProgressIn, PROGRESS_CELLS, progressIn } from '../../../../src/common/progress.ts';
import { Failure, isList, PerProtocol, type Reply, Simple } from '../../../../src/common/reply.ts';
import { below, prng } from '../../../../src/common/util/prng.ts';
import { bytesOfEffect, type Entry } from '../../../../src/redis/keyspace/entry.ts';
import { LayoutCache } from '../../../../src/redis/keyspace/layouts.ts';
import { Model } from '../model.ts';
import { ERROR, GROWING, OTHERS } from './random-commands.ts';
import * as tree from './tree-model.ts';

const RUNS = Number(process.env['FC_RUNS'] ?? 100) / 2;
const COMMANDS = 200;

/** Above this, commands that add to a document are left out. */
const DOCUMENT_BYTES = 3_000;

function plain(reply: Reply): unknown {
  if (reply instanceof PerProtocol) return plain(reply.resp2);
  if (reply instanceof Failure) return ERROR;
  if (reply instanceof Simple) return reply.text;
  if (isList(reply)) return reply.map(plain);
  return Buffer.isBuffer(reply) ? reply.toString() : reply;
}

const ask = (model: Model, ...args: readonly string[]): unknown =>
  plain(model.answer(args.map((arg) => Buffer.from(arg))));

function restore(model: Model, entries: ReadonlyMap<Key, Entry>): void {
  model.entries.clear();
  for (const [name, entry] of entries) model.entries.set(name, entry);
}

function run(seed: number, recordBytes: number): void {
  const random = prng(seed);
  const model = Object.assign(new Model(), { recordBytes });
  let root: tree.Box = { value: [tree.randomBox(random, 4), tree.randomBox(random, 4)] };
  ask(model, 'JSON.SET', 'k', '$', tree.print(root));
  for (let count = 0; count < COMMANDS; count += 1) {
    const before = { root: tree.copy(root), text: tree.print(root) };
    const entries = below(random, 8) === 0 ? new Map(model.entries) : undefined;
    const steps = tree.randomSteps(random);
    const grows = before.text.length < DOCUMENT_BYTES && below(random, 2) === 0;
    const command = tree.pick(random, grows ? GROWING : OTHERS);
    const [name, args, reply] = command({ random, root, steps, matches: tree.matchesOf(root, steps) });
    const line = [`JSON.${name}`, 'k', `$${steps.map(({ text }) => text).join('')}`, ...args];
    const story = `seed ${seed}: ${line.join(' ')} on ${before.text}`;
    expect(ask(model, ...line), story).to.deep.equal(reply);
    if (reply === ERROR || entries !== undefined) ({ root } = before);
    if (entries !== undefined) restore(model, entries);
    if (below(random, 50) === 0) model.layouts = new LayoutCache();
    expect(ask(model, 'JSON.GET', 'k'), story).to.equal(tree.print(root));
  }
}

function withItems(count: number): Model {
  const item = (id: number): object => ({
    id,
    name: `item number ${id}`,
    tags: ['red', 'large'],
    note: 'x'.repeat(90),
  });
  const items = Array.from({ length: count }, (_, id) => item(id));
  const model = new Model();
  const byName = Object.fromEntries(items.map((one, id) => [`user:${id}`, one]));
  ask(model, 'JSON.SET', 'k', '$', JSON.stringify({ items, byName, n: 9 }));
  return model;
}

describe('a JSON document', () => {
  for (const recordBytes of [8, 40, 4_096]) {
    it(`equals a tree after random commands and rollbacks, with pieces of up to ${recordBytes} bytes`, () => {
      for (let seed = 1; seed <= RUNS; seed += 1) run(seed, recordBytes);
    });
  }

  it('finds what is appended to a long array that was emptied', () => {
    const model = Object.assign(new Model(), { recordBytes: 8 });
    ask(model, 'JSON.SET', 'k', '$', JSON.stringify({ a: ['x'.repeat(40)], b: 'y'.repeat(600) }));
    ask(model, 'JSON.ARRPOP', 'k', '$.a');
    ask(model, 'JSON.ARRAPPEND', 'k', '$.a', '1', '2');
    expect(ask(model, 'JSON.GET', 'k', '$.a[*]')).to.equal('[1,2]');
  });

  it('reads few records and logs less than 8 kB for a small change of a megabyte', () => {
    const model = withItems(3_500);
    ask(model, 'JSON.TYPE', 'k');
    const find = model.find.bind(model);
    let reads = 0;
    model.find = (name) => ((reads += 1), find(name));
    for (const line of [
      'JSON.NUMINCRBY k $.n 1',
      'JSON.NUMINCRBY k $.items[999].id 1',
      'JSON.SET k $.byName.user:1700.note "short"',
      'JSON.ARRAPPEND k $.items {"id":0}',
      'JSON.ARRINSERT k $.items 0 1',
      'JSON.ARRPOP k $.items 2000',
      'JSON.SET k $.byName.new true',
      'JSON.DEL k $.byName.user:5',
      'JSON.MERGE k $ {"byName":{"user:3000":{"id":null}},"m":1}',
    ]) {
      reads = 0;
      expect(ask(model, ...line.split(' ')), line).not.to.equal(ERROR);
      const logged = model.effects.reduce((sum, effect) => sum + bytesOfEffect(effect), 0);
      expect(logged, line).to.be.within(1, line.includes('MERGE') ? 16_000 : 8_000);
      expect(reads, line).to.be.below(40);
    }
  });

  it('is one record until a change leaves more than 16 KiB, and again when it has shrunk', () => {
    const model = withItems(300);
    const recordBytes = (): number | undefined => model.entries.get(key(Buffer.from('k')))?.value.length;
    expect(recordBytes()).to.be.above(90_000);
    ask(model, 'JSON.NUMINCRBY', 'k', '$.n', '1');
    expect(recordBytes()).to.be.below(20);
    ask(model, 'JSON.CLEAR', 'k', '$.*');
    expect(recordBytes()).to.be.within(20, 50);
    expect(ask(model, 'JSON.GET', 'k')).to.equal('{"items":[],"byName":{},"n":0}');
  });
});

describe('a series of JSON.ARRAPPEND', () => {
  /** The progress that an append notes on average. Each element that is scanned counts at least once. */
  function workOfAppend(elements: number): number {
    const model = new Model();
    const list = new Array<number>(elements).fill(1);
    const append = (name: string): unknown => ask(model, 'JSON.ARRAPPEND', name, '$.a.list', '1');
    const names = ['k', 'l'];
    for (const name of names) ask(model, 'JSON.SET', name, '$', JSON.stringify({ name, a: { list } }));
    [...names, ...names].forEach(append);
    const cells = new Uint32Array(PROGRESS_CELLS);
    noteProgressIn(cells);
    for (let round = 0; round < 20; round += 1) names.forEach(append);
    return progressIn(cells).progress / 40;
  }

  for (const [where, elements] of Object.entries({ 'in one record': 7_000, 'on pages': 20_000 })) {
    it(`does not scan the elements of an array ${where} again`, () => {
      expect(workOfAppend(elements)).to.be.within(1, 100);
    });
  }

  it('keeps nested and neighbouring arrays apart, between other changes', () => {
    for (const recordBytes of [40, 4_096]) {
      const random = prng(recordBytes);
      const model = Object.assign(new Model(), { recordBytes });
      const inner: unknown[] = [];
      const root = { a: [] as unknown[], b: [inner] as unknown[], c: [] as unknown[] };
      const arrays = Object.entries({ '.a': root.a, '.b': root.b, '.b[0]': inner, '.c': root.c });
      ask(model, 'JSON.SET', 'k', '$', JSON.stringify(root));
      for (let count = 0; count < 300; count += 1) {
        const [path, array] = tree.pick(random, arrays);
        const added = [111, 'x'.repeat(below(random, 60)), [1]].slice(0, 1 + below(random, 3));
        const texts = added.map((value) => JSON.stringify(value));
        expect(ask(model, 'JSON.ARRAPPEND', 'k', path, ...texts)).to.equal(array.push(...added));
        expect(ask(model, 'JSON.GET', 'k', path)).to.equal(JSON.stringify(array));
        if (below(random, 20) > 0) continue;
        // The text keeps its length, but the array has one more element.
        array.splice(array.lastIndexOf(111), 1, 1, 1);
        ask(model, 'JSON.SET', 'k', '$', JSON.stringify(root));
      }
    }
  });
});
