/** Converts a JSON value to native RESP types, for `JSON.RESP` and for `FORMAT EXPAND` in RESP3. */
import { Pairs, type Reply, Simple } from '../../../common/reply.ts';
import type { ResultBudget } from '../../keyspace/result-budget.ts';
import { booleanReply } from '../../resp/booleans.ts';
import * as nodes from './document/node.ts';
import type { Node } from './document/node.ts';
import { detached } from './document/text.ts';
import { refusal } from './errors.ts';
import { numberReply } from './scalars.ts';
import { type Indentation, indented } from './text/indentation.ts';
import { unquoted } from './text/strings.ts';

const WRONG_FORMAT = refusal('ERR wrong reply format');

/** `EXPAND1` leaves strings and containers as JSON text. */
export type Expansion = 'EXPAND' | 'EXPAND1';

/**
 * Parses the argument of FORMAT. Returns undefined for `plain`, the command's name for plain JSON text.
 * @throws CommandError if the format is unknown.
 */
export function expansionIn(word: Buffer, plain: 'STRING' | 'STRINGS'): Expansion | undefined {
  const format = word.toString('latin1');
  if (format === plain) return undefined;
  if (format !== 'EXPAND' && format !== 'EXPAND1') throw WRONG_FORMAT;
  return format;
}

export interface Expanding {
  readonly expansion: Expansion;
  readonly budget: ResultBudget;
  readonly indentation?: Indentation;
}

/** @throws CommandError if the value is too large for a reply. */
export function expanded(node: Node, how: Expanding): Reply {
  const { expansion, budget, indentation } = how;
  if (nodes.isBoolean(node)) return counted(booleanReply(nodes.isTrue(node)), budget);
  if (expansion === 'EXPAND1' && (nodes.isContainer(node) || nodes.isString(node)))
    return countedText(indentation ? indented(nodes.textOf(node), indentation) : nodes.textOf(node), budget);
  if (!nodes.isContainer(node)) return scalarReply(node, budget);
  const children: (readonly [Buffer, Reply])[] = [];
  const elements: Reply[] = [];
  nodes.forEachChild(node, (child) => {
    if (nodes.isArray(node)) elements.push(expanded(child, how));
    else children.push([nameReply(child, budget), expanded(child, how)]);
  });
  return counted(nodes.isArray(node) ? elements : new Pairs(children), budget);
}

const SIGNS = {
  true: new Simple('true'),
  false: new Simple('false'),
  array: new Simple('['),
  object: new Simple('{'),
};

/**
 * A value in the form of `JSON.RESP`, in which a container is a list that begins with its bracket.
 * @throws CommandError if the value is too large for a reply.
 */
export function respOf(node: Node, budget: ResultBudget): Reply {
  if (nodes.isBoolean(node)) return counted(nodes.isTrue(node) ? SIGNS.true : SIGNS.false, budget);
  if (!nodes.isContainer(node)) return scalarReply(node, budget);
  const list: Reply[] = [nodes.isArray(node) ? SIGNS.array : SIGNS.object];
  nodes.forEachChild(node, (child) => {
    if (nodes.isObject(node)) list.push(nameReply(child, budget));
    list.push(respOf(child, budget));
  });
  return counted(list, budget);
}

export const nameReply = (member: Node, budget: ResultBudget): Buffer =>
  countedText(unquoted(nodes.nameOf(member)), budget);

function scalarReply(node: Node, budget: ResultBudget): Reply {
  if (nodes.isString(node)) return countedText(unquoted(nodes.textOf(node)), budget);
  return counted(nodes.isNull(node) ? undefined : numberReply(nodes.digitsOf(node)), budget);
}

const countedText = (text: Buffer, budget: ResultBudget): Buffer => detached(counted(text, budget));

function counted<Counted extends Reply>(reply: Counted, budget: ResultBudget): Counted {
  budget.add(Buffer.isBuffer(reply) ? reply.length : 0, 1);
  return reply;
}
