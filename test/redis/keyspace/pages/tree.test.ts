import { expect } from 'chai';
import fc from 'fast-check';

import type { Pages } from '../../../../src/redis/keyspace/pages/open-pages.ts';
import {
  emptyPage,
  heightOf,
  idsBelow,
  insertBranch,
  PAGE_BYTES_MAX,
  type PageId,
} from '../../../../src/redis/keyspace/pages/page.ts';
import { Tree } from '../../../../src/redis/keyspace/pages/tree.ts';
import { below, prng } from '../../../../src/common/util/prng.ts';

const SORTED = { width: 2, isSorted: true };
const LISTED = { width: 1, isSorted: false };

class MemoryPages implements Pages {
  readonly pages = new Map<PageId, Buffer>();
  readonly abandoned: PageId[] = [];
  #count = 0;
  reads = 0;

  fresh(): PageId {
    this.#count += 1;
    return String(this.#count).padStart(8, '0');
  }

  read(id: PageId): Buffer {
    this.reads += 1;
    const page = this.pages.get(id);
    if (page === undefined) throw new Error(`there is no page ${id}`);
    return page;
  }

  write(id: PageId, bytes: Buffer): void {
    this.pages.set(id, bytes);
  }

  delete(id: PageId): void {
    this.pages.delete(id);
  }

  abandon(id: PageId): void {
    this.abandoned.push(id);
  }

  /** Removes all pages below, as it is done by and by. */
  sweep(...ids: readonly PageId[]): void {
    for (const id of ids) {
      this.sweep(...idsBelow(this.read(id)));
      this.pages.delete(id);
    }
  }
}

const text = (arg: string | number): Buffer => Buffer.from(String(arg), 'latin1');

/** As the next command finds it. */
function reopened(store: MemoryPages, tree: Tree, form: typeof SORTED): Tree {
  tree.save();
  return new Tree(store, form, tree.root, tree.size);
}

describe('a tree of pages', () => {
  it('holds what a map holds, in the order of its keys', () => {
    const random = prng(1);
    const store = new MemoryPages();
    const wanted = new Map<string, string>();
    const inOrder = (): [string, string][] => [...wanted].sort(([a], [b]) => (a < b ? -1 : 1));
    for (let number = 0; number < 2_000; number += 1) wanted.set(`${number}`, 'v'.repeat(number % 50));
    let tree = Tree.plant(
      store,
      SORTED,
      inOrder().map((element) => element.map(text)),
    );
    for (let step = 0; step < 6_000; step += 1) {
      const [names, puts] = step < 4_000 ? [3_000, 8] : [300, 2];
      const name = 'k'.repeat(below(random, 3)) + String(below(random, names));
      if (below(random, 10) < puts) {
        const value = 'v'.repeat(below(random, 40) === 0 ? 3_000 : below(random, 20));
        tree.put([text(name), text(value)]);
        wanted.set(name, value);
      } else {
        const from = below(random, tree.size + 1);
        const to = Math.min(tree.size, from + (below(random, 50) === 0 ? below(random, 400) : 1));
        for (const [key] of inOrder().slice(from, to)) wanted.delete(key);
        tree.cut(from, to);
      }
      if (step % 7 === 0) tree = reopened(store, tree, SORTED);
      expect(tree.get(text(name))?.toString('latin1')).to.equal(wanted.get(name));
      if (step % 500 > 0) continue;
      const held = tree.slice(0, tree.size).map((element) => element.map((part) => part.toString('latin1')));
      expect(held).to.deep.equal(inOrder());
      const places = inOrder().map(([key]) => tree.placeOf(text(key)));
      expect(places).to.deep.equal([...places.keys()]);
    }
    tree.cut(0, tree.size);
    tree.save();
    store.sweep(...store.abandoned);
    expect([...store.pages.keys()], 'all pages but the root are gone').to.deep.equal([tree.root]);
  });

  it('holds what a list holds', () => {
    const random = prng(2);
    const store = new MemoryPages();
    const wanted: string[] = [];
    let tree = Tree.plant(store, LISTED);
    for (let step = 0; step < 6_000; step += 1) {
      const arg = String(step);
      const kind = below(random, 10);
      const place = below(random, wanted.length + 1);
      if (kind < 3) {
        tree.insert(wanted.length, [text(arg)]);
        wanted.push(arg);
      } else if (kind < 6) {
        tree.insert(0, [text(arg)]);
        wanted.unshift(arg);
      } else if (kind < 8) {
        tree.insert(place, [text(arg)]);
        wanted.splice(place, 0, arg);
      } else if (kind === 8 && place < wanted.length) {
        tree.replace(place, [text(arg)]);
        wanted[place] = arg;
      } else {
        const count = Math.min(wanted.length - place, below(random, 100) === 0 ? 2_000 : 2);
        tree.cut(place, place + count);
        wanted.splice(place, count);
      }
      if (step % 5 === 0) tree = reopened(store, tree, LISTED);
      expect(tree.size).to.equal(wanted.length);
      const shown = tree.slice(place, place + 3).map(([part]) => part?.toString('latin1'));
      expect(shown).to.deep.equal(wanted.slice(place, place + 3));
    }
    expect(tree.slice(0, tree.size).map(([part]) => part?.toString('latin1'))).to.deep.equal(wanted);
  });

  it('loses any of its elements, wherever they are', () => {
    const random = prng(3);
    const store = new MemoryPages();
    let left = Array.from({ length: 9_000 }, (_, index) => String(index)).sort();
    let tree = Tree.plant(
      store,
      SORTED,
      left.map((name) => [text(name), text('v'.repeat(Number(name) % 30))]),
    );
    while (left.length > 0) {
      const oneIn = 1 + below(random, 4);
      // Somewhere all of them go, and elsewhere only some.
      const from = below(random, left.length);
      const isGone = left.map((_, place) =>
        place > from && place < from + 900 ? true : below(random, oneIn * 3) === 0,
      );
      for (const name of left.filter((_, place) => isGone[place])) tree.delete(text(name));
      left = left.filter((_, place) => isGone[place] !== true);
      tree = reopened(store, tree, SORTED);
      expect(tree.slice(0, tree.size).map(([name]) => name?.toString('latin1'))).to.deep.equal(left);
      expect(left.map((name) => tree.placeOf(text(name)))).to.deep.equal([...left.keys()]);
    }
    store.sweep(...store.abandoned);
    expect([...store.pages.keys()]).to.deep.equal([tree.root]);
  });

  it('needs few pages for a change, and fills those to which nobody comes back', () => {
    const store = new MemoryPages();
    let tree = Tree.plant(store, LISTED);
    for (let index = 0; index < 50_000; index += 1) tree.insert(index, [text(`job ${index}`)]);
    tree = reopened(store, tree, LISTED);
    const bytes = [...store.pages.values()].reduce((sum, page) => sum + page.length, 0);
    expect(bytes / store.pages.size).to.be.greaterThan(0.9 * PAGE_BYTES_MAX);
    store.reads = 0;
    tree.cut(0, 1);
    tree.insert(tree.size, [text('the last one')]);
    expect(store.reads).to.be.lessThan(8);
  });

  it('abandons what is below a page without reading it', () => {
    const store = new MemoryPages();
    let tree = Tree.plant(store, LISTED);
    for (let index = 0; index < 50_000; index += 1) tree.insert(index, [text(index)]);
    tree = reopened(store, tree, LISTED);
    store.reads = 0;
    tree.cut(10, 49_990);
    tree.save();
    expect(store.reads).to.be.lessThan(10);
    expect(tree.slice(0, 20).map(([part]) => Number(part))).to.deep.equal([
      ...Array.from({ length: 10 }, (_, index) => index),
      ...Array.from({ length: 10 }, (_, index) => 49_990 + index),
    ]);
    store.sweep(...store.abandoned);
    expect(store.pages.size).to.be.lessThan(5);
  });

  it('writes a page as its description says', () => {
    const { items } = emptyPage('', 1, 1);
    insertBranch(items, 0, { id: 'abcdefgh', count: 7, low: text('x') });
    expect(items.encoded().toString('latin1')).to.equal('\x01abcdefgh\0\0\0\x07\x01x');
  });

  it('makes no page whose height does not fit into its byte', () => {
    expect(() => emptyPage('', 256, 1)).to.throw(/height/);
  });
});

describe('a tree of keys that are long, alike or empty', () => {
  const KEYS = { width: 1, isSorted: true };

  const shapes = fc.record({
    seed: fc.integer({ min: 1, max: 1e9 }),
    beginnings: fc.array(fc.constantFrom(0, 1, 60, 130, 400, 600, 1_100, 5_000), {
      minLength: 1,
      maxLength: 3,
    }),
    order: fc.constantFrom('rising', 'falling', 'random'),
    planted: fc.nat(100),
  });

  const keysOf = (tree: Tree): readonly string[] =>
    tree.slice(0, tree.size).map(([name]) => name?.toString('latin1') ?? '');

  it('holds what a set holds, is of logarithmic height, and leaves no page behind', () => {
    fc.assert(
      fc.property(shapes, ({ seed, beginnings, order, planted }) => {
        const random = prng(seed);
        const nameOf = (step: number): string => {
          const number = { rising: step, falling: 999 - step, random: below(random, 1_000) }[order];
          const beginning = 'a'.repeat(beginnings[below(random, beginnings.length)] ?? 0);
          return below(random, 50) === 0 ? beginning : beginning + String(number).padStart(3, '0');
        };
        const store = new MemoryPages();
        const wanted = new Set(Array.from({ length: planted }, (_, step) => nameOf(step)));
        let tree = Tree.plant(
          store,
          KEYS,
          [...wanted].sort().map((name) => [text(name)]),
        );
        for (let step = planted; step < 300; step += 1) {
          const name = nameOf(step);
          tree.put([text(name)]);
          wanted.add(name);
          if (below(random, 5) === 0) {
            const from = below(random, tree.size);
            const gone = tree.slice(from, from + (below(random, 20) === 0 ? 40 : 1));
            for (const [key] of gone) wanted.delete(key?.toString('latin1') ?? '');
            tree.cut(from, from + gone.length);
          }
          if (below(random, 10) === 0) tree = reopened(store, tree, KEYS);
        }
        tree = reopened(store, tree, KEYS);
        const inOrder = [...wanted].sort();
        expect(keysOf(tree).join()).to.equal(inOrder.join());
        expect(inOrder.map((name) => tree.placeOf(text(name)))).to.deep.equal([...inOrder.keys()]);
        expect(heightOf(store.read(tree.root))).to.be.at.most(4);
        expect(inOrder.every((name) => tree.delete(text(name)))).to.equal(true);
        tree.save();
        store.sweep(...store.abandoned);
        expect([...store.pages.keys()]).to.deep.equal([tree.root]);
      }),
    );
  });

  it('has pages of at most two lows if each is a megabyte', () => {
    const store = new MemoryPages();
    const names = Array.from({ length: 20 }, (_, number) => 'a'.repeat(1 << 20) + String(10 + number));
    const tree = reopened(
      store,
      Tree.plant(
        store,
        KEYS,
        names.map((name) => [text(name)]),
      ),
      KEYS,
    );
    expect(names.map((name) => tree.placeOf(text(name)))).to.deep.equal([...names.keys()]);
    expect(heightOf(store.read(tree.root))).to.be.at.most(4);
    expect(Math.max(...[...store.pages.values()].map(({ length }) => length))).to.be.below(2.1 * 2 ** 20);
  });
});
