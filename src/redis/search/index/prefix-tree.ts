/**
 * A radix tree that finds the indexes whose prefixes match a key. For a key that no index covers, only its first bytes are
 * examined, however many indexes there are.
 */
import type { IndexSchema } from '../schema/index-schema.ts';

/** Prefixes are truncated to this length in the tree, which limits its depth. */
const DEPTH_MAX = 64;

const NONE: readonly never[] = [];

interface Defined {
  readonly schema: IndexSchema;
}

/** Nodes exist only where a prefix ends or the tree branches, so each prefix needs at most two. */
interface Node<Index> {
  /** All bytes from the root to this node. */
  readonly path: string;
  indexes: readonly Index[];
  readonly children: Map<number, Node<Index>>;
}

export const covers = ({ prefixes }: IndexSchema, name: string): boolean =>
  prefixes.some((prefix) => name.startsWith(prefix));

export class PrefixTree<Index extends Defined> {
  readonly #root: Node<Index> = nodeAt('');

  add(index: Index): void {
    for (const path of pathsOf(index.schema)) change(this.#root, path, (all) => [...all, index]);
  }

  delete(index: Index): void {
    for (const path of pathsOf(index.schema))
      change(this.#root, path, (all) => all.filter((one) => one !== index));
  }

  /** The indexes that may cover the key `bytes[from..to)`. The caller must confirm each candidate with `covers`. */
  candidatesFor(bytes: Buffer, from: number, to: number): readonly Index[] {
    let found: readonly Index[] = NONE;
    let node: Node<Index> | undefined = this.#root;
    for (let at = from; node !== undefined; node = at < to ? node.children.get(bytes[at] ?? 0) : undefined) {
      for (; at - from < node.path.length; at += 1)
        if (at === to || bytes[at] !== node.path.charCodeAt(at - from)) return found;
      if (node.indexes.length > 0) found = found === NONE ? node.indexes : found.concat(node.indexes);
    }
    return found;
  }
}

/**
 * The tree paths under which an index is stored. No path is a prefix of another, so a lookup finds the index at most
 * once.
 */
function pathsOf({ prefixes }: IndexSchema): readonly string[] {
  const paths: string[] = [];
  for (const path of prefixes.map((prefix) => prefix.slice(0, DEPTH_MAX)).sort()) {
    const last = paths.at(-1);
    if (last === undefined || !path.startsWith(last)) paths.push(path);
  }
  return paths;
}

function nodeAt<Index>(path: string): Node<Index> {
  return { path, indexes: NONE, children: new Map() };
}

/** Returns `child` if `path` passes through it, or else a new parent for `child` at the point where the two diverge. */
function branchFor<Index>(child: Node<Index>, path: string): Node<Index> {
  if (path.startsWith(child.path)) return child;
  let shared = 0;
  while (path[shared] === child.path[shared]) shared += 1;
  const branch = nodeAt<Index>(path.slice(0, shared));
  branch.children.set(child.path.charCodeAt(shared), child);
  return branch;
}

function change<Index>(
  node: Node<Index>,
  path: string,
  changed: (all: readonly Index[]) => readonly Index[],
): void {
  if (path === node.path) {
    node.indexes = changed(node.indexes);
    return;
  }
  const byte = path.charCodeAt(node.path.length);
  const child = branchFor(node.children.get(byte) ?? nodeAt<Index>(path), path);
  change(child, path, changed);
  const [kept] = child.indexes.length > 0 || child.children.size > 1 ? [child] : child.children.values();
  if (kept === undefined) node.children.delete(byte);
  else node.children.set(byte, kept);
}
