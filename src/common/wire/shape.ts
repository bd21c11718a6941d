/**
 * Runtime validators ("shapes"), which check untrusted values field by field before they are given a static type.
 *
 * A shape takes any value, and returns the checked value or `REFUSED`. Shapes are combined into larger ones. Unknown
 * fields are dropped. An absent field may be undefined or, as in MessagePack, nil.
 *
 * A message is declared once, as a shape, and its type is `TypeOf<typeof shape>`. A type that is declared elsewhere is
 * passed in, as in `record<Status>({ … })`, and the compiler then checks that the shape has the same fields.
 */
export const REFUSED: unique symbol = Symbol('refused');

export type Shape<T> = (value: unknown) => T | typeof REFUSED;

/** The type of the values that a shape accepts. */
export type TypeOf<S> = S extends Shape<infer T> ? T : never;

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

type AnyFields = Readonly<Record<string, Shape<unknown>>>;

/** Merges an intersection, so that editors and declaration files show one plain object type. */
type Merged<T> = { [Name in keyof T]: T[Name] } & {};

/** The record with these fields. A field is optional if its shape accepts undefined. */
export type RecordOf<F> = Merged<
  { readonly [Name in keyof F as undefined extends TypeOf<F[Name]> ? never : Name]: TypeOf<F[Name]> } & {
    readonly [Name in keyof F as undefined extends TypeOf<F[Name]> ? Name : never]?: TypeOf<F[Name]>;
  }
>;

export function record<F extends AnyFields>(fields: F): Shape<RecordOf<F>>;
export function record<T extends object>(fields: Fields<T>): Shape<T>;
export function record(fields: AnyFields): Shape<object> {
  const shapes = Object.entries(fields);
  return (value) => {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return REFUSED;
    const taken: Record<string, unknown> = {};
    for (const [name, shape] of shapes) {
      const field = shape(ownField(value, name));
      if (field === REFUSED) return REFUSED;
      // A field that was left out stays left out.
      if (field !== undefined || Object.hasOwn(value, name)) taken[name] = field;
    }
    return taken;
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

type UnionOf<Kinds> = {
  [Kind in keyof Kinds]: Merged<{ readonly kind: Kind } & RecordOf<Kinds[Kind]>>;
}[keyof Kinds];

/** Validates a union that is discriminated by `kind`. `kinds` lists each variant's fields, except `kind` itself. */
export function union<Kinds extends Readonly<Record<string, AnyFields>>>(kinds: Kinds): Shape<UnionOf<Kinds>>;
export function union<T extends Tagged>(kinds: FieldsByKind<T>): Shape<T>;
export function union(kinds: Readonly<Record<string, AnyFields>>): Shape<object> {
  const shapes = new Map<unknown, Shape<object>>();
  for (const [kind, fields] of Object.entries(kinds))
    shapes.set(kind, record({ kind: oneOf(kind), ...fields }));
  return (value) => {
    if (typeof value !== 'object' || value === null) return REFUSED;
    return shapes.get(ownField(value, 'kind'))?.(value) ?? REFUSED;
  };
}
