/** The Helm chart and the compose file, as their own tools read them. `npm run guest` runs them. */
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import packageJson from '../../../package.json' with { type: 'json' };
import { PROTOCOL } from '../../../src/common/wire/protocol.ts';
import { readServerCommandLine } from '../../../src/server/config/io/command-line.ts';
import { hasTool, runTool, toolOutput } from '../../support/processes/tools.ts';
import { textOf } from '../../support/source-tree.ts';

const CHART = 'deploy/helm/piazza';
const IMAGE = '--set=image.repository=piazza';
const EVERYTHING = [
  '--set=backup.enabled=true,tls.existingSecret=tls,partitions=256,machines=5',
  '--set=monitoring.serviceMonitor=true',
  '--set=archive.to=s3://backups/shop,archive.existingSecret=s3,archive.keySecret=key',
  '--set-file=monitoring.alerts=deploy/monitoring/alerts.yml',
  '--set-file=monitoring.dashboard=deploy/monitoring/grafana-dashboard.json',
  '--set-json=options={"log-keep":100000000,"allow-flush":false}',
];

const rendered = (release: string, ...values: readonly string[]): Promise<string> =>
  toolOutput('helm', ['template', release, CHART, IMAGE, ...values]);

/** `helm template` looks nothing up. So a copy of the chart has a running StatefulSet, with these annotations, written in. */
async function renderedOver(annotations: object) {
  const spec = {
    replicas: 0,
    updateStrategy: { type: 'RollingUpdate' },
    template: { spec: { containers: [{}] } },
  };
  const live = JSON.stringify({ metadata: { annotations }, spec, status: {} });
  const copy = mkdtempSync(join(tmpdir(), 'piazza-chart-'));
  const file = 'templates/_refusals.tpl';
  cpSync(CHART, copy, { recursive: true });
  writeFileSync(
    join(copy, file),
    textOf(`${CHART}/${file}`).replace(/lookup "apps\/v1" .*\$name/, `fromJson \`${live}\``),
  );
  return runTool('helm', ['template', 'piazza', copy, IMAGE, '--namespace=shop']).finally(() =>
    rmSync(copy, { recursive: true }),
  );
}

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
    const servers = text.split('\n---').find((part) => part.includes('kind: StatefulSet'));
    const args = [...servers.matchAll(/^ +- "?(--[^"\n]+)/gm)].map(([, arg]) =>
      arg.replace('$(POD_NAME)', 'cache-piazza-4'),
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

  it('passes extra arguments on to the backup', async () => {
    const text = await rendered(
      'cache',
      '--set=backup.enabled=true,backup.extraArgs={--without-users,--exact}',
    );
    expect(text).to.match(
      /keep=\$1\s+shift\n[^]*backup new.rdb "\$@"[^]*- "14"\s+- "--without-users"\s+- "--exact"\s+env:/,
    );
  });

  it('gives the longest names of releases their own names, which Kubernetes allows for a CronJob', async () => {
    const texts = await Promise.all(['a', 'b'].map((end) => rendered('x'.repeat(52) + end, ...EVERYTHING)));
    const [one, other] = texts.map((text) => /kind: CronJob\s+metadata:\s+name: (\S+)/.exec(text)?.[1]);
    expect(one).to.have.length.at.most(52).and.not.equal(other);
  });

  for (const [values, why] of [
    ['machines=2', 'set machines to 1, or to 3 or more'],
    ['machines=1,leaving=2', 'restore a backup into a new release'],
    ['options.replicas=1', 'raise that first'],
    ['options.min-replicas=3', 'lower it first'],
    ['machines=5,options.min-replicas=3', 'raise machines and options.replicas'],
    ['options.min-slaves-to-write=2', 'lower it first'],
    ['options.dir=/data/../dev/shm', 'outside the volume'],
    ['archive.to=/data/archive', 'would be lost with the pod'],
    ['archive.to=s3://backups/shop', 'set archive.existingSecret'],
    ['machines=null', 'machines'],
    ['machine=5', 'machine'],
    ['backup.enable=true', 'enable'],
    ['options.replicas=2', 'raise it to 3'],
    ['options.replicas=2,options.min-replicas=1,options.replication=raft', 'raise it to 3'],
    ['safeWaitSeconds=0', 'raise it'],
    ['resources.limits.memory=128Mi', 'give them 1Gi'],
    ['resources.limits.memory=0.25G', 'give them 1Gi'],
    ['resources.limits.cpu=200m', 'remove that limit'],
    ['options.replicas=01', 'raise that first'],
    ['options.Dir=/tmp', 'in lower case'],
    ['options.partitions=256', 'use its values'],
    ['options.port=7000', 'leave ports and addresses to the chart'],
  ])
    it(`refuses ${values}, and says what to do`, async () => {
      expect((await runTool('helm', ['template', CHART, IMAGE, `--set=${values}`])).err).to.include(why);
    });

  it('refuses to upgrade the pods of another protocol, with the steps of the manual', async () => {
    const [ofOld, ofOwn] = await Promise.all([{}, { 'piazza/protocol': `${PROTOCOL}` }].map(renderedOver));
    expect(ofOwn.out, ofOwn.err).to.include(`piazza/protocol: "${PROTOCOL}"`);
    const steps = ofOld.err.match(/^ +(helm|kubectl) .*/gm) ?? [];
    expect(steps, ofOld.err).to.have.length(4);
    for (const step of steps)
      expect(textOf('docs/kubernetes.md')).to.include(
        step.trim().replace(' --namespace shop', '').replace('CHART', CHART),
      );
  });

  it('changes only the number of pods with `leaving`, so that no other pod restarts', async () => {
    const [two, one] = await Promise.all(
      [2, 1].map((count) => rendered('a', `--set=leaving=${count},auth.existingSecret=s`)),
    );
    expect(two.replace('replicas: 5', 'replicas: 4')).to.equal(one);
  });

  for (const [values, seconds] of [
    ['machines=3', 630],
    ['machines=1', 30],
    ['options.save=', 630],
    ['options.save=3600 1', 4_200],
    ['options.appendonly=yes', 4_200],
    ['options.appendonly=true', 4_200],
    ['options.appendonly=no', 630],
    ['options.shutdown-on-sigterm=nosave', 630],
    ['options.shutdown-on-sigterm=save now', 4_200],
    ['stopSeconds=100,options.save=3600 1', 700],
  ] as const)
    it(`gives a pod ${seconds} s to stop with ${values}`, async () => {
      expect(await rendered('a', `--set=${values}`)).to.include(
        `terminationGracePeriodSeconds: ${seconds}\n`,
      );
    });

  it('spreads pods over zones, also with the values of a release that knew none', async () => {
    const ruleWith = async (values: string) =>
      /whenUnsatisfiable: (\w+)/.exec(await rendered('a', `--set=${values}`))?.[1];
    const earlier =
      'zones=null,leaving=null,updateStrategy=null,backup.enabled=true,backup.deadlineSeconds=null';
    const rules = await Promise.all([earlier, 'zones.spread=required', 'zones.spread=none'].map(ruleWith));
    expect(rules).to.deep.equal(['ScheduleAnyway', 'DoNotSchedule', undefined]);
  });

  it('gives the archiver and its job that verifies a service account, a CA and a proxy', async () => {
    const text = await rendered(
      'a',
      '--set=archive.to=s3://backups/shop,archive.caSecret=ca,archive.env.HTTPS_PROXY=http://proxy:3128',
      '--set-json=archive.serviceAccount.annotations={"eks.amazonaws.com/role-arn":"arn:aws:iam::1:role/a"}',
    );
    const parts = text.split('\n---');
    const pods = parts.filter((part) => part.includes('serviceAccountName: "a-piazza-archive"'));
    expect(pods.map((part) => /^kind: (\w+)/m.exec(part)[1])).to.have.members(['Deployment', 'CronJob']);
    for (const pod of pods) expect(pod).to.include('AWS_CA_BUNDLE').and.include('http://proxy:3128');
    expect(parts.find((part) => part.includes('kind: ServiceAccount'))).to.include('arn:aws:iam::1:role/a');
  });

  it('makes no claim for backups if there is one', async () => {
    expect(await rendered('a', '--set=backup.enabled=true,backup.existingClaim=mine'))
      .to.include('claimName: "mine"')
      .and.not.match(/^kind: (PersistentVolumeClaim|Job)$/m);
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
