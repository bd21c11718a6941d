import { expect } from 'chai';
import fc from 'fast-check';

import { plainArg, shielded } from '../../src/cli/value-escaping.ts';

describe('a shielded argument', () => {
  const arg = fc.oneof(
    fc.constantFrom('-', '--', '-x', '--json', '\0', '\0-', '', '-5', '-.5', 'put'),
    fc.string(),
  );

  it('comes out as it went in', () => {
    fc.assert(
      fc.property(fc.array(arg), fc.array(arg), (before, behind) => {
        const typed = before.filter((one) => one !== '--');
        const out = shielded([...typed, '--', ...behind]).map(plainArg);
        expect(out).to.deep.equal([...typed, ...behind]);
      }),
    );
  });
});
