/** One connection's commands on data, from their arrival until their replies (protocol, Y1). */
import { GroupWriter } from '../../common/commit-group.ts';
import type { Failure } from '../../common/reply.ts';
import { Deque } from '../../common/util/deque.ts';
import type { CheckedReads } from './checked-reads.ts';
import { UnansweredReads } from './unanswered-reads.ts';
import type { Item, Lane } from './work.ts';

export interface Line {
  readonly client: number;
  readonly queue: Deque<Item>;
  /** The commands in the lanes, by request. */
  readonly sent: Map<number, Item>;
  /** The number of further commands in the lanes, which are ahead of those and cannot stray. */
  counted: number;
  /** The reads among all these commands. */
  readonly reads: UnansweredReads;
  /** Where all these commands are. Undefined if no other may join them. */
  lane: Lane | undefined;
  /** The commands that have come back from their lane, behind one that has strayed. */
  returned: Item[] | undefined;
  /** The wave under way, unless it is simply in the lanes. */
  wave: CheckedReads | 'job' | 'pause' | undefined;
  readonly writer: GroupWriter;
  isUnordered: boolean;
  isAdvancing: boolean;
  /** Why no further command is sent. */
  refusal: Failure | undefined;
  /** Whether the wave under way must not be sent again. */
  isAbandoned: boolean;
}

export const newLine = (client: number, isUnordered: boolean): Line => ({
  client,
  queue: new Deque(),
  sent: new Map(),
  counted: 0,
  reads: new UnansweredReads(),
  lane: undefined,
  returned: undefined,
  wave: undefined,
  writer: new GroupWriter(),
  isUnordered,
  isAdvancing: false,
  refusal: undefined,
  isAbandoned: false,
});

export const isIdle = ({ queue, sent, counted, wave }: Line): boolean =>
  counted === 0 && queue.length === 0 && sent.size === 0 && wave === undefined;

export function take(queue: Deque<Item>, count: number): readonly Item[] {
  const items: Item[] = [];
  for (let item; items.length < count && (item = queue.shift()) !== undefined;) items.push(item);
  return items;
}
