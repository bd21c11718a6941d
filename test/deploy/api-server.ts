/** A kube-apiserver with its etcd, on the loopback of a network namespace that has no way out. It stores objects and runs nothing. */
import { spawn } from 'node:child_process';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { pause, until } from '../support/processes/program.ts';
import { toolOutput } from '../support/processes/tools.ts';

/** From then on `kubectl` and `helm` talk to it, and to no other. Returns what stops it. */
export async function startApiServer(dir: string): Promise<() => void> {
  const [key, tokens, token] = [join(dir, 'accounts.key'), join(dir, 'tokens.csv'), randomUUID()];
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2_048 });
  writeFileSync(key, privateKey.export({ type: 'pkcs1', format: 'pem' }));
  writeFileSync(tokens, `${token},admin,1,system:masters\n`);
  const options = {
    'etcd-servers': 'http://127.0.0.1:2379',
    'bind-address': '127.0.0.1',
    'advertise-address': '10.9.0.1',
    'cert-dir': dir,
    'token-auth-file': tokens,
    'service-cluster-ip-range': '10.96.0.0/24',
    'service-account-issuer': 'trial',
    'service-account-key-file': key,
    'service-account-signing-key-file': key,
  };
  const words = Object.entries(options).map(([name, value]) => `--${name}=${value}`);
  const servers = [
    spawn('etcd', ['--data-dir', join(dir, 'etcd')], { stdio: 'ignore' }),
    spawn('kube-apiserver', words, { stdio: 'ignore' }),
  ];
  process.env['KUBECONFIG'] = join(dir, 'kubeconfig');
  for (const line of [
    `set-cluster own --server=https://127.0.0.1:6443 --certificate-authority=${join(dir, 'apiserver.crt')}`,
    `set-credentials own --token=${token}`,
    'set-context own --cluster=own --user=own',
    'use-context own',
  ])
    await toolOutput('kubectl', ['config', ...line.split(' ')]);
  const isReady = () => pause(2_000).then(() => kubectl('get --raw /readyz').then(Boolean));
  await until('kube-apiserver', isReady, { withinMs: 180_000 });
  return () => servers.forEach((server) => server.kill('SIGKILL'));
}

/** Fails on a warning, too, such as that of a Pod Security Standard. */
export async function kubectl(words: string, input = ''): Promise<string> {
  return toolOutput('kubectl', ['--warnings-as-errors', ...words.split(' ')], { input });
}
