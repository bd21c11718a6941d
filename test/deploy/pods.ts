/**
 * Tries the Helm chart on several nodes, in zones, and through their loss, which the one real kubelet of `npm run guest` cannot.
 * Kubernetes' own controllers and scheduler decide, and the pods run from the image in namespaces of our own, while clients write.
 *
 *     test/deploy/image.sh NODE_PREFIX
 *     node --import tsx test/deploy/pods.ts [--tls] [--from-one] [--set partitions=16] [SCENARIO …]
 *
 * It needs root, buildah, helm, kubectl, etcd and the servers of Kubernetes 1.34 or later (conda-forge: kubernetes-helm,
 * kubernetes-server, etcd).
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

import { expect } from 'chai';

import { inRoom } from '../nemesis/room.ts';
import { toolOutput } from '../support/processes/tools.ts';
import { create, secretOf, startControlPlane, ZONE } from './control-plane.ts';
import { Kubelet, SERVICE_ADDRESS } from './kubelet.ts';
import type { Node } from './pod.ts';
import { Release } from './release.ts';
import { growFromOne, scenarios } from './scenarios.ts';

const { values, positionals } = parseArgs({
  options: {
    tls: { type: 'boolean' },
    'from-one': { type: 'boolean' },
    set: { type: 'string', multiple: true },
    inside: { type: 'string' },
  },
  allowPositionals: true,
});

/** Half of the nodes are in one zone, so pods do not spread by chance. */
const ZONES = ['a', 'a', 'a', 'a', 'b', 'b', 'c', 'c'];

const nodes = (): readonly object[] =>
  ZONES.map((zone, at) => ({
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: `node-${at}`, labels: { 'kubernetes.io/hostname': `node-${at}`, [ZONE]: zone } },
    status: { capacity: { cpu: zone === 'a' ? 8 : 4, memory: '8Gi', pods: 10 } },
  }));

const sh = (script: string): Promise<string> => toolOutput('sh', ['-ec', script]);

async function trial(dir: string, image: Node['image']): Promise<void> {
  const names = positionals.length > 0 ? positionals : Object.keys(scenarios);
  expect(Object.keys(scenarios)).to.include.members(names);
  await sh(`ip link set lo up; ip link add pods type bridge; ip addr add ${SERVICE_ADDRESS}/24 dev pods
    ip link set pods up; mkdir -p /run/netns; mount -t tmpfs tmpfs /run/netns`);
  await startControlPlane(dir, (volume) => ({ hostPath: { path: `/${volume}` } }));
  await create(nodes());
  const kubelet = new Kubelet({ dir, image });
  await kubelet.serve(6379);
  void kubelet.watch();
  const release = new Release(kubelet, {
    dir,
    isTls: values.tls === true,
    everyMs: 25,
    commandMsMax: 10_000,
    settleMsMax: 300_000,
  });
  await release.install([...(values.set ?? []), `machines=${values['from-one'] ? 1 : 3}`]);
  if (values['from-one']) await growFromOne(release);
  await release.check('three machines', {});
  const zones = (await release.status()).slaves.map(({ zone }) => zone);
  expect(zones, 'the zones that the servers know').to.have.members(['a', 'b', 'c']);
  const secret = await secretOf('piazza');
  for (const name of names) await scenarios[name](release);
  expect(await secretOf('piazza'), 'the secrets after upgrades').to.deep.equal(secret);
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
