/** What Kubernetes does around the pods of the chart: DNS that lags, probes, the Service, and the rolling update. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';

import { pause, until } from '../support/processes/program.ts';
import { type Node, Pod, type PodSpec } from './pod.ts';

export const SERVICE_ADDRESS = '10.9.0.1';

/** Until then the name of a new pod has no address, or that of the pod before. */
const DNS_LAG_MS = 4_000;
const ENDPOINTS_LAG_MS = 1_000;

export interface Manifest {
  readonly metadata: { name: string; namespace: string };
  readonly spec: {
    serviceName: string;
    replicas: number;
    minReadySeconds: number;
    template: { spec: PodSpec };
  };
}

export class StatefulSet {
  readonly pods: Pod[] = [];
  readonly host: string;
  /** Counts for the pods that start from now on. */
  manifest: Manifest;
  readonly #node: Node;
  readonly #domain: string;
  readonly #names = new Map<string, string>();
  readonly #ready = new Set<Pod>();
  readonly #leaving = new Set<Pod>();
  #turn = 0;

  constructor(manifest: Manifest, node: Node) {
    this.manifest = manifest;
    this.#node = node;
    this.#domain = `${manifest.metadata.namespace}.svc.cluster.local`;
    this.host = `${manifest.metadata.name}.${this.#domain}`;
    this.#publish('localhost', '127.0.0.1');
    this.#publish(this.host, SERVICE_ADDRESS);
  }

  /** Gives each connection to the next pod that is ready. */
  async serve(port: number): Promise<void> {
    const server = createServer({ noDelay: true }, (client) => {
      const pod = [...this.#ready][(this.#turn += 1) % this.#ready.size] as Pod | undefined;
      if (pod === undefined) client.destroy();
      else pipeline(client, connect({ host: pod.address, port, noDelay: true }), client, () => undefined);
    });
    await once(server.listen(port, SERVICE_ADDRESS), 'listening');
  }

  /** Resolves when it is available. */
  async create(ordinal: number): Promise<void> {
    const { metadata, spec } = this.manifest;
    const pod = new Pod(`${metadata.name}-${ordinal}`, spec.template.spec, this.#node);
    this.pods[ordinal] = pod;
    await pod.start();
    setTimeout(
      () => this.#publish(`${pod.name}.${spec.serviceName}.${this.#domain}`, pod.address),
      DNS_LAG_MS,
    );
    void pod.ended?.then((status) => this.#check(pod, false, `has ended with status ${status}`));
    void this.#probe(pod);
    await until(`${pod.name} ready`, () => this.#ready.has(pod), { withinMs: 120_000 });
    await pause(spec.minReadySeconds * 1_000);
  }

  async delete(ordinal: number): Promise<void> {
    const pod = this.#leave(ordinal);
    const said = await pod.exec(pod.container.lifecycle?.preStop.exec.command ?? []);
    if (said !== 'ok\n') throw new Error(`${pod.name} would stop although: ${said}`);
    const status = await pod.end('SIGTERM');
    if (status !== 0) throw new Error(`${pod.name} has stopped with status ${status}`);
  }

  async lose(ordinal: number): Promise<void> {
    await this.#leave(ordinal).end('SIGKILL');
  }

  #leave(ordinal: number): Pod {
    const pod = this.pods[ordinal];
    this.#leaving.add(pod);
    setTimeout(() => this.#ready.delete(pod), ENDPOINTS_LAG_MS);
    return pod;
  }

  /** A pod that was ready must stay so, and alive, until it is deleted. */
  async #probe(pod: Pod): Promise<void> {
    const { startupProbe, livenessProbe, readinessProbe } = pod.container;
    if (!startupProbe || !livenessProbe || !readinessProbe) throw new Error('a probe is missing');
    while (!(await pod.passes(startupProbe))) await pause(startupProbe.periodSeconds * 1_000);
    for (let failures = 0; !this.#leaving.has(pod); await pause(readinessProbe.periodSeconds * 1_000)) {
      this.#check(pod, await pod.passes(livenessProbe), 'is not alive');
      failures = (await pod.passes(readinessProbe)) ? 0 : failures + 1;
      if (failures === 0 && !this.#leaving.has(pod)) this.#ready.add(pod);
      this.#check(
        pod,
        failures < readinessProbe.failureThreshold || !this.#ready.has(pod),
        'is no longer ready',
      );
    }
  }

  #check(pod: Pod, isWell: boolean, otherwise: string): void {
    if (!isWell && !this.#leaving.has(pod)) throw new Error(`${pod.name} ${otherwise}`);
  }

  #publish(name: string, address: string): void {
    this.#names.set(name, address);
    // In place, because it is mounted, and never empty.
    const lines = [...this.#names].map(([host, at]) => `${at.padEnd(15)} ${host}\n`);
    writeFileSync(join(this.#node.dir, 'hosts'), lines.join(''), { flag: this.#names.size > 1 ? 'r+' : 'w' });
  }
}
