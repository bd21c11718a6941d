import { expect } from 'chai';
import fc from 'fast-check';

import { ALL_DATABASES, key, type Key, keyIn, partition, type Partition } from '../../../src/common/ids.ts';
import {
  bytes,
  decoded,
  encoded,
  f64,
  flag,
  latin1,
  listOf,
  maybe,
  oneOf,
  partitionIndex,
  qualifiedKey,
  struct,
} from '../../../src/common/wire/layout.ts';

interface Row {
  readonly key: Key;
  readonly value: Buffer | undefined;
}

type Sample =
  | { readonly kind: 'bare' }
  | { readonly kind: 'flat'; readonly isSet: boolean; readonly time: number; readonly text: string }
  | { readonly kind: 'nested'; readonly partition: Partition; readonly rows: readonly Row[] };

const SAMPLE = oneOf<Sample>({
  bare: {},
  flat: { isSet: flag, time: f64, text: latin1 },
  nested: {
    partition: partitionIndex,
    rows: listOf(struct<Row>({ key: qualifiedKey, value: maybe(bytes) })),
  },
});

const buffers = fc.uint8Array().map((array) => Buffer.from(array));
const keys = fc
  .tuple(fc.nat(ALL_DATABASES - 1), buffers)
  .map(([database, name]) => keyIn(database, key(name)));
const samples: fc.Arbitrary<Sample> = fc.oneof(
  fc.constant({ kind: 'bare' as const }),
  fc.record({
    kind: fc.constant('flat' as const),
    isSet: fc.boolean(),
    time: fc.double({ noNaN: true, noDefaultInfinity: true }),
    text: buffers.map((buffer) => buffer.toString('latin1')),
  }),
  fc.record({
    kind: fc.constant('nested' as const),
    partition: fc.nat(255).map(partition),
    rows: fc.array(fc.record({ key: keys, value: fc.option(buffers, { nil: undefined }) })),
  }),
);
const encodings = samples.map((sample) => encoded(SAMPLE, sample));

describe('a binary layout', () => {
  it('reads what it has written, in the size that it has announced', () => {
    fc.assert(
      fc.property(samples, (sample) => {
        const buffer = encoded(SAMPLE, sample);
        expect(buffer).to.have.length(SAMPLE.sizeOf(sample));
        expect(decoded(SAMPLE, buffer)).to.deep.equal(sample);
      }),
    );
  });

  it('refuses too few bytes, and too many', () => {
    fc.assert(
      fc.property(encodings, fc.nat(), (buffer, at) => {
        expect(decoded(SAMPLE, buffer.subarray(0, at % buffer.length))).to.equal(undefined);
        expect(decoded(SAMPLE, Buffer.concat([buffer, Buffer.of(at)]))).to.equal(undefined);
      }),
    );
  });

  it('refuses any bytes that are not the encoding of a value', () => {
    const damaged = fc
      .tuple(encodings, fc.nat(), fc.nat(255))
      .map(([buffer, at, byte]) =>
        Buffer.from(buffer.map((old, place) => (place === at % buffer.length ? byte : old))),
      );
    fc.assert(
      fc.property(fc.array(fc.oneof(buffers, damaged)), (inputs) => {
        for (const input of inputs) {
          const sample = decoded(SAMPLE, input);
          if (sample !== undefined) expect(encoded(SAMPLE, sample)).to.deep.equal(input);
        }
      }),
    );
  });

  it('refuses a false count without reading that many items', () => {
    expect(decoded(listOf(flag), Buffer.of(255, 255, 255, 255, 1))).to.equal(undefined);
  });
});
