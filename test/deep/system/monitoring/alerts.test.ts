/** The alerting rules in `deploy/monitoring`, on made-up series. `prometheus.test.ts` tries them on a real cluster. */
import { readFileSync } from 'node:fs';

import { expect } from 'chai';

import { hasTool, toolOutput } from '../../../support/processes/tools.ts';

const RULES = 'deploy/monitoring/alerts.yml';
const TESTS = 'deploy/monitoring/alerts.test.yml';

const namesIn = (file: string, pattern: RegExp): readonly string[] =>
  Array.from(readFileSync(file, 'utf8').matchAll(pattern), ([, name]) => name);

describe('the alerts', function () {
  const alerts = namesIn(RULES, /- alert: (\w+)/g);

  it('each have advice, a test in which they fire, and one in which they do not', () => {
    expect(alerts).not.to.deep.equal([]);
    expect(namesIn(RULES, /- alert: (\w+)\n(?:.+\n)*? +description: .+\./g)).to.deep.equal(alerts);
    expect(namesIn(TESTS, /alertname: (\w+)\n.*\n +exp_alerts:\n +- /g)).to.include.members(alerts);
    expect(namesIn(TESTS, /alertname: (\w+)\n.*\n +exp_alerts: \[\]/g)).to.include.members(alerts);
  });

  it('pass these tests in promtool', async function () {
    if (!hasTool('promtool')) this.skip();
    expect(await toolOutput('promtool', ['test', 'rules', TESTS])).to.include('SUCCESS');
  });
});
