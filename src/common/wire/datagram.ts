/**
 * Heartbeats, which slaves send by UDP, and the replies of the coordination server.
 *
 *     heartbeat   u32 magic "PZZA" │ u8 version 3 │ u8 kind 1 │ u8 commit hung │ text cluster │ text slave │ 16 store
 *                 text boot nonce │ u48 sequence │ u48 loop counter │ u32 loop lag │ unheard: u8 count, then text each
 *                 only if either is not 0: u8 busy │ u32 suspect
 *     answer      u32 magic "PZZA" │ u8 version 3 │ u8 kind 2 │ u8 verdict │ text cluster │ u48 sequence
 *
 * A heartbeat is always small enough to avoid IP fragmentation. If necessary, the list of unreachable ("unheard") peers
 * is truncated; it has room for 14 names of the maximum length, or over a hundred short ones. Once the coordination
 * server has dealt with the listed peers, later heartbeats have room for the rest.
 *
 * The decoders accept any bytes, and return undefined for invalid input. Datagrams have no version negotiation, so
 * their version byte never changes, and fields that later releases append are ignored. Datagrams are signed when they
 * are sent (`io/signed-datagram.ts`). Checking the cluster id and judging liveness are left to the caller.
 */
import type { SlaveId, StoreId } from '../ids.ts';
import { FieldReader, FieldWriter, isText, STORE_BYTES, textBytes } from './fields.ts';

export interface Heartbeat {
  readonly clusterId: string;
  readonly slave: SlaveId;
  readonly store: StoreId;
  readonly bootNonce: string;
  /** Counts the datagrams since this start of the slave, from 1. */
  readonly sequence: number;
  /** A count of the main thread's event-loop turns. A timer keeps it advancing while the slave is idle. */
  readonly loopCounter: number;
  /** How late the main loop's timer was when it last ran, in whole milliseconds. */
  readonly loopLagMs: number;
  /** A commit to the store has been stuck for a whole failure timeout. */
  readonly commitHung: boolean;
  /** The peers that have not renewed this slave's lease for a whole failure timeout. The list may be truncated. */
  readonly unheard: readonly SlaveId[];
  /** The event loop is blocked but making progress, or a very large write is under way (B2). */
  readonly isBusy?: boolean;
  /** The fingerprint of the running command, which is suspected as the cause if the slave dies now (B4); 0 if none. */
  readonly suspect?: number;
}

export interface HeartbeatReply {
  readonly clusterId: string;
  /** The sequence number of the heartbeat that is answered. */
  readonly sequence: number;
  readonly verdict: 'heard' | 'register-afresh';
}

/**
 * The coordination server answers only every nth heartbeat, which is enough for a slave to notice that it is cut off.
 * It always answers the heartbeats of slaves that must register again.
 */
export const ANSWERED_ONE_IN = 2;

/** Small enough that no IP network splits the datagram, its signature included. */
export const DATAGRAM_BYTES_MAX = 1_200;

const MAGIC = 0x505a5a41;
const VERSION = 3;
const KIND = { heartbeat: 1, answer: 2 } as const;
const VERDICTS = ['heard', 'register-afresh'] as const;
const LEAD_BYTES = 4 + 1 + 1;
const UNHEARD_MAX = 255;
const LAG_MAX = 0xffff_ffff;

/**
 * Whether this text can be a cluster id or a boot nonce in a datagram: 1 to 64 printable ASCII characters without
 * blanks.
 */
export const isDatagramText = (text: string): boolean => text !== '' && isText(text);

export function encodeHeartbeat(beat: Heartbeat): Buffer {
  const { clusterId, slave, store, bootNonce, isBusy = false, suspect = 0 } = beat;
  const isLate = isBusy || suspect > 0;
  const names = textBytes(clusterId) + textBytes(slave) + textBytes(bootNonce);
  const room =
    DATAGRAM_BYTES_MAX - (LEAD_BYTES + 1 + names + STORE_BYTES + 6 + 6 + 4 + 1 + (isLate ? 1 + 4 : 0));
  const { unheard, bytes } = fitting(beat.unheard, room);
  const writer = begun(KIND.heartbeat, DATAGRAM_BYTES_MAX - room + bytes);
  writer.flag(beat.commitHung);
  writer.text(clusterId);
  writer.text(slave);
  writer.store(store);
  writer.text(bootNonce);
  writer.u48(beat.sequence);
  writer.u48(beat.loopCounter);
  // A u32 of milliseconds holds at most seven weeks.
  writer.u32(Math.min(LAG_MAX, Math.max(0, Math.round(beat.loopLagMs))));
  writer.u8(unheard.length);
  for (const peer of unheard) writer.text(peer);
  if (isLate) {
    writer.flag(isBusy);
    writer.u32(suspect);
  }
  return writer.take();
}

export function encodeHeartbeatReply({ verdict, clusterId, sequence }: HeartbeatReply): Buffer {
  const writer = begun(KIND.answer, LEAD_BYTES + 1 + textBytes(clusterId) + 6);
  writer.u8(VERDICTS.indexOf(verdict));
  writer.text(clusterId);
  writer.u48(sequence);
  return writer.take();
}

export function decodeHeartbeat(bytes: Buffer): Heartbeat | undefined {
  const reader = opened(KIND.heartbeat, bytes);
  const beat = {
    commitHung: reader.flag(),
    clusterId: reader.word(),
    slave: reader.slave(),
    store: reader.store(),
    bootNonce: reader.word(),
    sequence: reader.u48(),
    loopCounter: reader.u48(),
    loopLagMs: reader.u32(),
    unheard: Array.from({ length: reader.u8() }, () => reader.slave()),
    ...(reader.left >= 1 + 4 && { isBusy: reader.u8() === 1, suspect: reader.u32() }),
  };
  return reader.isSound ? beat : undefined;
}

export function decodeHeartbeatReply(bytes: Buffer): HeartbeatReply | undefined {
  const reader = opened(KIND.answer, bytes);
  const verdict = VERDICTS[reader.u8()];
  const reply = { clusterId: reader.word(), sequence: reader.u48() };
  return reader.isSound && verdict !== undefined ? { ...reply, verdict } : undefined;
}

function begun(kind: number, bytes: number): FieldWriter {
  const writer = new FieldWriter(bytes);
  writer.u32(MAGIC);
  writer.u8(VERSION);
  writer.u8(kind);
  return writer;
}

/** A reader positioned after the common header. It is in its failed state if this is not a datagram of this kind. */
function opened(kind: number, bytes: Buffer): FieldReader {
  const reader = new FieldReader(bytes);
  const isOurs = reader.u32() === MAGIC && reader.u8() === VERSION && reader.u8() === kind;
  if (!isOurs || bytes.length > DATAGRAM_BYTES_MAX) reader.refuse();
  return reader;
}

/** The longest prefix of `slaves` that fits into `room` bytes, and its encoded size. */
function fitting(slaves: readonly SlaveId[], room: number): { unheard: readonly SlaveId[]; bytes: number } {
  const unheard: SlaveId[] = [];
  let bytes = 0;
  for (const slave of slaves.slice(0, UNHEARD_MAX)) {
    if (bytes + textBytes(slave) > room) break;
    unheard.push(slave);
    bytes += textBytes(slave);
  }
  return { unheard, bytes };
}
