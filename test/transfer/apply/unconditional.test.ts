/** The conditions that a source has decided. */
import { expect } from 'chai';

import { decided } from '../../../src/transfer/apply/unconditional.ts';

describe('a command that a source has done', () => {
  for (const [sent, applied = sent] of [
    ['set k v PXAT 5 IFDNE abc', 'set k v PXAT 5'],
    ['set k ifeq ifeq ifne get', 'set k ifeq get'],
    ['delex k IFDEQ abc', 'DEL k'],
    ['xadd s IDMP p 1 MAXLEN = 7 LIMIT 100 1-1 limit 3', 'xadd s IDMP p 1 MAXLEN = 7 1-1 limit 3'],
    ['xadd s IDMPAUTO p 1-1 idmp 3'],
    ['xtrim s MINID = 7-0 LIMIT 100 ACKED', 'xtrim s MINID = 7-0 ACKED'],
    ['xtrim s MAXLEN ~ 7 LIMIT 100'],
  ] as const)
    it(`is applied as ${applied}`, () => {
      const args = sent.split(' ');
      expect(
        decided(
          args[0] ?? '',
          args.map((arg) => Buffer.from(arg)),
        ).join(' '),
      ).to.equal(applied);
    });
});
