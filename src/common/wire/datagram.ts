/**
 * Heartbeats, which slaves send by UDP, and the answers of the coordination server.
 *
 *     heartbeat   u32 magic "PZZA" │ u8 version 3 │ u8 kind 1 │ u8 commit hung │ text cluster │ text slave │ 16 store
 *                 text boot nonce │ u48 sequence │ u48 loop counter │ u32 loop lag │ unheard: u8 count, then text each
 *                 only if either is not 0: u8 busy │ u32 suspect
 *     answer      u32 magic "PZZA" │ u8 version 3 │ u8 kind 2 │ u8 verdict │ text cluster │ u48 sequence
 *
 * A heartbeat always fits into a datagram that no network splits. The list of unheard peers is shortened if necessary;
 * there is room for 14 of the longest names, or some hundred short ones. When the coordination server has separated the
 * first pairs that do not hear each other, there is room for the next ones.
 *
 * The decoders accept any bytes, and return undefined if these are not valid. Datagrams come before anything could be
 * agreed on, so their version stays the same, and what later programs add at their end is ignored. They are signed when
 * they are sent (`io/signed-datagram.ts`). This file does not know which slaves are alive, or which cluster this is.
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
  /** How many turns the main loop has made. If it is idle, a timer counts. */
  readonly loopCounter: number;
  /** How late the main loop's timer was when it last ran, in whole milliseconds. */
  readonly loopLagMs: number;
  /** A commit to the store has been stuck for a whole window. */
  readonly commitHung: boolean;
  /** The peers that have given no lease for a whole window. The list may be incomplete. */
  readonly unheard: readonly SlaveId[];
  /** The main loop is late but at work, or a very large write is under way (B2). */
  readonly isBusy?: boolean;
  /** The fingerprint of the command that is to blame if the slave dies now (B4); 0: none. */
  readonly suspect?: number;
}

export interface HeartbeatAnswer {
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

export function encodeHeartbeatAnswer({ verdict, clusterId, sequence }: HeartbeatAnswer): Buffer {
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

export function decodeHeartbeatAnswer(bytes: Buffer): HeartbeatAnswer | undefined {
  const reader = opened(KIND.answer, bytes);
  const verdict = VERDICTS[reader.u8()];
  const answer = { clusterId: reader.word(), sequence: reader.u48() };
  return reader.isSound && verdict !== undefined ? { ...answer, verdict } : undefined;
}

function begun(kind: number, bytes: number): FieldWriter {
  const writer = new FieldWriter(bytes);
  writer.u32(MAGIC);
  writer.u8(VERSION);
  writer.u8(kind);
  return writer;
}

/** A reader positioned after the common fields. It is broken if this is not a datagram of this kind. */
function opened(kind: number, bytes: Buffer): FieldReader {
  const reader = new FieldReader(bytes);
  const isOurs = reader.u32() === MAGIC && reader.u8() === VERSION && reader.u8() === kind;
  if (!isOurs || bytes.length > DATAGRAM_BYTES_MAX) reader.refuse();
  return reader;
}

/** As many of the first slaves as fit into this many bytes, and the bytes that they need. */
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
