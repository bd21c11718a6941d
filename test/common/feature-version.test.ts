import { expect } from 'chai';

import { versionHas, supports } from '../../src/common/feature-version.ts';
import { viewOf } from '../support/fakes/gateway-world.ts';

describe('supports', () => {
  const founded = viewOf(['a']);

  it('has a feature from its feature version on', () => {
    const replies = [2, 3, 4].map((level) => supports({ ...founded, level }, 'paged-collections'));
    expect(replies).to.deep.equal([false, true, true]);
  });

  it('has every feature before the cluster is founded, unlike the bare level', () => {
    expect(supports({ ...founded, level: 1, configurations: [] }, 'long-keys')).to.equal(true);
    expect(versionHas(1, 'long-keys')).to.equal(false);
  });
});
