/** A chain of three slaves on their benches: a is its head, b in the middle, c its tail. What they say goes a step at a time. */
import type { Replication } from '../../../src/common/replication.ts';
import { instant } from '../../../src/common/time.ts';
import { mayReadHere } from '../../../src/slave/serving/guards/authority.ts';
import { cluster, configuration, P, SETTINGS, type SlaveBench } from './slave-bench.ts';

export const CHAIN = { ...SETTINGS, replication: 'chain', replicas: 3 } as const;

export type Chain = readonly [SlaveBench, SlaveBench, SlaveBench];

/** Open, and everybody has everybody's promise. */
export const chainOfThree = (): Chain => threeSlaves('chain');

/** The same with any protocol. */
export function threeSlaves(replication: Replication): Chain {
  const slaves = cluster(configuration(3, 'abc'), {
    settings: { ...CHAIN, replication },
    logKeepBytes: 1 << 20,
  }) as unknown as Chain;
  renewLeases(slaves);
  return slaves;
}

/** Each asks the others for a promise, as the tick does. */
export function renewLeases(chain: readonly SlaveBench[]): void {
  for (const bench of chain) {
    bench.wait(200);
    bench.tick();
  }
  const pairs = chain.flatMap((from) => chain.filter((to) => to !== from).map((to) => [from, to] as const));
  for (const [from, to] of [...pairs, ...pairs]) pass(from, to);
}

/** What one has said to the other arrives; nobody's disk does anything. */
export function pass(from: SlaveBench, to: SlaveBench): void {
  const arriving = from.sent.filter((sent) => sent.to === to.name);
  from.sent = from.sent.filter((sent) => sent.to !== to.name);
  for (const { message } of arriving) to.from(from.name, message);
}

/** A client that has said READONLY reads here: the reply, or nothing yet. */
export function readAt(bench: SlaveBench, name: string): () => string | undefined {
  const isAtFollower = mayReadHere(bench.state, P, instant(bench.now));
  const request = bench.request(`GET ${name}`, { isAtFollower });
  bench.feed({ kind: 'requests', requests: [request] });
  return () => bench.replies.get(request.ticket);
}
