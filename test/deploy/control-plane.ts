/**
 * Kubernetes' own API server, controllers and scheduler, in a network namespace that has no way out. They end with that
 * namespace.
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

/** The address of the trial's own network namespace, where nodes reach the API server. */
export const HOST_ADDRESS = '10.9.0.1';

/** By the host's clock, for a wait of kubectl or Helm. Under emulation, an update of five pods takes many minutes. */
export const WAIT_MS_MAX = 60 * 60_000;

export const VOLUMES = Array.from({ length: 12 }, (_, at) => `volume-${at}`);

const CONTROLLERS =
  'statefulset job endpointslice serviceaccount garbage-collector persistentvolume-binder persistentvolumeclaim-protection';

const token = randomUUID();
let agent: Agent;

/** From then on `kubectl` and `helm` talk to it, and to no other. `placeOf` says where a volume is, as its spec does. */
export async function startControlPlane(dir: string, placeOf: (volume: string) => object): Promise<void> {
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
    'advertise-address': HOST_ADDRESS,
    'kubelet-preferred-address-types': 'InternalIP',
    'cert-dir': dir,
    'min-request-timeout': '86400',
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
    `set-cluster own --server=https://${HOST_ADDRESS}:6443 --certificate-authority=${join(dir, 'apiserver.crt')}`,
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
  await create(storage(placeOf));
}

export const create = (items: readonly object[]): Promise<string> =>
  kubectl('create -f -', JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));

/** As in clouds, a claim is bound when its first pod is scheduled. */
const storage = (placeOf: (volume: string) => object): readonly object[] => [
  {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name: 'late', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
    provisioner: 'kubernetes.io/no-provisioner',
    volumeBindingMode: 'WaitForFirstConsumer',
  },
  ...VOLUMES.map((name) => ({
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name },
    spec: {
      storageClassName: 'late',
      accessModes: ['ReadWriteOnce'],
      capacity: { storage: '50Gi' },
      ...placeOf(name),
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
  const asked = request(`https://${HOST_ADDRESS}:6443/${group}/v1/namespaces/trial/${path}`, {
    agent,
    method,
    headers,
  });
  const [response] = await once(asked.end(text), 'response');
  return (await json(response)) as Answer; // The caller knows what it has asked for.
}

/** In base64. */
export const secretOf = async (name: string): Promise<Record<string, string>> =>
  (await api<{ data: Record<string, string> }>(`secrets/${name}`)).data;

/** Fails on a warning, too, such as that of a Pod Security Standard. */
export async function kubectl(words: string, input = ''): Promise<string> {
  return toolOutput('kubectl', ['--warnings-as-errors', ...words.split(' ')], {
    input,
    withinMs: WAIT_MS_MAX,
  });
}
