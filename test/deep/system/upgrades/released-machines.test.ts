/** The other fixtures of version 0.6.0, which `released-clusters.test.ts` describes. */
import { releasedOpeners, RING } from '../../../system/upgrades/released-openers.ts';

describe('what version 0.6.0 has stored', () => {
  const { unpack, expectWhole, openServer, openMachines, restoredInto } = releasedOpeners();

  for (const [name, open, args] of [
    ['machines', openMachines, []],
    ['ring-server', openServer, RING],
    ['ring-machines', openMachines, RING],
  ] as const)
    it(`is whole: ${name}`, async () => {
      await unpack(`format-21-0.6.0-${name}`);
      await expectWhole(await open(args));
    });

  it('is whole after a restore of the backup of a ring into one Redis', async () => {
    await unpack('backup-0.6.0');
    await expectWhole(await restoredInto([]));
  });
});
