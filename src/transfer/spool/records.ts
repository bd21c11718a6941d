/**
 * The JSON state files of a live migration from Redis (a "move"), kept in its working directory (the spool). There is
 * one file for the move, and one per source server. They contain no password.
 */
import { type Address, PORT_MAX } from '../../common/address.ts';
import { type Key, key } from '../../common/ids.ts';
import {
  flag,
  integer,
  list,
  oneOf,
  optional,
  record,
  REFUSED,
  type Shape,
  such,
  text,
} from '../../common/wire/shape.ts';
import type { ResumePoint } from '../apply/positions.ts';

export const FORMAT = 'piazza spool 2';

/**
 * The previous spool format. A move that was started in this format keeps the old behavior when resumed: it sends each
 * collection of up to 16 MiB to the target in one command, instead of splitting it.
 */
export const FIRST_FORMAT = 'piazza spool 1';

export type SpoolFormat = typeof FORMAT | typeof FIRST_FORMAT;

/** All that is needed to reach a server again, except a password that was in its URL. The files have absolute paths. */
export interface Access {
  readonly url: string;
  readonly hasPassword: boolean;
  readonly 'password-file'?: string;
  readonly 'tls-ca'?: string;
  readonly 'tls-cert'?: string;
  readonly 'tls-key'?: string;
}

/** A source server's original `min-replicas` settings, before the cut-over changed them to block writes (the fence). */
export interface FenceRecord extends Address {
  readonly minReplicas: number;
  readonly maxLag: number;
  readonly isReplica?: boolean | undefined;
}

export interface MoveRecord {
  readonly format: SpoolFormat;
  readonly id: string;
  /**
   * Set while a move is being restarted from scratch under a new `id`: the id of the abandoned attempt. Kept until the
   * target cluster has switched to the new id.
   */
  readonly previousId?: string | undefined;
  /**
   * `beginning` is saved before the move is begun at the cluster; the other stages after the cluster has confirmed
   * them.
   */
  readonly stage: 'beginning' | 'moving' | 'done';
  readonly from: Access;
  /** If undefined, the move uses PSYNC unless the source refuses it. */
  readonly by?: 'psync' | 'scan' | undefined;
  readonly skip: readonly string[];
  /** The slots of each master, as in `CLUSTER NODES`. `['']` for a server that is not in a Redis Cluster. */
  readonly slots: readonly string[];
  /**
   * Whether the cluster had function libraries before the move. If not, restarting or abandoning the move deletes all
   * libraries along with the keys.
   */
  readonly hadFunctions: boolean;
  /**
   * The settings to restore. Each entry is saved before its server is changed, and removed once the server is restored.
   */
  readonly fences: readonly FenceRecord[];
  /** The servers at which the last cut-over could not confirm the fence. */
  readonly unfenced?: readonly string[] | undefined;
}

/** The state of one source. First written when its dump is complete. */
export interface SourceRecord {
  readonly replicationId: string;
  readonly dumpOffset: number;
  readonly dumpBytes: number;
  readonly resumePoint?: ResumePoint | undefined;
}

const MASTERS_MAX = 16_384;
const TEXT_MAX = 1024 * 1024;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const anyText = text(TEXT_MAX);
/** Only hex digits, since an id becomes part of folder names. */
const id = such(anyText, (value) => /^[0-9a-f]+$/.test(value));

export const accessShape = record<Access>({
  url: anyText,
  hasPassword: flag,
  'password-file': optional(anyText),
  'tls-ca': optional(anyText),
  'tls-cert': optional(anyText),
  'tls-key': optional(anyText),
});

const moveShape = record<MoveRecord>({
  format: oneOf(FORMAT, FIRST_FORMAT),
  id,
  previousId: optional(id),
  stage: oneOf('beginning', 'moving', 'done'),
  from: accessShape,
  by: optional(oneOf('psync', 'scan')),
  skip: list(anyText, TEXT_MAX),
  slots: list(anyText, MASTERS_MAX),
  hadFunctions: flag,
  fences: list(
    record<FenceRecord>({
      host: anyText,
      port: integer(1, PORT_MAX),
      minReplicas: count,
      maxLag: count,
      isReplica: optional(flag),
    }),
    MASTERS_MAX,
  ),
  unfenced: optional(list(anyText, MASTERS_MAX)),
});

const sourceShape = record<SourceRecord>({
  replicationId: id,
  dumpOffset: count,
  dumpBytes: count,
  resumePoint: optional(record<ResumePoint>({ offset: count, database: count })),
});

export const moveRecordIn = (json: string): MoveRecord | undefined => parsed(json, moveShape);
export const sourceRecordIn = (json: string): SourceRecord | undefined => parsed(json, sourceShape);

/** Key names are stored with one character per byte. */
export const staleKeysIn = (json: string): readonly Key[] | undefined =>
  parsed(json, list(anyText, TEXT_MAX))?.map((name) => key(Buffer.from(name, 'latin1')));

/** Returns undefined if the text is not JSON, or does not match the shape. */
export function parsed<Value>(json: string, shape: Shape<Value>): Value | undefined {
  try {
    const value = shape(JSON.parse(json));
    return value === REFUSED ? undefined : value;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}
