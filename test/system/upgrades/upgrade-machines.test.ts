/** Rolling upgrades of a cluster of three machines from the real earlier builds. */
import { RELEASE_0_1, RELEASE_0_2, RELEASE_0_4 } from '../../support/processes/earlier-builds.ts';
import { startThreeMachines } from '../../support/upgrading/deployments.ts';
import { describeRollingUpgrade } from '../../support/upgrading/rolling-upgrade.ts';

for (const release of [RELEASE_0_1, RELEASE_0_2, RELEASE_0_4])
  describeRollingUpgrade('a cluster of three machines', release, startThreeMachines);
