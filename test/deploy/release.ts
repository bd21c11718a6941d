/** The chart as an operator uses it, with clients that write meanwhile. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import type { Status } from '../../src/common/message/admin.ts';
import type { ManualStep } from '../support/manual-step.ts';
import { pause, until } from '../support/processes/program.ts';
import { runTool, toolOutput } from '../support/processes/tools.ts';
import { api, kubectl, secretOf } from './control-plane.ts';
import { Load } from './load.ts';
import { say } from './say.ts';

export const SERVICE_HOST = 'piazza.trial.svc.cluster.local';

const CHART = ['piazza', 'deploy/helm/piazza'];
const VALUES = 'image.repository=piazza,backup.enabled=true,backup.keep=3,zones.fromNode=true';

export const slowly = (
  what: string,
  holds: () => boolean | Promise<boolean>,
  withinMs: number,
): Promise<void> => until(what, () => pause(1_000).then(holds), { withinMs });

export interface Stop {
  readonly name: string;
  /** By its hook. A real kubelet does not tell. */
  readonly said?: string;
  /** Undefined if it was killed. */
  readonly status: number | undefined;
}

/** What runs the pods: a real kubelet, or the imitation of several. */
export interface Nodes {
  /** In the order in which the servers have ended. */
  readonly stops: Stop[];
  serviceAddress(): Promise<string>;
  exec(pod: string, words: readonly string[]): Promise<string>;
}

export interface Setup {
  /** For the certificate. */
  readonly dir: string;
  readonly isTls: boolean;
  /** The pause between a client's writes, and the longest wait for one of them. */
  readonly everyMs: number;
  readonly commandMsMax: number;
  /** The longest wait for the installation, or for the pods after a change. */
  readonly settleMsMax: number;
}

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

export class Release<Its extends Nodes = Nodes> {
  readonly nodes: Its;
  readonly #setup: Setup;
  #load: Load | undefined;

  constructor(nodes: Its, setup: Setup) {
    this.nodes = nodes;
    this.#setup = setup;
  }

  async install(more: readonly string[]): Promise<void> {
    const { dir, isTls, everyMs, commandMsMax, settleMsMax } = this.#setup;
    const tls = isTls ? { ca: await createCertificate(dir), servername: SERVICE_HOST } : undefined;
    const values = ['--set', [VALUES, ...(isTls ? ['tls.existingSecret=tls'] : []), ...more].join()];
    for (const others of [
      'machines=1,antiAffinity=preferred,zones.spread=none',
      'zones.spread=required,monitoring.dashboard=text,service.type=LoadBalancer',
    ])
      await kubectl(
        'apply --dry-run=server -f -',
        await toolOutput('helm', ['template', ...CHART, ...values, '--set', others]),
      );
    await toolOutput('helm', ['install', ...CHART, ...values, '--wait', `--timeout=${settleMsMax}ms`], {
      withinMs: settleMsMax,
    });
    const password = atob((await secretOf('piazza'))['password']);
    // A pod that stops closes its connections. The library opens another, and no command may fail for it.
    const options = { host: await this.nodes.serviceAddress(), password, tls, commandTimeout: commandMsMax };
    this.#load = new Load(() => new Redis(options).on('error', () => undefined), everyMs);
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

  #kubectl(args: readonly string[]): Promise<string> {
    return args[0] === 'exec' ? this.#exec(args[1], args.slice(3)) : kubectl(args.join(' '));
  }

  /** The pods and the certificate know the Service only by its full name. */
  #exec(pod: string, words: readonly string[]): Promise<string> {
    const tls = this.#setup.isTls ? ['--tls', '--tls-ca', '/etc/piazza/tls/ca.crt'] : [];
    const service = [`${SERVICE_HOST}:6379`, ...tls];
    return this.nodes.exec(
      pod,
      words.flatMap((word) => (word === 'piazza:6379' ? service : word)),
    );
  }

  /** Waits until the controller has nothing left to do, and the cluster is safe. */
  async check(what: string, { stops, isSmooth = false, isUpdated = true }: Expected): Promise<void> {
    await slowly(`settled: ${what}`, () => isSettled(isUpdated), this.#setup.settleMsMax);
    expect(await this.nodes.exec('piazza-0', ['piazza-probe', '/safez', '200'])).to.equal('ok\n');
    const expected = stops?.map((ordinal) => ({ name: `piazza-${ordinal}`, said: 'ok', status: 0 }));
    const stopped = this.nodes.stops.splice(0).map((stop) => ({ said: 'ok', ...stop }));
    if (expected !== undefined) expect(stopped, what).to.deep.equal(expected);
    await this.#load?.untilMore(10);
    if (isSmooth) expect(this.#load?.errors, what).to.deep.equal([]);
    say(`${what}: ${await this.#load?.check()}`);
  }
}

async function createCertificate(dir: string): Promise<Buffer> {
  const [key, certificate] = [join(dir, 'tls.key'), join(dir, 'tls.crt')];
  const options = `req -x509 -newkey rsa:2048 -nodes -subj /CN=piazza -addext subjectAltName=DNS:${SERVICE_HOST}`;
  await toolOutput('openssl', [...options.split(' '), '-keyout', key, '-out', certificate]);
  await kubectl(`create secret generic tls --from-file=${key},${certificate},ca.crt=${certificate}`);
  return readFileSync(certificate);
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
