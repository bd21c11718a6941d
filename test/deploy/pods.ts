/**
 * Tries the Helm chart without a kubelet: a real API server checks and stores it, and its pods run from the image in namespaces of
 * our own, through a rolling update under load, a backup, the loss of a node and a restart of all. It takes about three minutes.
 *
 *     test/deploy/image.sh NODE_PREFIX
 *     node --import tsx test/deploy/pods.ts [--tls] [--set partitions=256]
 *
 * It needs root, buildah, helm, kubectl, kube-apiserver and etcd (conda-forge: kubernetes-helm, kubernetes-server, etcd).
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { inRoom } from '../nemesis/room.ts';
import { pause } from '../support/processes/program.ts';
import { toolOutput } from '../support/processes/tools.ts';
import { kubectl, startApiServer } from './api-server.ts';
import { type Node, Pod } from './pod.ts';
import { SERVICE_ADDRESS, StatefulSet } from './stateful-set.ts';

const CLIENTS = 6;
const RELEASE = ['piazza', 'deploy/helm/piazza', '--namespace', 'trial'];

const { values } = parseArgs({
  options: { tls: { type: 'boolean' }, set: { type: 'string', multiple: true }, inside: { type: 'string' } },
});

const sh = (script: string): Promise<string> => toolOutput('sh', ['-ec', script]);
const stored = async (what: string) => JSON.parse(await kubectl(`get -n trial -o json ${what}`));
const say = (text: string): void =>
  console.log(`${(performance.now() / 1_000).toFixed(0).padStart(4)} s  ${text}`);

function helm(verb: string, ...more: readonly string[]): Promise<string> {
  const tls = values.tls ? ['tls.existingSecret=tls'] : [];
  const sets = [
    'image.repository=piazza',
    'backup.enabled=true,backup.keep=2',
    ...tls,
    ...(values.set ?? []),
    ...more,
  ];
  return toolOutput('helm', [verb, ...RELEASE, ...sets.flatMap((set) => ['--set', set])]);
}

/** What the API server has after an installation, and after an upgrade. */
async function manifestsIn(dir: string) {
  const stop = await startApiServer(dir);
  await kubectl('create namespace trial');
  await kubectl('label namespace trial pod-security.kubernetes.io/warn=restricted');
  const names = 'subjectAltName=DNS:piazza.trial.svc.cluster.local';
  await sh(
    `cd ${dir}; openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=piazza -addext ${names} -keyout k -out c`,
  );
  await kubectl(
    `create -n trial secret generic tls --from-file=tls.key=${dir}/k,tls.crt=${dir}/c,ca.crt=${dir}/c`,
  );
  const others = 'machines=1,antiAffinity=preferred,monitoring.dashboard=text,service.type=LoadBalancer';
  for (const more of [[], [others]])
    await kubectl('apply -n trial --dry-run=server -f -', await helm('template', ...more));
  await helm('install');
  const [first, auth] = [await stored('statefulset piazza'), (await stored('secret piazza')).data];
  await helm('upgrade', 'options.log-keep=100000000');
  expect((await stored('secret piazza')).data, 'the secrets after an upgrade').to.deep.equal(auth);
  const [second, backup] = [await stored('statefulset piazza'), await stored('cronjob piazza-backup')];
  const secrets = { piazza: auth, tls: (await stored('secret tls')).data };
  stop();
  return { first, second, secrets, backup: backup.spec.jobTemplate.spec.template.spec };
}

/** Counts a key of its own. Each answer must be the next number, until `stop`. */
function counter(key: string, redis: Redis) {
  const seen = { count: 0, connections: 0, longestMs: 0, isOver: false };
  redis.on('ready', () => (seen.connections += 1));
  // A pod that stops closes its connections. The library opens another, and no command may fail for it.
  redis.on('error', () => undefined);
  const counting = (async () => {
    for (; !seen.isOver; await pause(5)) {
      const start = performance.now();
      const [count] = await Promise.all([
        redis.incr(key),
        redis.set(`${key}:${seen.count}`, 'x'.repeat(1_000)),
      ]);
      expect(count, key).to.equal((seen.count += 1));
      seen.longestMs = Math.max(seen.longestMs, Math.round(performance.now() - start));
    }
    redis.disconnect();
    return seen;
  })();
  return { stop: () => ((seen.isOver = true), counting) };
}

async function rollUnderLoad(set: StatefulSet, client: () => Redis): Promise<readonly string[]> {
  const counters = Array.from({ length: CLIENTS }, (_, at) => counter(`count-${at}`, client()));
  for (const ordinal of [...set.pods.keys()].reverse()) {
    await set.delete(ordinal);
    await set.create(ordinal);
    say(`${set.pods[ordinal].name} is updated, and at ${set.pods[ordinal].address}`);
  }
  const seen = await Promise.all(counters.map(({ stop }) => stop()));
  for (const { count, connections, longestMs } of seen)
    say(
      `a client has counted to ${count} without an error: ${connections} connections, longest wait ${longestMs} ms`,
    );
  return seen.map(({ count }) => `${count}`);
}

async function trial(dir: string, image: Node['image']): Promise<void> {
  await sh(`ip link set lo up; ip link add pods type bridge; ip addr add ${SERVICE_ADDRESS}/24 dev pods
    ip link set pods up; mkdir -p /run/netns; mount -t tmpfs tmpfs /run/netns`);
  const { first, second, backup, secrets } = await manifestsIn(dir);
  say('the API server accepts the chart');
  const node = { dir, image, secrets };
  const set = new StatefulSet(first, node);
  const ordinals = Array.from({ length: first.spec.replicas }, (_, at) => at);
  await set.serve(6379);
  await Promise.all(ordinals.map((ordinal) => set.create(ordinal)));
  for (const pod of set.pods) await pod.exec(['piazza-probe', '/readyz']);
  say('all pods are ready');

  const tls = values.tls ? { ca: readFileSync(join(dir, 'c')), servername: set.host } : undefined;
  const client = () => new Redis({ host: SERVICE_ADDRESS, password: atob(secrets.piazza.password), tls });
  set.manifest = second;
  const counts = await rollUnderLoad(set, client);
  const expectCounts = async (when: string): Promise<void> => {
    expect(await set.pods[0].exec(['piazza-probe', '/safez', '100'])).to.equal('ok\n');
    const redis = client();
    expect(await Promise.all(counts.map((_, at) => redis.get(`count-${at}`)))).to.deep.equal(counts);
    say(`safe, and all counts are there ${when}`);
    redis.disconnect();
  };
  await expectCounts('after the update');

  for (let night = 0; night < 3; night += 1) {
    const job = new Pod('piazza-backup', backup, node);
    await job.start().then(() => pause(1_000));
    expect(await job.ended, 'the status of a backup').to.equal(0);
  }
  expect(readdirSync(join(dir, 'backups-piazza-backup'))).to.have.length(2);
  say('of three backups, two are kept');

  await set.lose(0);
  const gate = set.delete(1).then(() => 'stopped');
  expect(await Promise.race([gate, pause(10_000)]), 'a pod while another is missing').to.equal(undefined);
  await Promise.all([set.create(0), gate.then(() => set.create(1))]);
  await expectCounts('after the loss of a node, for which a deleted pod has waited');

  await Promise.all(ordinals.map((ordinal) => set.delete(ordinal)));
  await Promise.all(ordinals.map((ordinal) => set.create(ordinal)));
  await expectCounts('after all pods have moved at once');
}

async function outside(): Promise<number> {
  process.env['STORAGE_DRIVER'] = 'vfs';
  const container = (await sh('buildah from --pull-never localhost/piazza')).trim();
  const root = (await sh(`buildah mount ${container}`)).trim();
  const { config } = JSON.parse(await sh('buildah inspect --type image localhost/piazza')).Docker;
  const dir = mkdtempSync(join(tmpdir(), 'piazza-pods-'));
  const inside = JSON.stringify({ dir, image: { root, ...config } });
  const [command, ...words] = inRoom([
    process.execPath,
    ...process.execArgv,
    ...process.argv.slice(1),
    '--inside',
    inside,
  ]);
  const { status } = spawnSync(command, words, { stdio: 'inherit' });
  await sh(`buildah rm ${container}`);
  if (status === 0) rmSync(dir, { recursive: true });
  else console.log(`the logs of the pods are in ${dir}`);
  return status ?? 1;
}

if (values.inside === undefined) process.exit(await outside());
const { dir, image } = JSON.parse(values.inside);
await trial(dir, image);
process.exit(0);
