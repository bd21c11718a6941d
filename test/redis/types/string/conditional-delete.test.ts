import { expectTalk } from '../model.ts';

describe('a lock', () => {
  it('is renewed and released only by its holder', () => {
    expectTalk(`
      SET lock anna IFEQ anna          → nil
      SET lock anna IFNE bert          → OK
      SET lock bert IFEQ bert GET      → "anna"
      SET lock anna IFEQ anna EX 10    → OK
      SET lock anna IFEQ anna NX       → ERR syntax error
      DELIFEQ lock bert                → 0
      DELEX lock IFNE anna             → 0
      DELEX lock IFDEQ 0123            → ERR syntax error: digests are not supported; compare the value with IFEQ or IFNE
      DELIFEQ lock anna                → 1
      MSETEX 2 lock anna b 1 NX EX 10  → 1
      MSETEX 2 lock bert c 1 NX        → 0
      TTL lock                         → 10
      DELEX lock IFEQ anna             → 1
      EXISTS lock c                    → 0
    `);
  });
});
