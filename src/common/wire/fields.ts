/**
 * Reads and writes the fields of frames between slaves. Numbers are big-endian and have a fixed width.
 *
 *     u8 u16 u32 u48 f64      numbers; a double is always finite
 *     text                    u8 length (0 to 64) │ that many printable ASCII characters, no blanks
 *     bytes, latin1           u32 length │ any bytes
 *     store                   16 bytes
 *     proof                   96 bytes: see `io/store-key.ts`
 *
 * The reader accepts any bytes. Once a field is missing or wrong, the reader is broken: it has nothing left, and
 * returns harmless values. So callers can check it once, at the end, and loops over the remaining bytes end. This file
 * does not know what the fields mean.
 */
import {
  type Epoch,
  isName,
  type Partition,
  SLOTS,
  type SlaveId,
  slaveId,
  type StoreId,
  storeId,
} from '../ids.ts';
import { invariant } from '../invariant.ts';
import { putBytes, putText, roomFor } from '../util/short-copy.ts';
import type { Stamp } from '../time.ts';

/** The largest number of six bytes. Epochs and sequence numbers are limited to this. */
export const U48_MAX = 2 ** 48 - 1;

export const STORE_BYTES = 16;
export const PROOF_BYTES = 96;

const U32_SPAN = 2 ** 32;
const TEXT = /^[\x21-\x7e]{0,64}$/;
/** The names that a broken reader returns. */
const NOBODY = slaveId('0');
const NO_STORE = storeId('0'.repeat(2 * STORE_BYTES));

/** Whether this fits into a text field. An empty text does. */
export const isText = (text: string): boolean => TEXT.test(text);

export const textBytes = (text: string): number => 1 + text.length;

/** Writes into a buffer whose size is known in advance. */
export class FieldWriter {
  readonly #buffer: Buffer;
  #at = 0;

  constructor(bytes: number) {
    this.#buffer = roomFor(bytes);
  }

  /** Returns the buffer, which must be full. */
  take(): Buffer {
    invariant(this.#at === this.#buffer.length, 'the fields fill the room that was counted for them');
    return this.#buffer;
  }

  u8(value: number): void {
    this.#at = this.#buffer.writeUInt8(value, this.#at);
  }

  u16(value: number): void {
    this.#at = this.#buffer.writeUInt16BE(value, this.#at);
  }

  u32(value: number): void {
    this.#at = this.#buffer.writeUInt32BE(value, this.#at);
  }

  u48(value: number): void {
    // Two writes are faster than Buffer's own method for six bytes, which writes each byte separately.
    this.#buffer.writeUInt16BE(Math.floor(value / U32_SPAN), this.#at);
    this.#at = this.#buffer.writeUInt32BE(value % U32_SPAN, this.#at + 2);
  }

  f64(value: number): void {
    this.#at = this.#buffer.writeDoubleBE(value, this.#at);
  }

  flag(value: boolean): void {
    this.u8(value ? 1 : 0);
  }

  text(text: string): void {
    invariant(isText(text), 'a text in a frame has up to 64 printable characters');
    this.u8(text.length);
    this.#at += this.#buffer.write(text, this.#at, 'latin1');
  }

  bytes(bytes: Buffer): void {
    this.u32(bytes.length);
    this.#at = putBytes(this.#buffer, this.#at, bytes);
  }

  latin1(text: string): void {
    this.u32(text.length);
    this.#at = putText(this.#buffer, this.#at, text);
  }

  store(store: StoreId): void {
    this.#at += this.#buffer.write(store, this.#at, STORE_BYTES, 'hex');
  }

  proof(proof: Buffer): void {
    this.#at += proof.copy(this.#buffer, this.#at, 0, PROOF_BYTES);
  }
}

export class FieldReader {
  readonly #buffer: Buffer;
  #at: number;
  #isBroken = false;

  constructor(buffer: Buffer, at = 0) {
    this.#buffer = buffer;
    this.#at = at;
  }

  /** The number of bytes that have not been read; 0 once the reader is broken. */
  get left(): number {
    return this.#buffer.length - this.#at;
  }

  /** Whether all fields read so far were valid. Unread bytes may remain, such as fields of later versions. */
  get isSound(): boolean {
    return !this.#isBroken;
  }

  /** Whether all fields were valid and nothing is left over. */
  isDone(): boolean {
    return this.isSound && this.left === 0;
  }

  refuse(): void {
    this.#isBroken = true;
    this.#at = this.#buffer.length;
  }

  u8(): number {
    return this.#has(1) ? this.#buffer.readUInt8(this.#at++) : 0;
  }

  u16(): number {
    if (!this.#has(2)) return 0;
    this.#at += 2;
    return this.#buffer.readUInt16BE(this.#at - 2);
  }

  u32(): number {
    if (!this.#has(4)) return 0;
    this.#at += 4;
    return this.#buffer.readUInt32BE(this.#at - 4);
  }

  u48(): number {
    if (!this.#has(6)) return 0;
    this.#at += 6;
    return this.#buffer.readUInt16BE(this.#at - 6) * U32_SPAN + this.#buffer.readUInt32BE(this.#at - 4);
  }

  f64(): number {
    const value = this.anyF64();
    if (Number.isFinite(value)) return value;
    this.refuse();
    return 0;
  }

  /** Also reads NaN and the infinities. */
  anyF64(): number {
    if (!this.#has(8)) return 0;
    this.#at += 8;
    return this.#buffer.readDoubleBE(this.#at - 8);
  }

  flag(): boolean {
    const value = this.u8();
    if (value > 1) this.refuse();
    return value === 1;
  }

  text(): string {
    const length = this.u8();
    if (!this.#has(length)) return '';
    this.#at += length;
    const text = this.#buffer.toString('latin1', this.#at - length, this.#at);
    if (isText(text)) return text;
    this.refuse();
    return '';
  }

  /** A text that must not be empty. */
  word(): string {
    const text = this.text();
    if (text === '') this.refuse();
    return text;
  }

  /** Returns a slice of the buffer, not a copy. */
  bytes(): Buffer {
    return this.#buffer.subarray(this.#skip(this.u32()), this.#at);
  }

  latin1(): string {
    return this.#buffer.toString('latin1', this.#skip(this.u32()), this.#at);
  }

  /** Passes over bytes, and returns where they begin. */
  #skip(length: number): number {
    if (!this.#has(length)) return this.#at;
    this.#at += length;
    return this.#at - length;
  }

  partition(): Partition {
    const index = this.u16();
    if (index >= SLOTS) this.refuse();
    // A cast is cheaper than the constructor in `ids.ts`, which prepares an error message on every call.
    return (index < SLOTS ? index : 0) as Partition;
  }

  epoch(): Epoch {
    // Every number of six bytes is a valid epoch. The constructor is not called, for the same reason as in `partition`.
    return this.u48() as Epoch;
  }

  stamp(): Stamp {
    return this.f64() as Stamp;
  }

  slave(): SlaveId {
    const text = this.text();
    if (isName(text)) return slaveId(text);
    this.refuse();
    return NOBODY;
  }

  store(): StoreId {
    if (!this.#has(STORE_BYTES)) return NO_STORE;
    this.#at += STORE_BYTES;
    // 16 bytes in hex are a valid store id.
    return this.#buffer.toString('hex', this.#at - STORE_BYTES, this.#at) as StoreId;
  }

  proof(): Buffer {
    if (!this.#has(PROOF_BYTES)) return Buffer.alloc(PROOF_BYTES);
    this.#at += PROOF_BYTES;
    return this.#buffer.subarray(this.#at - PROOF_BYTES, this.#at);
  }

  #has(bytes: number): boolean {
    if (this.left >= bytes) return true;
    this.refuse();
    return false;
  }
}
