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
      DELEX lock IFDEQ 0123            → ERR must be exactly 16 hexadecimal characters
      SET word hello IFDNE 0           → OK
      DIGEST word                      → "9555e8555c62dcfd"
      SET word x IFDNE 9555E8555C62DCFD → nil
      DELEX word IFDEQ 9555e8555c62dcfd → 1
      DELIFEQ lock anna                → 1
      MSETEX 2 lock anna b 1 NX EX 10  → 1
      MSETEX 2 lock bert c 1 NX        → 0
      TTL lock                         → 10
      DELEX lock IFEQ anna             → 1
      EXISTS lock c                    → 0
    `);
  });
});
