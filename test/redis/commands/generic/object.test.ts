/** OBJECT and MEMORY: how a value is kept. */
import { expectTalk } from '../../datatypes/model.ts';

describe('OBJECT', () => {
  it('tells a number, a short text and a long one apart, as Redis does', () => {
    expectTalk(`
      MSET n 12345 t text   → OK
      SETRANGE l 99 x       → 100
      OBJECT ENCODING n     → "int"
      OBJECT ENCODING t     → "embstr"
      OBJECT ENCODING l     → "raw"
      OBJECT ENCODING none  → nil
      OBJECT REFCOUNT t     → 1
      OBJECT FOO t          → ERR unknown subcommand 'FOO'. Try OBJECT HELP.
    `);
  });
});

describe('MEMORY USAGE', () => {
  it('grows with key and value', () => {
    expectTalk(`
      SET abc 12345         → OK
      MEMORY USAGE abc      → 52
      MEMORY USAGE abc SAMPLES 5 → 52
      MEMORY USAGE none     → nil
    `);
  });
});
