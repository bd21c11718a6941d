/** The chart as an operator uses it, with clients that write meanwhile. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import type { Status } from '../../src/common/message/admin.ts';
import type { ManualStep } from '../support/manual-step.ts';
import { pause, until } from '../support/processes/program.ts';
import { runTool, toolOutput } from '../support/processes/tools.ts';
import { api, kubectl } from './control-plane.ts';
import { Kubelet, SERVICE_ADDRESS, SERVICE_HOST } from './kubelet.ts';
import { Load } from './load.ts';
import { type Node, secretOf } from './pod.ts';

const CHART = ['piazza', 'deploy/helm/piazza'];
const VALUES = 'image.repository=piazza,backup.enabled=true,backup.keep=3,zones.fromNode=true';
const COMMAND_MS_MAX = 10_000;

export const say = (text: string): void =>
  console.log(`${(performance.now() / 1_000).toFixed(0).padStart(4)} s  ${text}`);

export const slowly = (
  what: string,
  holds: () => boolean | Promise<boolean>,
  withinMs = 300_000,
): Promise<void> => until(what, () => pause(1_000).then(holds), { withinMs });

interface Expected {
  /** The ordinals of the pods that have stopped with the consent of /safez, in their order. */
  readonly stops?: readonly number[];
  /** No client has seen an error. */
  readonly isSmooth?: boolean;
  readonly isUpdated?: boolean;
}

interface Listed {
  readonly metadata: { deletionTimestamp?: string; labels: Record<string, string> };
  readonly status: { conditions?: { type: string; status: string }[] };
}

export class Release {
  readonly node: Node;
  readonly kubelet: Kubelet;
  readonly #isTls: boolean;
  #load: Load | undefined;

  constructor(node: Node, isTls: boolean) {
    this.node = node;
    this.kubelet = new Kubelet(node);
    this.#isTls = isTls;
  }

  async install(more: readonly string[]): Promise<void> {
    await this.kubelet.serve(6379);
    void this.kubelet.watch();
    const values = ['--set', [VALUES, ...(this.#isTls ? ['tls.existingSecret=tls'] : []), ...more].join()];
    for (const others of [
      'machines=1,antiAffinity=preferred,zones.spread=none',
      'zones.spread=required,monitoring.dashboard=text,service.type=LoadBalancer',
    ])
      await kubectl(
        'apply --dry-run=server -f -',
        await toolOutput('helm', ['template', ...CHART, ...values, '--set', others]),
      );
    await toolOutput('helm', ['install', ...CHART, ...values, '--wait'], { withinMs: 300_000 });
    const password = atob((await secretOf('piazza'))['password']);
    const tls = this.#isTls
      ? { ca: readFileSync(join(this.node.dir, 'c')), servername: SERVICE_HOST }
      : undefined;
    // A pod that stops closes its connections. The library opens another, and no command may fail for it.
    const options = { host: SERVICE_ADDRESS, password, tls, commandTimeout: COMMAND_MS_MAX };
    this.#load = new Load(() => new Redis(options).on('error', () => undefined));
  }

  async upgrade(values: string): Promise<void> {
    await toolOutput('helm', upgradeWith(values));
  }

  async refuses(values: string, why: RegExp): Promise<void> {
    const { status, err } = await runTool('helm', upgradeWith(values));
    expect({ status }, values).to.deep.equal({ status: 1 });
    expect(err).to.match(why);
    say(`${values} is refused: ${err.trim().replace(/^.*?\): /, '')}`);
  }

  /** Runs a command of the manual, and expects the output that the page shows. */
  async follow({ line, args, output }: ManualStep): Promise<string> {
    const printed = await (line.startsWith('helm ') ? toolOutput('helm', args) : this.#kubectl(args));
    expect(printed, `${line}\n${printed}`).to.match(output);
    return printed;
  }

  async status(): Promise<Status> {
    return JSON.parse(
      await this.#exec('piazza-0', ['piazza-client', '--connect', 'piazza:6379', 'status', '--json']),
    );
  }

  /** `kubectl exec POD -- …` needs a real kubelet, so the stand-in runs that command itself. */
  #kubectl(args: readonly string[]): Promise<string> {
    return args[0] === 'exec' ? this.#exec(args[1], args.slice(3)) : kubectl(args.join(' '));
  }

  /** The pods and the certificate know the Service only by its full name. */
  #exec(pod: string, words: readonly string[]): Promise<string> {
    const tls = this.#isTls ? ['--tls', '--tls-ca', '/etc/piazza/tls/ca.crt'] : [];
    const service = [`${SERVICE_HOST}:6379`, ...tls];
    return this.kubelet.podOf(pod).exec(words.flatMap((word) => (word === 'piazza:6379' ? service : word)));
  }

  /** Waits until the controller has nothing left to do, and the cluster is safe. */
  async check(what: string, { stops, isSmooth = false, isUpdated = true }: Expected): Promise<void> {
    await slowly(`settled: ${what}`, () => isSettled(isUpdated));
    expect(await this.kubelet.podOf('piazza-0').exec(['piazza-probe', '/safez', '200'])).to.equal('ok\n');
    const expected = stops?.map((ordinal) => ({ name: `piazza-${ordinal}`, said: 'ok', status: 0 }));
    const stopped = this.kubelet.stops.splice(0);
    if (expected !== undefined) expect(stopped, what).to.deep.equal(expected);
    if (isSmooth) expect(this.#load?.errors, what).to.deep.equal([]);
    say(`${what}: ${await this.#load?.check()}`);
  }
}

const upgradeWith = (values: string): readonly string[] => [
  'upgrade',
  ...CHART,
  '--reuse-values',
  '--set',
  values,
];

async function isSettled(isUpdated: boolean): Promise<boolean> {
  const { metadata, spec, status } = await api<{
    metadata: { generation: number };
    spec: { replicas: number };
    status: Record<string, unknown>;
  }>('statefulsets/piazza');
  const { items } = await api<{ items: Listed[] }>('pods?labelSelector=app.kubernetes.io/component=server');
  const isDone = ({
    metadata: { deletionTimestamp, labels },
    status: { conditions = [] },
  }: Listed): boolean =>
    deletionTimestamp === undefined &&
    conditions.some((one) => one.type === 'Ready' && one.status === 'True') &&
    (!isUpdated || labels['controller-revision-hash'] === status['updateRevision']);
  return (
    status['observedGeneration'] === metadata.generation &&
    status['availableReplicas'] === spec.replicas &&
    items.length === spec.replicas &&
    items.every(isDone)
  );
}
