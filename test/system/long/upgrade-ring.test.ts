/** Rolling upgrades of a ring from the real earlier builds. */
import { RELEASE_0_1, RELEASE_0_2 } from '../../support/processes/earlier-builds.ts';
import { startRing } from '../../support/upgrading/deployments.ts';
import { describeRollingUpgrade } from '../../support/upgrading/rolling-upgrade.ts';

for (const release of [RELEASE_0_1, RELEASE_0_2]) describeRollingUpgrade('a ring', release, startRing);
