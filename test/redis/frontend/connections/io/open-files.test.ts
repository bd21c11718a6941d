import { expect } from 'chai';

import { clientsMaxOf, FILES_ENOUGH } from '../../../../../src/redis/frontend/connections/io/open-files.ts';

describe('the limit of open files', () => {
  it('leaves most of them to clients, and never more than a server may have', () => {
    const most = [64, 256, 1_024, 4_096, FILES_ENOUGH - 1, FILES_ENOUGH, 1_048_576, Infinity].map((files) =>
      clientsMaxOf(files),
    );
    expect(most).to.deep.equal([1, 160, 768, 3_584, 9_999, 10_000, 10_000, 10_000]);
  });
});
