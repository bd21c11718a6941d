/** Helpers with which commands open or create streams and consumers. */
import { key } from '../../../common/ids.ts';
import { argument, type Data } from '../../keyspace/data.ts';
import type { WriteSet } from '../../keyspace/write-set.ts';
import type { Time } from '../../keyspace/time.ts';
import type { Group } from './group.ts';
import { FIRST_HEAD, NEVER_ACTIVE } from './layout.ts';
import { FIRST_SETTINGS } from './producer-layout.ts';
import { Stream } from './stream.ts';

/** Opens the stream whose key is argument `index`. The stream need not exist. */
export const streamAt = (args: readonly Buffer[], data: Data, index = 1): Stream =>
  data.open(key(argument(args, index)), Stream);

/** Creates the stream unless it exists. */
export function create(stream: Stream): void {
  if (!stream.exists) stream.setHead(FIRST_HEAD);
}

/** Like `create`, for a stream that is no copy of another. As in Redis, it keeps the server's `stream-idmp-…` settings. */
export function createWithDefaults(stream: Stream, writeSet: WriteSet): void {
  if (stream.exists) return;
  create(stream);
  const { seconds, messagesMax } = writeSet.configured?.producers ?? FIRST_SETTINGS;
  const isPreset = seconds === FIRST_SETTINGS.seconds && messagesMax === FIRST_SETTINGS.messagesMax;
  if (!isPreset) stream.producers.setSettings({ ...FIRST_SETTINGS, seconds, messagesMax });
}

/**
 * The current time for computing idle times. It comes from the partition's own clock, which continues across a
 * failover. The new owner's wall clock might be ahead, and make all pending entries look idle at once.
 */
export const nowOf = ({ now }: Time): number => Math.floor(now);

/**
 * The minimum interval between updates of a consumer's `seenAt` while its reads return nothing. Otherwise each poll
 * would write to every replica's disk.
 */
const SEEN_MS = 1_000;

export interface Visit {
  readonly key: Buffer;
  readonly consumer: Buffer;
  /** Whether the consumer has received entries that are now pending for it. */
  readonly isActive: boolean;
}

const CREATED = ['xgroup-createconsumer'];

/** Records a consumer's request, and creates the consumer if it is new. */
export function noteVisit(group: Group, { key: name, consumer, isActive }: Visit, writeSet: WriteSet): void {
  const now = nowOf(writeSet);
  const before = group.activityOf(consumer);
  if (before === undefined) writeSet.tell(key(name), CREATED);
  else if (!isActive && now - before.seenAt < SEEN_MS) return;
  group.setActivity(consumer, { seenAt: now, activeAt: isActive ? now : (before?.activeAt ?? NEVER_ACTIVE) });
}
