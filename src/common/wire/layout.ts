/**
 * Describes a binary layout once, for both writing and reading. Layouts are built from the fields of `fields.ts`, and
 * can carry any bytes.
 *
 *     bytes, latin1     u32 length │ bytes
 *     listOf            u32 count │ item …
 *     maybe             flag │ the value, if the flag is set
 *     struct            its fields, in the order of their description
 *     oneOf             u8 index of the kind, in the order of their description │ its fields
 */
import { ALL_DATABASES, databaseOf, type Key, keyIn, nameOf, type Partition } from '../ids.ts';
import { noteProgress } from '../progress.ts';
import { FieldReader, FieldWriter } from './fields.ts';

export interface Layout<T> {
  readonly sizeOf: (value: T) => number;
  readonly write: (writer: FieldWriter, value: T) => void;
  readonly read: (reader: FieldReader) => T;
}

export function encoded<T>(layout: Layout<T>, value: T): Buffer {
  const writer = new FieldWriter(layout.sizeOf(value));
  layout.write(writer, value);
  return writer.take();
}

/** Returns undefined if the bytes do not have the layout. Buffers in the result are slices of `buffer`. */
export function decoded<T>(layout: Layout<T>, buffer: Buffer): T | undefined {
  const reader = new FieldReader(buffer);
  const value = layout.read(reader);
  return reader.isDone() ? value : undefined;
}

export const flag: Layout<boolean> = {
  sizeOf: () => 1,
  write: (writer, value) => writer.flag(value),
  read: (reader) => reader.flag(),
};

export const f64: Layout<number> = {
  sizeOf: () => 8,
  write: (writer, value) => writer.f64(value),
  read: (reader) => reader.f64(),
};

export const partitionIndex: Layout<Partition> = {
  sizeOf: () => 2,
  write: (writer, value) => writer.u16(value),
  read: (reader) => reader.partition(),
};

export const bytes: Layout<Buffer> = {
  sizeOf: ({ length }) => 4 + length,
  write: (writer, value) => writer.bytes(value),
  read: (reader) => reader.bytes(),
};

export const latin1: Layout<string> = {
  sizeOf: ({ length }) => 4 + length,
  write: (writer, value) => writer.latin1(value),
  read: (reader) => reader.latin1(),
};

/** `u16 database │ latin1 name` */
export const qualifiedKey: Layout<Key> = {
  sizeOf: (key) => 2 + latin1.sizeOf(nameOf(key)),
  write(writer, key) {
    writer.u16(databaseOf(key));
    writer.latin1(nameOf(key));
  },
  read(reader) {
    const database = reader.u16();
    if (database >= ALL_DATABASES) reader.refuse();
    return keyIn(database, reader.latin1() as Key); // Any bytes can be a key.
  },
};

export const maybe = <T>(layout: Layout<T>): Layout<T | undefined> => ({
  sizeOf: (value) => 1 + (value === undefined ? 0 : layout.sizeOf(value)),
  write(writer, value) {
    writer.flag(value !== undefined);
    if (value !== undefined) layout.write(writer, value);
  },
  read: (reader) => (reader.flag() ? layout.read(reader) : undefined),
});

/** Each item must take at least one byte, so that a false count costs no memory. */
export const listOf = <T>(item: Layout<T>): Layout<readonly T[]> => ({
  sizeOf(values) {
    let size = 4;
    for (const value of values) {
      noteProgress();
      size += item.sizeOf(value);
    }
    return size;
  },
  write(writer, values) {
    writer.u32(values.length);
    for (const value of values) {
      noteProgress();
      item.write(writer, value);
    }
  },
  read(reader) {
    const values: T[] = [];
    for (let left = reader.u32(); left > 0 && reader.isSound; left -= 1) {
      noteProgress();
      values.push(item.read(reader));
    }
    return values;
  },
});

type Fields<T> = { readonly [Name in keyof Required<T>]: Layout<T[Name]> };

export function struct<T>(fields: Fields<T>): Layout<T> {
  const names = Object.keys(fields) as (keyof T)[]; // The keys of a literal.
  const all = names.map((name) => ({ name, layout: fields[name] }));
  return {
    sizeOf(value) {
      let size = 0;
      for (const { name, layout } of all) size += layout.sizeOf(value[name]);
      return size;
    },
    write(writer, value) {
      for (const { name, layout } of all) layout.write(writer, value[name]);
    },
    read(reader) {
      const value: Partial<T> = {};
      for (const { name, layout } of all) value[name] = layout.read(reader);
      return value as T; // Every field is set.
    },
  };
}

/** A value that takes no bytes. */
const constant = <T>(value: T): Layout<T> => ({ sizeOf: () => 0, write: () => undefined, read: () => value });

/** Each kind has its fields, or a layout of its own. */
type Kinds<T extends { readonly kind: string }> = {
  readonly [Kind in T['kind']]:
    | Fields<Omit<Extract<T, { readonly kind: Kind }>, 'kind'>>
    | Layout<Extract<T, { readonly kind: Kind }>>;
};

export function oneOf<T extends { readonly kind: string }>(described: Kinds<T>): Layout<T> {
  const kinds = Object.keys(described);
  const layouts = Object.values<object>(described).map((fields, index) => {
    if ('sizeOf' in fields) return fields;
    const kind = kinds[index];
    return Object.keys(fields).length === 0
      ? constant({ kind })
      : struct({ kind: constant(kind), ...fields });
  });
  const layoutAt = (index: number): Layout<T> => layouts[index % layouts.length] as Layout<T>; // In bounds.
  return {
    sizeOf: (value) => 1 + layoutAt(kinds.indexOf(value.kind)).sizeOf(value),
    write(writer, value) {
      const index = kinds.indexOf(value.kind);
      writer.u8(index);
      layoutAt(index).write(writer, value);
    },
    read(reader) {
      const index = reader.u8();
      if (index >= kinds.length) reader.refuse();
      return layoutAt(index).read(reader);
    },
  };
}
