/** Stands in for `src/redis/datatypes/json/dumps/cbor.ts` in the browser, where nobody restores a dump of Redis. */
export function textOfCbor(): never {
  throw new Error('the laboratory reads no CBOR');
}
