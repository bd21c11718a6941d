/** The view of a string for commands that read or change a part of it. */
import { EMPTY } from '../../../common/util/empty.ts';

export interface StringBytes {
  readonly length: number;
  /** The bytes from `from` up to `to` (exclusive), cut off at the end of the string. */
  slice(from: number, to: number): Buffer;
  /**
   * Passes the stored pieces that overlap this range to `goesOn`, in order, until it returns false. Gaps between pieces
   * are zeros.
   */
  visit(from: number, to: number, goesOn: (piece: Buffer, offset: number) => boolean): void;
}

export interface WritableString extends StringBytes {
  /** Whether the string was written to, or has grown. */
  readonly isChanged: boolean;
  /** The write must not go past the end of the string. */
  write(offset: number, bytes: Buffer): void;
}

/** A string in one record. */
export class PlainString implements WritableString {
  value: Buffer;
  isChanged = false;

  /** Pads the string with zeros up to `lengthMin`. `value` is copied before the first change. */
  constructor(value: Buffer, lengthMin = 0) {
    this.value = value;
    if (lengthMin > value.length) this.#copy(lengthMin);
  }

  get length(): number {
    return this.value.length;
  }

  slice(from: number, to: number): Buffer {
    return this.value.subarray(from, to);
  }

  visit(_from: number, _to: number, goesOn: (piece: Buffer, offset: number) => boolean): void {
    goesOn(this.value, 0);
  }

  write(offset: number, bytes: Buffer): void {
    if (!this.isChanged) this.#copy(this.length);
    bytes.copy(this.value, offset);
  }

  #copy(length: number): void {
    this.value = Buffer.concat([this.value], length);
    this.isChanged = true;
  }
}

/** The empty string, which stands for a missing key. */
export const NO_BYTES: StringBytes = new PlainString(EMPTY);
