/**
 * A trie that finds the indexes whose prefixes match a key. For a key that no index covers, only its first bytes are
 * examined, however many indexes there are.
 */
import type { Definition } from '../definition/definition.ts';

/** Prefixes are truncated to this length in the trie, so that a long prefix does not need a node for every byte. */
const DEPTH_MAX = 64;

const NONE: readonly never[] = [];

interface Defined {
  readonly definition: Definition;
}

interface Node<Index> {
  indexes: readonly Index[];
  readonly children: Map<number, Node<Index>>;
}

export const covers = ({ prefixes }: Definition, name: string): boolean =>
  prefixes.some((prefix) => name.startsWith(prefix));

export class PrefixTree<Index extends Defined> {
  readonly #root: Node<Index> = { indexes: NONE, children: new Map() };

  add(index: Index): void {
    for (const path of pathsOf(index.definition)) change(this.#root, path, (all) => [...all, index]);
  }

  delete(index: Index): void {
    for (const path of pathsOf(index.definition))
      change(this.#root, path, (all) => all.filter((one) => one !== index));
  }

  /** The indexes that may cover the key `bytes[from..to)`. The caller must confirm each candidate with `covers`. */
  candidatesFor(bytes: Buffer, from: number, to: number): readonly Index[] {
    let found: readonly Index[] = NONE;
    let node: Node<Index> | undefined = this.#root;
    for (let at = from; node !== undefined; at += 1) {
      if (node.indexes.length > 0) found = found === NONE ? node.indexes : found.concat(node.indexes);
      node = at < to ? node.children.get(bytes[at] ?? 0) : undefined;
    }
    return found;
  }
}

/**
 * The tree paths under which an index is stored. No path is a prefix of another, so a lookup finds the index at most
 * once.
 */
function pathsOf({ prefixes }: Definition): readonly string[] {
  const paths: string[] = [];
  for (const path of prefixes.map((prefix) => prefix.slice(0, DEPTH_MAX)).sort()) {
    const last = paths.at(-1);
    if (last === undefined || !path.startsWith(last)) paths.push(path);
  }
  return paths;
}

function change<Index>(
  node: Node<Index>,
  path: string,
  changed: (all: readonly Index[]) => readonly Index[],
): void {
  if (path === '') {
    node.indexes = changed(node.indexes);
    return;
  }
  const byte = path.charCodeAt(0);
  const child = node.children.get(byte) ?? { indexes: NONE, children: new Map<number, Node<Index>>() };
  change(child, path.slice(1), changed);
  if (child.indexes.length + child.children.size > 0) node.children.set(byte, child);
  else node.children.delete(byte);
}
