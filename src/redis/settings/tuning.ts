/** The Redis settings that take effect on every kind of server, and their parsed form, `Tuning`. */
import { INTEGER_MAX } from '../resp/parse/integer.ts';
import { isKeyword } from '../resp/parse/keyword.ts';
import type { Configured } from '../keyspace/configured.ts';
import { events, INT_MAX, integer, oneOf, type Reader, size, yesOrNo } from './setting-values.ts';
import { bytesOrPercent, outputLimits, outputLimitsIn, percentiles } from './tuning-values.ts';
import { BUSY_THRESHOLD_MS } from '../../common/busy.ts';
import { type Lfu, LFU_PRESET } from '../../common/maxmemory.ts';
import {
  ENCODING_LIMITS_PRESET,
  type EncodingLimits,
  type ListpackLimits,
} from '../keyspace/encoding-limits.ts';
import { FIRST_SETTINGS, MESSAGES_MAX, SECONDS_MAX } from '../datatypes/stream/producer-layout.ts';
import { searchRows, searchSettingsOf } from './search-settings.ts';
import type { ClientLimits, SizeLog } from '../resp/client-limits.ts';

/** The default of `tracking-table-max-keys`. */
export const TRACKED_MAX = 1_000_000;

/** The setting that selects which keyspace notifications are sent. */
export const EVENTS = 'notify-keyspace-events';

export const OUTPUT_LIMITS = 'client-output-buffer-limit';

export const REPLICAS_TO_WRITE = 'min-replicas-to-write';

export const MAX_LAG = 'min-replicas-max-lag';

const int = integer(0, INT_MAX);

const bytesOrOff: Reader = (bytes) => (isKeyword(bytes, '-1') ? { value: '-1' } : size()(bytes));

export const tuned: readonly (readonly [name: string, preset: string, read: Reader])[] = [
  [EVENTS, '', events],
  ['busy-reply-threshold', `${BUSY_THRESHOLD_MS}`, integer()],
  ['lfu-decay-time', `${LFU_PRESET.decayMinutes}`, int],
  ['lfu-log-factor', `${LFU_PRESET.logFactor}`, int],
  // The default, 100 ms, is far longer than a write normally waits for the disks of its replicas, and shorter than a
  // failover.
  ['slowlog-log-slower-than', '100000', integer(-1, INTEGER_MAX)],
  ['slowlog-max-len', '128', integer()],
  ['commandlog-request-larger-than', '1048576', bytesOrOff],
  ['commandlog-large-request-max-len', '128', integer()],
  ['commandlog-reply-larger-than', '1048576', bytesOrOff],
  ['commandlog-large-reply-max-len', '128', integer()],
  ['acllog-max-len', '128', integer()],
  ['latency-monitor-threshold', '0', integer()],
  ['latency-tracking', 'yes', yesOrNo],
  ['latency-tracking-info-percentiles', '50 99 99.9', percentiles],
  [OUTPUT_LIMITS, 'normal 0 0 0 slave 268435456 67108864 60 pubsub 67108864 0 0', outputLimits],
  ['client-query-buffer-limit', '1073741824', size(1 << 20)],
  ['maxmemory-clients', '0', bytesOrPercent],
  ...(['hash', 'set', 'zset'] as const).flatMap((type) => [
    [`${type}-max-listpack-entries`, `${ENCODING_LIMITS_PRESET[type].entries}`, integer()] as const,
    [`${type}-max-listpack-value`, `${ENCODING_LIMITS_PRESET[type].valueBytes}`, size()] as const,
  ]),
  ['set-max-intset-entries', `${ENCODING_LIMITS_PRESET.intsetEntries}`, integer()],
  ['list-max-listpack-size', `${ENCODING_LIMITS_PRESET.listSize}`, integer(-INT_MAX - 1, INT_MAX)],
  ['stream-node-max-bytes', `${ENCODING_LIMITS_PRESET.streamNode.bytes}`, size()],
  ['stream-node-max-entries', `${ENCODING_LIMITS_PRESET.streamNode.entries}`, integer()],
  ['stream-idmp-duration', `${FIRST_SETTINGS.seconds}`, integer(1, SECONDS_MAX)],
  ['stream-idmp-maxsize', `${FIRST_SETTINGS.messagesMax}`, integer(1, MESSAGES_MAX)],
  ...searchRows,
  ['hll-sparse-max-bytes', `${ENCODING_LIMITS_PRESET.sparseBytes}`, size()],
  ['tracking-table-max-keys', `${TRACKED_MAX}`, integer()],
  // Valkey defaults to `strict`. We do not, because nearly every Redis release raises the RDB version without changing
  // existing types.
  ['rdb-version-check', 'relaxed', oneOf('strict', 'relaxed')],
];

/** The parsed settings. A time threshold of Infinity disables its feature. */
export interface Tuning {
  readonly lfu: Lfu;
  readonly slowLog: { readonly slowMs: number; readonly entriesMax: number };
  readonly aclLogEntriesMax: number;
  readonly spikeMs: number;
  /** 0 means that scripts are never interrupted. */
  readonly busyThresholdMs: number;
  /** The latency percentiles that INFO shows; undefined if latencies are not tracked. */
  readonly percentiles: readonly number[] | undefined;
  readonly clients: ClientLimits;
  readonly encodingLimits: EncodingLimits;
  readonly configured: Configured;
  /** How many keys are tracked for client-side caches. */
  readonly trackedMax: number;
  /**
   * How many replicas a write needs besides the owner. Undefined if no client has set it; then the cluster's
   * `minCopies` applies.
   */
  readonly replicasToWrite: number | undefined;
}

/** The lowest effective `maxmemory-clients`, as in Redis. */
const CLIENTS_BYTES_MIN = 128 * 1_024;

type IsSet = (name: string) => boolean;

/**
 * The effective `min-replicas-to-write`, or undefined if the cluster's `minCopies` applies.
 *
 * A `min-replicas-max-lag` of 0 disables the replica check if a client set it; if it comes from a config file,
 * `minCopies` applies. Setting a non-zero lag never disables the check, even on a server whose config file requires no
 * replicas.
 */
function replicasToWriteOf(numberOf: (name: string) => number, isSet: IsSet): number | undefined {
  if (!isSet(REPLICAS_TO_WRITE) && !isSet(MAX_LAG)) return undefined;
  const count = numberOf(REPLICAS_TO_WRITE);
  if (numberOf(MAX_LAG) === 0) return isSet(MAX_LAG) || count === 0 ? 0 : undefined;
  return isSet(REPLICAS_TO_WRITE) || count > 0 ? count : undefined;
}

/** Builds the tuning. `valueOf` returns a setting's normalised value; `isSet` says whether a client set it. */
export function tuningOf(valueOf: (name: string) => string, isSet: IsSet): Tuning {
  const numberOf = (name: string): number => parseFloat(valueOf(name));
  const slowMicros = numberOf('slowlog-log-slower-than');
  const slowMs = slowMicros < 0 ? Infinity : slowMicros / 1_000;
  const spikeMs = numberOf('latency-monitor-threshold') || Infinity;
  const unit = valueOf('maxmemory-clients').endsWith('%') ? numberOf('maxmemory') / 100 : 1;
  const shown = valueOf('latency-tracking-info-percentiles').split(' ').filter(Boolean).map(Number);
  const listpackOf = (type: string): ListpackLimits => ({
    entries: numberOf(`${type}-max-listpack-entries`),
    valueBytes: numberOf(`${type}-max-listpack-value`),
  });
  const sizeLogOf = (kind: string): SizeLog => {
    const bytes = numberOf(`commandlog-${kind}-larger-than`);
    return { bytes: bytes < 0 ? Infinity : bytes, entriesMax: numberOf(`commandlog-large-${kind}-max-len`) };
  };
  return {
    lfu: { logFactor: numberOf('lfu-log-factor'), decayMinutes: numberOf('lfu-decay-time') },
    slowLog: { slowMs, entriesMax: numberOf('slowlog-max-len') },
    aclLogEntriesMax: numberOf('acllog-max-len'),
    spikeMs,
    busyThresholdMs: numberOf('busy-reply-threshold'),
    trackedMax: numberOf('tracking-table-max-keys') || Infinity,
    replicasToWrite: replicasToWriteOf(numberOf, isSet),
    percentiles: valueOf('latency-tracking') === 'yes' ? shown : undefined,
    clients: {
      slowMs: Math.min(slowMs, spikeMs),
      largeRequests: sizeLogOf('request'),
      largeReplies: sizeLogOf('reply'),
      inputBytesMax: numberOf('client-query-buffer-limit'),
      bytesMax: Math.max(CLIENTS_BYTES_MIN, numberOf('maxmemory-clients') * unit || Infinity),
      ...outputLimitsIn(valueOf(OUTPUT_LIMITS)),
    },
    configured: {
      isRdbVersionStrict: valueOf('rdb-version-check') === 'strict',
      producers: { seconds: numberOf('stream-idmp-duration'), messagesMax: numberOf('stream-idmp-maxsize') },
      search: searchSettingsOf(valueOf),
    },
    encodingLimits: {
      hash: listpackOf('hash'),
      set: listpackOf('set'),
      zset: listpackOf('zset'),
      intsetEntries: numberOf('set-max-intset-entries'),
      listSize: numberOf('list-max-listpack-size'),
      streamNode: { entries: numberOf('stream-node-max-entries'), bytes: numberOf('stream-node-max-bytes') },
      sparseBytes: numberOf('hll-sparse-max-bytes'),
    },
  };
}
