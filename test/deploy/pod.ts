/**
 * A pod, as a kubelet would run it: the image as a read-only root, without privileges, as process 1, with an address that nobody has
 * had before. It follows the spec that the API server has stored, as far as the chart uses it.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { get as getHttp } from 'node:http';
import { get as getHttps } from 'node:https';
import { join } from 'node:path';

import { toolOutput } from '../support/processes/tools.ts';
import { api, secretOf } from './control-plane.ts';

export interface Probe {
  readonly httpGet: { path: string; port: string; scheme: string };
  readonly periodSeconds: number;
  readonly timeoutSeconds: number;
  readonly failureThreshold: number;
  readonly terminationGracePeriodSeconds?: number;
}

interface Container extends Partial<Record<'startupProbe' | 'livenessProbe' | 'readinessProbe', Probe>> {
  readonly command?: string[];
  readonly args?: string[];
  readonly env?: { name: string; value?: string; valueFrom?: { fieldRef: { fieldPath: string } } }[];
  readonly ports?: { name: string; containerPort: number }[];
  readonly volumeMounts: { name: string; mountPath: string }[];
  readonly lifecycle?: { preStop: { exec: { command: string[] } } };
}

interface PodSpec {
  readonly nodeName?: string;
  readonly subdomain?: string;
  readonly terminationGracePeriodSeconds: number;
  readonly containers: [Container];
  readonly securityContext: { runAsUser: number; fsGroup: number };
  readonly volumes: {
    name: string;
    persistentVolumeClaim?: { claimName: string };
    secret?: { secretName: string; defaultMode: number; items?: { key: string; path: string }[] };
  }[];
}

export interface PodObject {
  readonly metadata: {
    name: string;
    uid: string;
    labels: Record<string, string>;
    deletionGracePeriodSeconds?: number;
  };
  readonly spec: PodSpec;
}

/** What all pods share. */
export interface Node {
  /** It has the file `hosts`, which stands for the DNS. */
  readonly dir: string;
  readonly image: { root: string; Entrypoint: string[]; Env: string[]; WorkingDir: string };
}

const quoted = (word: string): string => `'${word.replaceAll("'", `'\\''`)}'`;

async function folderOf(claim: string, { dir }: Node): Promise<string> {
  return join(
    dir,
    (await api<{ spec: { volumeName: string } }>(`persistentvolumeclaims/${claim}`)).spec.volumeName,
  );
}

let pods = 1;

export class Pod {
  readonly number = (pods += 1);
  readonly address = `10.9.0.${this.number}`;
  readonly name: string;
  readonly container: Container;
  readonly #spec: PodSpec;
  readonly #env: ReadonlyMap<string, string>;
  readonly #node: Node;
  #child: ChildProcess | undefined;
  /** With its exit status. */
  ended: Promise<number | null> | undefined;

  constructor({ metadata, spec }: PodObject, node: Node) {
    this.name = metadata.name;
    [this.container] = spec.containers;
    this.#spec = spec;
    this.#node = node;
    const fieldOf = (path = ''): string =>
      ({ 'metadata.name': this.name, 'status.podIP': this.address })[path] ??
      metadata.labels[path.split("'")[1]] ??
      '';
    const { env = [] } = this.container;
    this.#env = new Map(
      env.map(({ name, value, valueFrom }) => [name, value ?? fieldOf(valueFrom?.fieldRef.fieldPath)]),
    );
  }

  async start(): Promise<void> {
    const [net, { dir, image }] = [`pod${this.number}`, this.#node];
    const wiring = `ip netns add ${net}; ip link add ${net} type veth peer name eth0 netns ${net}
      ip link set ${net} master pods up; ip -n ${net} addr add ${this.address}/24 dev eth0
      ip -n ${net} link set eth0 up; ip -n ${net} link set lo up`;
    await toolOutput('sh', ['-ec', wiring]);
    const { command = image.Entrypoint, args = [], volumeMounts } = this.container;
    const expanded = (all: string, name?: string): string =>
      name === undefined ? '$' : (this.#env.get(name) ?? all);
    const words = [...command, ...args].map((word) => word.replaceAll(/\$\$|\$\((\w+)\)/g, expanded));
    const mounts = await Promise.all(
      volumeMounts.map(async ({ name, mountPath }) => [await this.#volume(name), mountPath]),
    );
    const script = [
      `hostname ${this.name}; mount --bind ${image.root} ${image.root}; cd ${image.root}`,
      ...mounts.map(([from, to]) => `mkdir -p .${to}; mount --bind ${from} .${to}`),
      `mkdir -p proc dev; touch etc/hosts; mount --bind ${dir}/hosts etc/hosts`,
      'mount -t proc proc proc; mount --rbind /dev dev; mount -o remount,bind,ro .',
      `exec ${this.#inside(words).map(quoted).join(' ')}`,
    ];
    const log = openSync(join(dir, `${this.name}.log`), 'a');
    const namespaces = [`--net=/run/netns/${net}`, 'unshare', '--mount', '--uts', '--pid', '--fork'];
    this.#child = spawn('nsenter', [...namespaces, 'sh', '-ec', script.join('\n')], {
      stdio: ['ignore', log, log],
    });
    this.ended = once(this.#child, 'exit').then(([status]) => status as number | null);
  }

  /** As `kubectl exec` does. Rejects unless it ends with status 0. */
  exec(words: readonly string[]): Promise<string> {
    return toolOutput('nsenter', ['--all', '--target', `${this.#pid}`, ...this.#inside(words)], {
      withinMs: 660_000,
    });
  }

  signal(signal: NodeJS.Signals): void {
    process.kill(this.#pid, signal);
  }

  async unplug(): Promise<void> {
    await toolOutput('ip', ['link', 'set', `pod${this.number}`, 'down']);
  }

  async passes({ httpGet: { path, port: name, scheme }, timeoutSeconds }: Probe): Promise<boolean> {
    const port = this.container.ports?.find((one) => one.name === name)?.containerPort;
    const signal = AbortSignal.timeout(timeoutSeconds * 1_000);
    const options = { host: this.address, port, path, signal, agent: false, rejectUnauthorized: false };
    const asked = (scheme === 'HTTPS' ? getHttps : getHttp)(options).on('error', () => undefined);
    return once(asked, 'response').then(
      ([response]) => response.resume().statusCode === 200,
      () => false,
    );
  }

  get graceSeconds(): number {
    return this.#spec.terminationGracePeriodSeconds;
  }

  get #pid(): number {
    const pid = this.#child?.pid;
    const child = Number(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'));
    if (child <= 0) throw new Error(`${this.name} does not run`);
    return child;
  }

  #inside(words: readonly string[]): readonly string[] {
    const { root, Env, WorkingDir } = this.#node.image;
    const { runAsUser, fsGroup } = this.#spec.securityContext;
    const env = [...this.#env].map(([name, value]) => `${name}=${value}`);
    const user = `--userspec=${runAsUser}:${fsGroup}`;
    return ['chroot', user, root, 'env', '-i', '-C', WorkingDir, ...Env, ...env, ...words];
  }

  /** It belongs to root and to the `fsGroup`. A claim outlives its pod. */
  async #volume(name: string): Promise<string> {
    const { secret, persistentVolumeClaim: claim } =
      this.#spec.volumes.find((volume) => volume.name === name) ?? {};
    const folder = claim
      ? await folderOf(claim.claimName, this.#node)
      : join(this.#node.dir, `${name}-${this.name}`);
    const { fsGroup } = this.#spec.securityContext;
    const mask = process.umask(0);
    mkdirSync(folder, { recursive: true, mode: 0o770 });
    process.umask(mask);
    chownSync(folder, 0, fsGroup);
    if (secret === undefined) return folder;
    const data = await secretOf(secret.secretName);
    for (const { key, path } of secret.items ?? Object.keys(data).map((one) => ({ key: one, path: one }))) {
      writeFileSync(join(folder, path), data[key], { encoding: 'base64', mode: secret.defaultMode });
      chownSync(join(folder, path), 0, fsGroup);
    }
    return folder;
  }
}
