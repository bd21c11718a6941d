/** The Helm chart and the compose file, as their own tools read them. test/deploy/pods.ts runs the chart. */
import { expect } from 'chai';

import packageJson from '../../../package.json' with { type: 'json' };
import { readServerCommandLine } from '../../../src/server/config/io/command-line.ts';
import { hasTool, runTool, toolOutput } from '../../support/processes/tools.ts';

const CHART = 'deploy/helm/piazza';
const IMAGE = '--set=image.repository=piazza';
const EVERYTHING = [
  '--set=backup.enabled=true,tls.existingSecret=tls,partitions=256,machines=5',
  '--set=monitoring.serviceMonitor=true',
  '--set-file=monitoring.alerts=deploy/monitoring/alerts.yml',
  '--set-file=monitoring.dashboard=deploy/monitoring/grafana-dashboard.json',
  '--set-json=options={"log-keep":100000000,"allow-flush":false}',
];

const rendered = (release: string, ...values: readonly string[]): Promise<string> =>
  toolOutput('helm', ['template', release, CHART, IMAGE, ...values]);

function configOf(args: readonly string[], env: Record<string, string> = {}) {
  const outcome = readServerCommandLine(args, env);
  if (outcome.kind !== 'setup') throw new Error(JSON.stringify(outcome));
  return outcome.setup.config;
}

describe('the Helm chart', () => {
  before(function () {
    if (!hasTool('helm')) this.skip();
  });

  it('passes helm lint', () => toolOutput('helm', ['lint', '--strict', CHART, IMAGE, ...EVERYTHING]));

  it('gives the server options that it takes, and has the alerts and the dashboard', async () => {
    const text = await rendered('cache', ...EVERYTHING);
    const args = [...text.matchAll(/^ +- "?(--[^"\n]+)/gm)].map(([, word]) =>
      word.replace('$(POD_NAME)', 'cache-piazza-4'),
    );
    const config = configOf(args);
    expect(config).to.include({ partitions: 256, logKeepBytes: 100_000_000, allowFlush: 'no' });
    expect(config.servers.map(({ host }) => host))
      .to.have.length(5)
      .and.include(config.advertise);
    expect(text).to.include(`"piazza:${packageJson.version}"`);
    expect(text)
      .to.match(/^ +- alert: Piazza/m)
      .and.match(/^ +piazza\.json: "\{/m);
  });

  it('gives the longest names of releases their own names, which Kubernetes allows for a CronJob', async () => {
    const texts = await Promise.all(['a', 'b'].map((end) => rendered('x'.repeat(52) + end, ...EVERYTHING)));
    const [one, other] = texts.map((text) => /kind: CronJob\s+metadata:\s+name: (\S+)/.exec(text)?.[1]);
    expect(one).to.have.length.at.most(52).and.not.equal(other);
  });

  it('refuses two machines, of which neither could be lost', async () => {
    expect((await runTool('helm', ['template', CHART, IMAGE, '--set=machines=2'])).err).to.include(
      'machines',
    );
  });
});

describe('the compose file', () => {
  it('has three machines that know each other, with settings that the server takes', async function () {
    if (!hasTool('docker-compose')) this.skip();
    const command = [
      'PIAZZA_PASSWORD=sesame',
      'docker-compose',
      '-f',
      'deploy/compose.yaml',
      'config',
      '--format=json',
    ];
    const { services } = JSON.parse(await toolOutput('env', command));
    const { servers } = configOf([], services['piazza-1'].environment);
    expect(servers.map(({ host }) => services[host].hostname)).to.deep.equal([
      'piazza-1',
      'piazza-2',
      'piazza-3',
    ]);
  });
});
