/** A machine that has other things to do is no fault: a cluster that nobody harms serves every write, and changes nothing. */
import { expect } from 'chai';

import { DefaultCluster, failureWords, writesUnder } from '../../../support/busy.ts';
import { keepDefaultTimings } from '../../../support/processes/patient.ts';

keepDefaultTimings();

const SECONDS = 15;

describe('a default cluster beside 24 busy programs', () => {
  let cluster: DefaultCluster | undefined;

  afterEach(() => cluster?.end());

  it('fails no write, declares nobody dead and moves no epoch', async () => {
    const started = await DefaultCluster.start();
    cluster = started;
    const harmSince = await started.watch();
    const hogs = { kind: 'programs', count: 24 } as const;
    const load = { hogs, perSecond: 200, seconds: SECONDS };
    const writes = await writesUnder(load, (key) => started.write(key));
    const { deaths, epochs } = await harmSince();
    const wrong = { failed: failureWords(writes), deaths, epochs };
    expect(wrong, started.tail).to.deep.equal({ failed: '0', deaths: 0, epochs: 0 });
    expect(writes.latencies).to.have.length(writes.sent);
  });
});
