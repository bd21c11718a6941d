/**
 * Turns a JSON Merge Patch (RFC 7396) into splices (text edits). Only the members that the patch names are examined.
 */
import { addAll } from '../../../common/util/add-to.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import type { Budget } from './budget.ts';
import { addition, byOffset, insertion, removals, replacement } from './changes.ts';
import * as nodes from './document/node.ts';
import type { Node } from './document/node.ts';
import { sliceOf, type Splice, spliced } from './document/text.ts';
import { listed } from './text/joining.ts';
import { hashOfName } from './text/repeated-names.ts';

/** Returns a function that computes the splices for merging the patch `text`, in compact form, into a value. */
export function mergePatch(text: Buffer, budget: Budget): (target: Node) => readonly Splice[] {
  const patch = nodes.outlinedNodeOf(text);
  return (target) => {
    const splices: Splice[] = [];
    budget.briefly(() => mergeInto(target, patch, splices, budget));
    // A patch that changes nothing is still a write, which WATCH sees.
    return splices.length > 0 ? splices.sort(byOffset) : [insertion(target.at + 1, EMPTY)];
  };
}

function mergeInto(target: Node, patch: Node, splices: Splice[], budget: Budget): void {
  budget.keepSplice();
  if (!nodes.isObject(target) || !nodes.isObject(patch)) {
    splices.push(replacement(target, withoutNulls(patch, patch.at, budget)));
    return;
  }
  const members = membersOf(patch, budget);
  const removed: Node[] = [];
  const hashes = new Set(Array.from(members.values(), hashOfMember));
  const visit = (child: Node): void => {
    budget.spend();
    const name = keyOf(child);
    const member = members.get(name);
    if (member === undefined) return;
    members.delete(name);
    if (!nodes.isNull(member)) return mergeInto(child, member, splices, budget);
    budget.keepNode(child);
    removed.push(child);
  };
  nodes.forEachChild(target, visit, (block) => block.hashes.some((hash) => hashes.has(hash)));
  addAll(splices, removals(removed));
  const added = [...members.values()].filter((member) => !nodes.isNull(member));
  if (added.length === 0) return;
  const texts = added.map((member) => withoutNulls(member, member.childAt, budget));
  splices.push(addition(target, listed(texts), nodes.countOf(target) > removed.length));
}

const keyOf = (member: Node): string => nodes.nameOf(member).toString('latin1');

function hashOfMember(member: Node): number {
  const name = nodes.nameOf(member);
  return hashOfName(name, 0, name.length);
}

function membersOf(object: Node, budget: Budget): Map<string, Node> {
  const members = new Map<string, Node>();
  nodes.forEachChild(object, (member) => {
    budget.spend(member.at - member.childAt);
    budget.keepNamed(member);
    members.set(keyOf(member), member);
  });
  return members;
}

/**
 * The patch without its null members, which is the result of applying it to a missing value. `from` is the offset of
 * the patch's value, or of its member name if the result should include the name.
 */
function withoutNulls(patch: Node, from: number, budget: Budget): Buffer {
  const nulls: Node[] = [];
  const collect = (child: Node): void => {
    budget.spend();
    if (nodes.isObject(child)) return nodes.forEachChild(child, collect);
    if (!nodes.isNull(child)) return;
    budget.keepNode(child);
    nulls.push(child);
  };
  if (nodes.isObject(patch)) nodes.forEachChild(patch, collect);
  if (nulls.length === 0) return sliceOf(patch.source, from, patch.end);
  return spliced(patch.source, from, patch.end, removals(nulls));
}
