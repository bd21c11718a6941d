/**
 * What the work of a JSON command counts on its meter. That cost can grow faster than the document, as with `$..*..*`.
 * Code that keeps a node (a JSON value), a splice (a text edit) or a location in a list or a map must count it.
 */
import { OR_LESS, scaledToMemory } from '../../../common/memory/limits.ts';
import { Meter } from '../../../common/memory/meter.ts';
import type { Data } from '../../keyspace/data.ts';
import type { CommandError } from '../../keyspace/command-error.ts';
import type { Node } from './document/node.ts';
import { limit } from './errors.ts';

/** The number of steps between checks of the clock. Most commands take fewer, and never read the clock. */
const STEPS_BETWEEN_LOOKS = 256;
export const BYTES_A_STEP = 1_024;

export const MATCHES_MAX = 1 << 22;
export const BYTES_MAX = 2 ** 30;

const NODE_BYTES = 100;
const MAP_ENTRY_BYTES = 64;

/** The memory of a splice, including its Buffer object. */
export const SPLICE_BYTES = 160;

/** Written bytes are counted this many times, because they are copied on their way to the pages and the log. */
const WRITTEN_COPIES = 4;

const TOO_SLOW = limit('the JSON path takes more processor time than --script-time-limit allows');
const TOO_MANY = limit(`a JSON command can process at most ${MATCHES_MAX} individual values ${OR_LESS}`);
const TOO_MUCH = limit(`a JSON command takes at most 1 GiB of memory ${OR_LESS}`);

export interface JsonLimits {
  readonly steps: number;
  readonly bytes: number;
  /** The error for more than `bytes`. */
  readonly tooMuch: CommandError;
}

/** The meter throws a `CommandError` at a limit. Without `limits`, it has those of a command. */
export function jsonMeterOf(data: Pick<Data, 'timer'>, limits?: JsonLimits): Meter {
  const { steps = Infinity, bytes = scaledToMemory(BYTES_MAX), tooMuch = TOO_MUCH } = limits ?? {};
  return new Meter({
    bytes,
    steps,
    firstSteps: STEPS_BETWEEN_LOOKS,
    stepsBetweenLooks: STEPS_BETWEEN_LOOKS,
    isOver: () => data.timer()(),
    errorOf(excess) {
      if (excess === 'steps') return limit(`the JSON paths take more than ${steps} steps in one document`);
      return excess === 'time' ? TOO_SLOW : tooMuch;
    },
  });
}

/** @throws CommandError if `count` values are more than one command may hold. */
export function checkMatches(count: number): void {
  if (count > scaledToMemory(MATCHES_MAX)) throw TOO_MANY;
}

/** The steps for an operation that reads so many bytes. */
export const stepsFor = (bytes = 0): number => 1 + Math.floor(bytes / BYTES_A_STEP);

/** Counts a node and the loaded text that it references, unless its parent or the previous node shares that text. */
export function takeNode(meter: Meter, { source, parent }: Node): void {
  meter.takeShared(source, source === parent?.source ? 0 : source.loadedBytes);
  meter.take(NODE_BYTES);
}

/** Counts a node that is stored in a map under its name or index. */
export function takeNamedNode(meter: Meter, node: Node): void {
  takeNode(meter, node);
  meter.take(MAP_ENTRY_BYTES + node.at - node.childAt);
}

export function takeWritten(meter: Meter, bytes: number): void {
  meter.take(0, WRITTEN_COPIES * bytes);
}
