/**
 * Hash templates. Redis 8.10 can store a list of field names once, and share it among many hashes. In a dump, the
 * templates precede the keys.
 */
import type { DumpInput, Reading } from './dump-input.ts';
import { damaged } from './dump-error.ts';
import { readLength, readString } from './strings.ts';

/** The memory limit for all field names together, including the overhead of each buffer. */
export const NAMES_BYTES_MAX = 256 << 20;
const BYTES_PER_NAME = 100;

/**
 * The maximum number of fields in a template. Each name needs a Buffer object, and a short compressed payload could
 * contain millions of names.
 */
const FIELDS_MAX = 65_536;

/** @throws DumpError if `count` exceeds the limit for a template's fields. */
export function checkFields(count: number): void {
  if (count > FIELDS_MAX) throw damaged(`is damaged, or has a hash template of over ${FIELDS_MAX} fields`);
}

export class Templates {
  readonly #byId = new Map<number, readonly Buffer[]>();
  #bytes = 0;

  /** `id │ count │ name …` */
  *read(bytes: DumpInput): Reading<void> {
    this.#byId.set(yield* readLength(bytes), yield* this.names(bytes));
  }

  /** `count │ name …` */
  *names(bytes: DumpInput): Reading<readonly Buffer[]> {
    const names: Buffer[] = [];
    const count = yield* readLength(bytes);
    checkFields(count);
    this.#bytes += BYTES_PER_NAME;
    while (names.length < count) {
      const name = yield* readString(bytes, NAMES_BYTES_MAX - this.#bytes);
      if (typeof name === 'number' || this.#bytes > NAMES_BYTES_MAX)
        throw damaged('is damaged, or has hash templates of over 256 MiB');
      // Copy the name, because the input chunk may be overwritten.
      names.push(Buffer.from(name));
      this.#bytes += name.length + BYTES_PER_NAME;
    }
    return names;
  }

  namesOf(id: number): readonly Buffer[] {
    const names = this.#byId.get(id);
    if (names === undefined) throw damaged(`is damaged: a hash has the unknown template ${id}`);
    return names;
  }
}
