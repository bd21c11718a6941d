/**
 * One run from its begin to its verdict.
 *
 *     start ─► healthy ─► clients ─► faults ─► all healed ─► healthy ─► every key is read ─► judged
 */
import { existsSync } from 'node:fs';

import { prng } from '../../src/common/util/prng.ts';
import { PATIENCE_MS, pause, until } from '../support/processes/program.ts';
import { hasTool } from '../support/processes/tools.ts';
import { attack, type Outcome } from './attack.ts';
import { Clients } from './clients.ts';
import { Cluster } from './cluster.ts';
import { Documents } from './documents.ts';
import { type Fault, type FaultDeps } from './fault.ts';
import { choiceOf, faultsNamed, nameOf, type Skipped, usualFaults } from './faults.ts';
import { prepareClocks } from './faults/clock.ts';
import { smallDisksOf } from './faults/disk-full.ts';
import { disksOf } from './faults/power.ts';
import { diskForEachSlave } from './faults/sick.ts';
import { History } from './history.ts';
import type { RunPlan } from './plan.ts';
import { conclude, type Ending, keep } from './report.ts';
import { RespClient } from './resp-client.ts';
import { scheduleOf, type Strike } from './schedule.ts';
import { Story } from './story.ts';
import { Transfers } from './transfers/transfers.ts';
import { joinAndDrain } from './visitor.ts';
import { Workload } from './workload.ts';

export interface Trial {
  readonly plan: RunPlan;
  readonly dir: string;
  /** Why there is no room of our own; undefined: there is. */
  readonly noRoom: string | undefined;
}

/** Everything is up, and a few thousand small keys take seconds to repair. A cluster that takes so long is stuck. */
const HEAL_MS = 60_000;

/** Clients go on for a while on what has been repaired, and on a slow machine until they have so many replies. */
const AFTERMATH_MS = 1_500;
const AFTERMATH_REPLIES = 200;

/** Whether all was well. */
export async function perform({ plan, dir, noRoom }: Trial): Promise<boolean> {
  const story = new Story();
  const slaves = Array.from({ length: plan.slaves }, (_, at) => `s${at + 1}`);
  const coordination = Array.from({ length: plan.servers }, (_, at) => `c${at + 1}`);
  const deps: FaultDeps = {
    replicas: plan.replicas,
    durability: plan.durability,
    coordination,
    slaves,
    noRoom,
    hasTool,
    hasFile: existsSync,
  };
  const named = plan.faults.length === 0 ? usualFaults : faultsNamed(plan.faults);
  const { had, skipped } = choiceOf(
    named.filter(({ only = plan.program }) => only === plan.program),
    deps,
  );
  const servers =
    plan.program === 'piazza-server'
      ? `${plan.slaves} machines`
      : `${plan.servers} coordination servers, ${plan.slaves} slaves`;
  story.tell(
    `seed ${plan.seed}, ${servers}, ${plan.replicas} copies, ${plan.replication}; ${had.map(nameOf).join(', ')}`,
  );
  tellSkipped(story, skipped);
  const cluster = await clusterOf({ plan, dir, noRoom }, { faults: had, deps, story });
  const history = new History();
  try {
    cluster.start();
    await cluster.isWhole(PATIENCE_MS);
    story.tell('healthy; clients begin');
    const loads = [
      ...(plan.transfers === undefined ? [] : [new Transfers(cluster, history, plan)]),
      ...(plan.transfers === 'alone' ? [] : [usualLoad({ plan, cluster, history, story })]),
    ];
    const visits = cluster.visitors.map((visitor) =>
      joinAndDrain(cluster, visitor, plan.seconds * 1_000).catch((error: unknown) =>
        story.finding(String(error)),
      ),
    );
    const outcome = await attacked({ plan, story, cluster, had, deps });
    await Promise.all(visits);
    await recovers(cluster, story);
    await aftermath(history, story);
    await Promise.all(loads.map((load) => load.finish()));
    if (plan.maxmemory !== undefined) await tellEvictions(cluster, story);
    await cluster.end();
    return await conclude({ plan, dir, story, cluster, history, skipped, outcome });
  } catch (error) {
    story.finding(error instanceof Error ? (error.stack ?? error.message) : String(error));
    keep({ plan, dir, story, history });
    return false;
  } finally {
    await cluster.end();
  }
}

function usualLoad({
  plan,
  cluster,
  history,
  story,
}: Pick<Ending, 'plan' | 'cluster' | 'history' | 'story'>): { finish(): Promise<void> } {
  const clients = new Clients({
    cluster,
    history,
    workload: new Workload(prng(plan.seed)),
    seed: plan.seed,
    replication: plan.replication,
    isCache: plan.maxmemory !== undefined,
  });
  clients.start();
  const documents = plan.hasDocuments && new Documents(cluster, story);
  return {
    async finish() {
      await clients.stop();
      await documents?.finish();
      story.tell('clients have ended; every key is read');
      for (const unread of await clients.readAll()) story.finding(`could not be read in the end: ${unread}`);
    },
  };
}

async function tellEvictions({ gateways }: Cluster, story: Story): Promise<void> {
  const client = new RespClient(gateways);
  const heard = await client.ask(['INFO'], PATIENCE_MS);
  client.end();
  const fields = JSON.stringify(heard).match(/(used_memory|maxmemory|evicted_keys):\d+/g);
  story.tell(`as a cache: ${fields?.join(', ') ?? JSON.stringify(heard)}`);
}

function tellSkipped(story: Story, skipped: readonly Skipped[]): void {
  for (const { name, why } of skipped) story.tell(`SKIPPED ${name}: ${why}`);
}

async function clusterOf(
  { plan, dir, noRoom }: Trial,
  {
    faults,
    deps,
    story,
  }: { readonly faults: readonly Fault[]; readonly deps: FaultDeps; readonly story: Story },
): Promise<Cluster> {
  const names = faults.map(nameOf);
  const hasPower = names.some((name) => name.startsWith('power'));
  const visitors =
    plan.transfers !== undefined && plan.program !== 'piazza-server' ? [`s${plan.slaves + 1}`] : [];
  const cluster = await Cluster.prepare({
    ...plan,
    dir,
    coordination: deps.coordination,
    slaves: [...deps.slaves, ...visitors],
    visitors,
    hasNetwork: noRoom === undefined,
    hasNames: faults.some(({ takes }) => takes === 'names'),
    hasSlowFlushes: faults.some(({ takes }) => takes === 'flushes'),
    isScrubbedOften: names.some((name) => name.startsWith('sick-damage')),
    disks: new Map([
      ...(faults.some(({ takes }) => takes === 'small-disk') ? diskForEachSlave(deps) : []),
      ...(hasPower ? disksOf(deps) : []),
      ...(names.includes('disk-full') ? smallDisksOf(deps) : []),
    ]),
    finding: (text) => story.finding(text),
    tell: (text) => story.tell(text),
  });
  if (names.includes('clock-jump')) prepareClocks(cluster, deps);
  return cluster;
}

async function attacked(one: {
  readonly plan: RunPlan;
  readonly story: Story;
  readonly cluster: Cluster;
  readonly had: readonly Fault[];
  readonly deps: FaultDeps;
}): Promise<Outcome> {
  const { plan, cluster, had, deps, story } = one;
  const shapes = had.map((fault) => ({
    ...fault.shape,
    ...(fault.among === undefined ? {} : { among: fault.among(deps) }),
  }));
  const lengthMs = plan.seconds * 1_000;
  const schedule: readonly Strike[] = scheduleOf({
    seed: plan.seed,
    lengthMs,
    coordination: deps.coordination,
    slaves: deps.slaves,
    replicas: plan.replicas,
    shapes,
  });
  const outcome = await attack({ cluster, faults: had, schedule, lengthMs });
  story.tell('every fault is healed');
  return outcome;
}

async function aftermath({ counts }: History, story: Story): Promise<void> {
  const due = counts.answered + AFTERMATH_REPLIES;
  await pause(AFTERMATH_MS);
  await until('serving again', () => counts.answered >= due, { withinMs: HEAL_MS }).catch((error: unknown) =>
    story.finding(String(error)),
  );
}

async function recovers(cluster: Cluster, story: Story): Promise<void> {
  const began = performance.now();
  try {
    await cluster.isWhole(HEAL_MS);
    story.tell(`healthy ${((performance.now() - began) / 1_000).toFixed(1)} s after the last fault`);
  } catch (error) {
    story.finding(error instanceof Error ? error.message : String(error));
  }
}
