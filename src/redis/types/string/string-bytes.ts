/** A string as the commands see it that read or change a part of it. */
import { EMPTY } from '../../../common/util/empty.ts';

export interface StringBytes {
  readonly length: number;
  /** The second offset is not included. Nothing behind the end is returned. */
  slice(from: number, to: number): Buffer;
  /** Shows the stored pieces around these offsets in their order, until `goesOn` returns false. Between them are zeros. */
  visit(from: number, to: number, goesOn: (piece: Buffer, offset: number) => boolean): void;
}

export interface WritableString extends StringBytes {
  /** Whether it was written to, or has grown. */
  readonly isChanged: boolean;
  /** The bytes must end within its length. */
  write(offset: number, bytes: Buffer): void;
}

/** A string in one record. */
export class PlainString implements WritableString {
  value: Buffer;
  isChanged = false;

  /** It is filled with zeros up to `lengthMin`. The first change makes a copy. */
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

/** What an absent key reads as. */
export const NO_BYTES: StringBytes = new PlainString(EMPTY);
