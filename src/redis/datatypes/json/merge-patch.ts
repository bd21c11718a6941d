/**
 * Turns a JSON Merge Patch (RFC 7396) into splices (text edits). Only the members that the patch names are examined.
 */
import { stepsFor, takeNode, takeNamedNode, SPLICE_BYTES } from './costs.ts';
import type { Meter } from '../../../common/memory/meter.ts';
import { addAll } from '../../../common/util/add-to.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { addition, byOffset, insertion, removals, replacement } from './changes.ts';
import * as nodes from './document/node.ts';
import type { Node } from './document/node.ts';
import { sliceOf, type Splice, spliced } from './document/text.ts';
import { listed } from './text/joining.ts';
import { hashOfName } from './text/repeated-names.ts';

/** Returns a function that computes the splices for merging the patch `text`, in compact form, into a value. */
export function mergePatch(text: Buffer, meter: Meter): (target: Node) => readonly Splice[] {
  const patch = nodes.outlinedNodeOf(text);
  return (target) => {
    const splices: Splice[] = [];
    meter.briefly(() => mergeInto(target, patch, splices, meter));
    // A patch that changes nothing is still a write, which WATCH sees.
    return splices.length > 0 ? splices.sort(byOffset) : [insertion(target.at + 1, EMPTY)];
  };
}

function mergeInto(target: Node, patch: Node, splices: Splice[], meter: Meter): void {
  meter.take(SPLICE_BYTES);
  if (!nodes.isObject(target) || !nodes.isObject(patch)) {
    splices.push(replacement(target, withoutNulls(patch, patch.at, meter)));
    return;
  }
  const members = membersOf(patch, meter);
  const removed: Node[] = [];
  const hashes = new Set(Array.from(members.values(), hashOfMember));
  const visit = (child: Node): void => {
    meter.spend();
    const name = keyOf(child);
    const member = members.get(name);
    if (member === undefined) return;
    members.delete(name);
    if (!nodes.isNull(member)) return mergeInto(child, member, splices, meter);
    takeNode(meter, child);
    removed.push(child);
  };
  nodes.forEachChild(target, visit, (block) => block.hashes.some((hash) => hashes.has(hash)));
  addAll(splices, removals(removed));
  const added = [...members.values()].filter((member) => !nodes.isNull(member));
  if (added.length === 0) return;
  const texts = added.map((member) => withoutNulls(member, member.childAt, meter));
  splices.push(addition(target, listed(texts), nodes.countOf(target) > removed.length));
}

const keyOf = (member: Node): string => nodes.nameOf(member).toString('latin1');

function hashOfMember(member: Node): number {
  const name = nodes.nameOf(member);
  return hashOfName(name, 0, name.length);
}

function membersOf(object: Node, meter: Meter): Map<string, Node> {
  const members = new Map<string, Node>();
  nodes.forEachChild(object, (member) => {
    meter.spend(stepsFor(member.at - member.childAt));
    takeNamedNode(meter, member);
    members.set(keyOf(member), member);
  });
  return members;
}

/**
 * The patch without its null members, which is the result of applying it to a missing value. `from` is the offset of
 * the patch's value, or of its member name if the result should include the name.
 */
function withoutNulls(patch: Node, from: number, meter: Meter): Buffer {
  const nulls: Node[] = [];
  const collect = (child: Node): void => {
    meter.spend();
    if (nodes.isObject(child)) return nodes.forEachChild(child, collect);
    if (!nodes.isNull(child)) return;
    takeNode(meter, child);
    nulls.push(child);
  };
  if (nodes.isObject(patch)) nodes.forEachChild(patch, collect);
  if (nulls.length === 0) return sliceOf(patch.source, from, patch.end);
  return spliced(patch.source, from, patch.end, removals(nulls));
}
