/**
 * A node is a JSON value, represented as a byte range of its document's compact (minified) text. Nothing is read or
 * decoded until a command needs it. A large array or object has an outline: an index that groups its children into
 * blocks (`outline.ts`).
 */
import { noteWork } from '../../../../common/memory/drawing.ts';
import { isIntegerText } from '../text/numbers.ts';
import { hashOfName } from '../text/repeated-names.ts';
import * as sign from '../text/signs.ts';
import { endOfString, endOfValue } from '../text/skip.ts';
import { type Block, type LongChild, type Outline, outlineOf } from './outline.ts';
import { sizesFor } from './record.ts';
import { Excerpt, sliceOf, type Text } from './text.ts';

export interface Node {
  readonly parent: Node | undefined;
  /** The node's position among the children of its parent. */
  readonly index: number;
  /** The offset of the member's name. Equal to `at` for a value without a name. */
  readonly childAt: number;
  readonly at: number;
  readonly end: number;
  /** The first byte of the value's text, which identifies its kind. */
  readonly first: number;
  readonly source: Text;
  readonly outline: Outline | undefined;
}

export function rootOf(source: Text, length: number, outline: Outline | undefined): Node {
  const opening = outline?.isObject === true ? sign.OPEN_OBJECT : sign.OPEN_ARRAY;
  const first = outline === undefined ? (source.excerpt(0, 1).bytes[0] ?? sign.END) : opening;
  return { parent: undefined, index: 0, childAt: 0, at: 0, end: length, first, source, outline };
}

/** The root node of a compact text in memory. */
export const nodeOf = (text: Buffer, outline?: Outline): Node =>
  rootOf(new Excerpt(text), text.length, outline);

/** The root node of a command's argument. It gets an outline, because an argument may be as long as a document. */
export const outlinedNodeOf = (text: Buffer): Node => nodeOf(text, outlineOf(text, sizesFor().pieceBytes));

export const isArray = ({ first }: Node): boolean => first === sign.OPEN_ARRAY;
export const isObject = ({ first }: Node): boolean => first === sign.OPEN_OBJECT;
export const isContainer = ({ first }: Node): boolean => sign.isOpening(first);
export const isString = ({ first }: Node): boolean => first === sign.QUOTE;
export const isNumber = ({ first }: Node): boolean => first === sign.MINUS || sign.isDigit(first);
export const isBoolean = ({ first }: Node): boolean => first === sign.TRUE || first === sign.FALSE;
export const isTrue = ({ first }: Node): boolean => first === sign.TRUE;
export const isNull = ({ first }: Node): boolean => first === sign.NULL;

/** Whether an array or an object has no children. */
export const isEmpty = ({ at, end }: Node): boolean => end - at === 2;

export const textOf = ({ source, at, end }: Node): Buffer => sliceOf(source, at, end);

/** The text of a number. */
export function digitsOf({ source, at, end }: Node): string {
  const { bytes, start } = source.excerpt(at, end);
  return bytes.toString('latin1', at - start, end - start);
}

/** The name of an object member, as a compact string with its quotes. */
export const nameOf = ({ source, childAt, at }: Node): Buffer => sliceOf(source, childAt, at - 1);

/** The type name that `JSON.TYPE` returns. */
export function typeOf(node: Node): string {
  if (isNumber(node)) return isIntegerText(digitsOf(node)) ? 'integer' : 'number';
  if (isContainer(node)) return isArray(node) ? 'array' : 'object';
  if (isString(node)) return 'string';
  return isNull(node) ? 'null' : 'boolean';
}

/** The number of arrays and objects that enclose a node. */
export const depthOf = ({ parent }: Node): number => (parent === undefined ? 0 : 1 + depthOf(parent));

/** Called for each child. Returns false to stop the iteration. */
type Visit = (child: Node) => boolean;

/** Whether a block may contain a wanted child. `index` is the index of the block's first child. */
type IsWanted = (block: Block, index: number) => boolean;

/**
 * Visits the children in order, skipping the blocks that `isWanted` rejects. Returns false if `visit` stopped the
 * iteration.
 */
export function everyChild(parent: Node, visit: Visit, isWanted?: IsWanted): boolean {
  const { outline, at, end } = parent;
  if (outline === undefined)
    return !isContainer(parent) || everyIn(parent, { from: at + 1, to: end - 1, index: 0 }, visit);
  let from = at + 1;
  let index = 0;
  for (const block of outline.blocks) {
    noteWork();
    if (isWanted?.(block, index) !== false) {
      const span = { from, to: from + block.bytes, index };
      const { long } = block;
      if (!(long === undefined ? everyIn(parent, span, visit) : visit(longChild(parent, span, long))))
        return false;
    }
    from += block.bytes + 1;
    index += block.count;
  }
  return true;
}

export function forEachChild(parent: Node, visit: (child: Node) => void, isWanted?: IsWanted): void {
  const goesOn = (child: Node): boolean => {
    visit(child);
    return true;
  };
  everyChild(parent, goesOn, isWanted);
}

/** The first child for which `isIt` returns true. */
export function findChild(
  parent: Node,
  isIt: (child: Node) => boolean,
  isWanted?: IsWanted,
): Node | undefined {
  let found: Node | undefined;
  const goesOn = (child: Node): boolean => {
    if (isIt(child)) found = child;
    return found === undefined;
  };
  everyChild(parent, goesOn, isWanted);
  return found;
}

/** Selects the blocks that contain children with indices from `from` up to `to`, exclusive. */
export const between =
  (from: number, to: number): IsWanted =>
  ({ count }, index) =>
    index < to && index + count > from;

export const childAt = (parent: Node, index: number): Node | undefined =>
  findChild(parent, (child) => child.index === index, between(index, index + 1));

/** Finds an object's member. `name` is a JSON string in compact form, including its quotes. */
export function memberOf(parent: Node, name: Buffer): Node | undefined {
  if (!isObject(parent)) return undefined;
  const hash = parent.outline && hashOfName(name, 0, name.length);
  return findChild(
    parent,
    (child) => hasName(child, name),
    ({ hashes }) => hashes.includes(hash ?? 0),
  );
}

export function countOf(parent: Node): number {
  if (parent.outline !== undefined) return parent.outline.count;
  const { extents } = parent.source;
  const known = extents?.countOf(parent.at);
  if (known !== undefined) return known;
  let count = 0;
  forEachChild(parent, () => (count += 1));
  extents?.note(parent.at, parent.end, count);
  return count;
}

function hasName({ source, childAt: from, at }: Node, name: Buffer): boolean {
  if (at - 1 - from !== name.length) return false;
  const { bytes, start } = source.excerpt(from, at);
  // Compare backwards, because similar names usually differ at the end.
  for (let index = name.length - 2; index > 0; index -= 1)
    if (bytes[from - start + index] !== name[index]) return false;
  return true;
}

/** A byte range of consecutive children, with the index of the first child. */
interface Span {
  readonly from: number;
  readonly to: number;
  readonly index: number;
}

function everyIn(parent: Node, span: Span, visit: Visit): boolean {
  const source = parent.source.excerpt(span.from, span.to);
  const { bytes, start, extents } = source;
  const hasNames = isObject(parent);
  for (let { from, index } = span; from < span.to; index += 1) {
    noteWork();
    const at = hasNames ? start + endOfString(bytes, from - start) + 1 : from;
    const first = bytes[at - start] ?? sign.END;
    const end = extents?.endOf(at, first) ?? start + endOfValue(bytes, at - start);
    if (!visit({ parent, index, childAt: from, at, end, first, source, outline: undefined })) return false;
    from = end + 1;
  }
  return true;
}

const longChild = (
  parent: Node,
  { from, to, index }: Span,
  { nameBytes, first, outline }: LongChild,
): Node => ({
  parent,
  index,
  childAt: from,
  at: from + nameBytes,
  end: to,
  first,
  source: parent.source,
  outline,
});
