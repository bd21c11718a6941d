/** What the nodes do: they run the pods that the scheduler gives them, with probes and hooks, DNS that lags, and the Service. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';

import { pause } from '../support/processes/program.ts';
import { api, HOST_ADDRESS } from './control-plane.ts';
import { type Node, Pod, type PodObject, type Probe } from './pod.ts';
import { type Nodes, SERVICE_HOST, type Stop } from './release.ts';

export const SERVICE_ADDRESS = HOST_ADDRESS;

const DOMAIN = 'trial.svc.cluster.local';

/** Until then the name of a new pod has no address, or that of the pod before. */
const DNS_LAG_MS = 4_000;
const ENDPOINTS_LAG_MS = 1_000;
const LOOK_MS = 500;

/** Between SIGTERM and SIGKILL, even if the hook has used all the time. */
const GRACE_MS_MIN = 2_000;

export class Kubelet implements Nodes {
  /** By name. */
  readonly running = new Map<string, Pod>();
  /** In the order in which the servers have ended. */
  readonly stops: Stop[] = [];
  readonly #node: Node;
  readonly #names = new Map<string, string>();
  readonly #ready = new Set<Pod>();
  readonly #seen = new Set<string>();
  /** The pods whose node is down. */
  readonly #down = new Set<string>();
  #objects: readonly PodObject[] = [];
  #turn = 0;

  constructor(node: Node) {
    this.#node = node;
    this.#publish('localhost', '127.0.0.1');
    this.#publish(SERVICE_HOST, SERVICE_ADDRESS);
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

  async watch(): Promise<never> {
    for (; ; await pause(LOOK_MS)) {
      this.#objects = (await api<{ items: PodObject[] }>('pods')).items;
      for (const object of this.#objects) {
        if (object.spec.nodeName === undefined || this.#seen.has(object.metadata.uid)) continue;
        this.#seen.add(object.metadata.uid);
        void (object.spec.subdomain === undefined ? this.#runJob(object) : this.#runServer(object));
      }
    }
  }

  serviceAddress = (): Promise<string> => Promise.resolve(SERVICE_ADDRESS);

  exec = (name: string, words: readonly string[]): Promise<string> => this.podOf(name).exec(words);

  podOf(name: string): Pod {
    const pod = this.running.get(name);
    if (pod === undefined) throw new Error(`${name} does not run`);
    return pod;
  }

  /** The pod vanishes without a word. Returns what starts its node again. */
  async loseNodeOf(name: string): Promise<() => void> {
    const pod = this.podOf(name);
    this.#down.add(name);
    await pod.unplug();
    pod.signal('SIGKILL');
    while (this.running.has(name)) await pause(LOOK_MS);
    return () => this.#down.delete(name);
  }

  async #runJob(object: PodObject): Promise<void> {
    const pod = new Pod(object, this.#node);
    await pod.start();
    await report(pod, (await pod.ended) === 0 ? 'Succeeded' : 'Failed', false);
  }

  /** Starts the container again whenever it ends, until the pod is deleted. */
  async #runServer(object: PodObject): Promise<void> {
    const { name, uid } = object.metadata;
    const deletion = (): number | undefined =>
      this.#objects.find(({ metadata }) => metadata.uid === uid)?.metadata.deletionGracePeriodSeconds;
    while (deletion() === undefined) {
      const pod = new Pod(object, this.#node);
      await pod.start();
      this.running.set(name, pod);
      setTimeout(() => this.#publish(`${name}.${object.spec.subdomain}.${DOMAIN}`, pod.address), DNS_LAG_MS);
      const graceSeconds = await this.#probe(pod, deletion);
      setTimeout(() => this.#ready.delete(pod), ENDPOINTS_LAG_MS);
      if (graceSeconds !== undefined) this.stops.push(await stop(pod, graceSeconds));
      else if (!this.#down.has(name)) throw new Error(`${name} has ended with status ${await pod.ended}`);
      await pod.unplug();
      await report(pod, 'Running', false);
      this.running.delete(name);
      while (this.#down.has(name)) await pause(LOOK_MS);
    }
    await api(`pods/${name}`, 'DELETE', { gracePeriodSeconds: 0, preconditions: { uid } });
  }

  /** Resolves with the grace period when the container is to stop, or with undefined if it has ended. */
  async #probe(pod: Pod, deletion: () => number | undefined): Promise<number | undefined> {
    const { startupProbe, livenessProbe, readinessProbe } = pod.container;
    if (!startupProbe || !livenessProbe || !readinessProbe) throw new Error('a probe is missing');
    const now: { isOver: boolean; failed?: Probe } = { isOver: false };
    void pod.ended?.then(() => (now.isOver = true));
    const repeat = async (probe: Probe, tell: (isWell: boolean) => unknown): Promise<void> => {
      for (let failures = 0; !now.isOver; await pause(probe.periodSeconds * 1_000)) {
        failures = (await pod.passes(probe)) ? 0 : failures + 1;
        if (!now.isOver && (failures === 0 || failures >= probe.failureThreshold)) await tell(failures === 0);
      }
    };
    void (async () => {
      await report(pod, 'Running', false);
      while (!now.isOver && !(await pod.passes(startupProbe)))
        await pause(startupProbe.periodSeconds * 1_000);
      void repeat(livenessProbe, (isWell) => isWell || (now.failed = livenessProbe));
      void repeat(readinessProbe, (isWell) => this.#setReady(pod, isWell));
    })();
    while (!now.isOver && now.failed === undefined && deletion() === undefined) await pause(LOOK_MS);
    if (now.isOver) return undefined;
    now.isOver = true;
    return deletion() ?? now.failed?.terminationGracePeriodSeconds ?? pod.graceSeconds;
  }

  async #setReady(pod: Pod, isReady: boolean): Promise<void> {
    if (isReady === this.#ready.has(pod)) return;
    if (isReady) this.#ready.add(pod);
    else this.#ready.delete(pod);
    await report(pod, 'Running', isReady);
  }

  #publish(name: string, address: string): void {
    this.#names.set(name, address);
    // In place, because it is mounted, and never empty.
    const lines = [...this.#names].map(([host, at]) => `${at.padEnd(15)} ${host}\n`);
    writeFileSync(join(this.#node.dir, 'hosts'), lines.join(''), { flag: this.#names.size > 1 ? 'r+' : 'w' });
  }
}

function report({ name }: Pod, phase: string, isReady: boolean): Promise<unknown> {
  const ready = { type: 'Ready', status: isReady ? 'True' : 'False', lastTransitionTime: new Date() };
  return api(`pods/${name}/status`, 'PATCH', { status: { phase, conditions: [ready] } });
}

/** The hook, SIGTERM and SIGKILL, within one grace period. */
async function stop(pod: Pod, graceSeconds: number): Promise<Stop> {
  const over = pause(graceSeconds * 1_000).then(() => undefined);
  const hook = pod.exec(pod.container.lifecycle?.preStop.exec.command ?? []).catch(String);
  const said = (await Promise.race([hook, over]))?.trim() ?? '';
  pod.signal('SIGTERM');
  const status = await Promise.race([
    pod.ended,
    Promise.all([over, pause(GRACE_MS_MIN)]).then(() => undefined),
  ]);
  if (status === undefined) pod.signal('SIGKILL');
  await pod.ended;
  return { name: pod.name, said, status: status ?? undefined };
}
