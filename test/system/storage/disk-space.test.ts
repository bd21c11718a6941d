/** The watch on disk space, with a real disk. What it decides is tested in test/slave/io. */
import { tmpdir } from 'node:os';

import { expect } from 'chai';

import { watchDiskSpace } from '../../../src/slave/io/disk-space.ts';

describe('a watch on a real disk', () => {
  const first = (dir: string): Promise<boolean> =>
    new Promise((onChange, onError) => {
      const stop = watchDiskSpace({
        dir,
        onChange: (isLow) => {
          onChange(isLow);
          setImmediate(stop);
        },
        onError: (error) => {
          onError(error);
          setImmediate(stop);
        },
      });
    });

  it('answers at once', async () => {
    expect(await first(tmpdir())).to.be.a('boolean');
  });

  it('reports a directory that does not exist', async () => {
    const error = await first('/there/is/no/such/directory').catch((reason: unknown) => reason);
    expect(error).to.be.instanceOf(Error);
  });
});
