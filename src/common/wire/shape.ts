/**
 * Runtime validators ("shapes"), which check untrusted values field by field before they are given a static type.
 *
 * A shape takes any value, and returns the checked value or `REFUSED`. Shapes are combined into larger ones. Their
 * types follow from those of the values, so the compiler checks that a schema has the same fields as its type. Unknown
 * fields are dropped. An absent field may be undefined or, as in MessagePack, nil.
 */
export const REFUSED: unique symbol = Symbol('refused');

export type Shape<T> = (value: unknown) => T | typeof REFUSED;

export type Fields<T> = { readonly [Name in keyof T]-?: Shape<T[Name]> };

export const flag: Shape<boolean> = (value) => (typeof value === 'boolean' ? value : REFUSED);

export const integer =
  (min: number, max: number): Shape<number> =>
  (value) =>
    typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max ? value : REFUSED;

/** Any finite number, including fractions. */
export const number =
  (min: number, max: number): Shape<number> =>
  (value) =>
    typeof value === 'number' && value >= min && value <= max ? value : REFUSED;

export const text =
  (lengthMax: number): Shape<string> =>
  (value) =>
    typeof value === 'string' && value.length <= lengthMax ? value : REFUSED;

export const oneOf =
  <const Word extends string>(...words: readonly Word[]): Shape<Word> =>
  (value) =>
    words.find((word) => word === value) ?? REFUSED;

/** A value that the shape accepts and that also passes the test. */
export const such =
  <T>(shape: Shape<T>, test: (value: T) => boolean): Shape<T> =>
  (value) => {
    const taken = shape(value);
    return taken === REFUSED || test(taken) ? taken : REFUSED;
  };

/** A value that the shape accepts, converted by `make`. `make` must not throw for any such value. */
export const named =
  <T, Named>(shape: Shape<T>, make: (value: T) => Named): Shape<Named> =>
  (value) => {
    const taken = shape(value);
    return taken === REFUSED ? REFUSED : make(taken);
  };

export const optional =
  <T>(shape: Shape<T>): Shape<T | undefined> =>
  (value) =>
    value === undefined || value === null ? undefined : shape(value);

export const list =
  <T>(shape: Shape<T>, lengthMax: number): Shape<readonly T[]> =>
  (value) => {
    if (!Array.isArray(value) || value.length > lengthMax) return REFUSED;
    const taken: T[] = [];
    for (const each of value) {
      const item = shape(each);
      if (item === REFUSED) return REFUSED;
      taken.push(item);
    }
    return taken;
  };

export function record<T extends object>(fields: Fields<T>): Shape<T> {
  const shapes = Object.entries<Shape<unknown>>(fields);
  return (value) => {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return REFUSED;
    const taken: Record<string, unknown> = {};
    for (const [name, shape] of shapes) {
      const field = shape(ownField(value, name));
      if (field === REFUSED) return REFUSED;
      // A field that was left out stays left out.
      if (field !== undefined || Object.hasOwn(value, name)) taken[name] = field;
    }
    // `Fields<T>` has a shape for every field of T, and each of them has accepted its field.
    return taken as T;
  };
}

const ownField = (value: object, name: string): unknown =>
  Object.hasOwn(value, name) ? Reflect.get(value, name) : undefined;

interface Tagged {
  readonly kind: string;
}

type FieldsByKind<T extends Tagged> = {
  readonly [Kind in T['kind']]: Fields<Omit<Extract<T, { readonly kind: Kind }>, 'kind'>>;
};

/** Validates a union that is discriminated by `kind`. `kinds` lists each variant's fields, except `kind` itself. */
export function union<T extends Tagged>(kinds: FieldsByKind<T>): Shape<T> {
  const shapes = new Map<unknown, Shape<object>>();
  for (const [kind, fields] of Object.entries<Fields<object>>(kinds)) {
    const same: Shape<unknown> = (value) => (value === kind ? kind : REFUSED);
    shapes.set(kind, record<object>({ kind: same, ...fields }));
  }
  return (value) => {
    if (typeof value !== 'object' || value === null) return REFUSED;
    const taken = shapes.get(ownField(value, 'kind'))?.(value) ?? REFUSED;
    // `FieldsByKind<T>` has the fields of every kind of T, and those of this kind have been accepted.
    return taken as T | typeof REFUSED;
  };
}
