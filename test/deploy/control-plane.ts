/**
 * Kubernetes' own API server, controllers and scheduler, on the loopback of a network namespace that has no way out. They end with
 * that namespace.
 */
import { spawn } from 'node:child_process';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { openSync, readFileSync, writeFileSync } from 'node:fs';
import { Agent, request } from 'node:https';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';

import { pause, until } from '../support/processes/program.ts';
import { toolOutput } from '../support/processes/tools.ts';

export const ZONE = 'topology.kubernetes.io/zone';

/** Half of the nodes are in one zone, so pods do not spread by chance. */
const ZONES = ['a', 'a', 'a', 'a', 'b', 'b', 'c', 'c'];
const VOLUMES = 12;

const CONTROLLERS =
  'statefulset job serviceaccount garbage-collector persistentvolume-binder persistentvolumeclaim-protection';

const token = randomUUID();
let agent: Agent;

/** From then on `kubectl` and `helm` talk to it, and to no other. */
export async function startControlPlane(dir: string): Promise<void> {
  const run = (name: string, options: Record<string, string>): void => {
    const words = Object.entries(options).map(([option, value]) => `--${option}=${value}`);
    const log = openSync(join(dir, `${name}.log`), 'a');
    spawn(name, words, { stdio: ['ignore', log, log] });
  };
  const [key, tokens] = [join(dir, 'accounts.key'), join(dir, 'tokens.csv')];
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2_048 });
  writeFileSync(key, privateKey.export({ type: 'pkcs1', format: 'pem' }));
  writeFileSync(tokens, `${token},admin,1,system:masters\n`);
  run('etcd', { 'data-dir': join(dir, 'etcd') });
  run('kube-apiserver', {
    'etcd-servers': 'http://127.0.0.1:2379',
    'bind-address': '127.0.0.1',
    'advertise-address': '10.9.0.1',
    'cert-dir': dir,
    'token-auth-file': tokens,
    'service-cluster-ip-range': '10.96.0.0/24',
    'service-account-issuer': 'trial',
    'service-account-key-file': key,
    'service-account-signing-key-file': key,
    'disable-admission-plugins': 'TaintNodesByCondition',
    'feature-gates': 'PodTopologyLabelsAdmission=true',
  });
  const kubeconfig = (process.env['KUBECONFIG'] = join(dir, 'kubeconfig'));
  for (const line of [
    `set-cluster own --server=https://127.0.0.1:6443 --certificate-authority=${join(dir, 'apiserver.crt')}`,
    `set-credentials own --token=${token}`,
    'set-context own --cluster=own --user=own --namespace=trial',
    'use-context own',
  ])
    await toolOutput('kubectl', ['config', ...line.split(' ')]);
  const isReady = () => pause(2_000).then(() => kubectl('get --raw /readyz').then(Boolean));
  await until('kube-apiserver', isReady, { withinMs: 180_000 });
  agent = new Agent({ keepAlive: true, ca: readFileSync(join(dir, 'apiserver.crt')) });
  const shared = { kubeconfig, 'leader-elect': 'false', 'secure-port': '0' };
  run('kube-controller-manager', {
    ...shared,
    controllers: CONTROLLERS.replaceAll(/\S+/g, '$&-controller').replaceAll(' ', ','),
  });
  run('kube-scheduler', shared);
  await kubectl('create namespace trial');
  await kubectl('label namespace trial pod-security.kubernetes.io/warn=restricted');
  await kubectl(
    'create -f -',
    JSON.stringify({ apiVersion: 'v1', kind: 'List', items: [...nodes(), ...storage()] }),
  );
}

const nodes = (): readonly object[] =>
  ZONES.map((zone, at) => ({
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: `node-${at}`, labels: { 'kubernetes.io/hostname': `node-${at}`, [ZONE]: zone } },
    status: { capacity: { cpu: zone === 'a' ? 8 : 4, memory: '8Gi', pods: 10 } },
  }));

/** As in clouds, a claim is bound when its first pod is scheduled. */
const storage = (): readonly object[] => [
  {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name: 'late', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
    provisioner: 'kubernetes.io/no-provisioner',
    volumeBindingMode: 'WaitForFirstConsumer',
  },
  ...Array.from({ length: VOLUMES }, (_, at) => ({
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: `volume-${at}` },
    spec: {
      storageClassName: 'late',
      accessModes: ['ReadWriteOnce'],
      capacity: { storage: '50Gi' },
      hostPath: { path: `/volume-${at}` },
    },
  })),
];

/** Cheaper than `kubectl`. `path` is below the namespace. */
export async function api<Answer>(path: string, method = 'GET', body?: object): Promise<Answer> {
  const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
  const text = body === undefined ? '' : JSON.stringify(body);
  const headers = {
    authorization: `Bearer ${token}`,
    'content-type': type,
    'content-length': Buffer.byteLength(text),
  };
  const group = path.startsWith('statefulsets') ? 'apis/apps' : 'api';
  const asked = request(`https://127.0.0.1:6443/${group}/v1/namespaces/trial/${path}`, {
    agent,
    method,
    headers,
  });
  const [response] = await once(asked.end(text), 'response');
  return (await json(response)) as Answer; // The caller knows what it has asked for.
}

/** Fails on a warning, too, such as that of a Pod Security Standard. */
export async function kubectl(words: string, input = ''): Promise<string> {
  return toolOutput('kubectl', ['--warnings-as-errors', ...words.split(' ')], { input, withinMs: 600_000 });
}
