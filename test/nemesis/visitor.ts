/** A further slave that joins the cluster under attack, and is drained later. Faults strike the others meanwhile. */
import { pause, until } from '../support/processes/program.ts';
import type { Cluster } from './cluster.ts';
import { RespClient } from './resp-client.ts';
import type { Server } from './server.ts';

/** When the slave joins and is drained, as shares of the time of faults. */
const JOIN_AT = 0.2;
const DRAIN_AT = 0.6;

/** Faults may hold up either change for as long as they last. A healed cluster then has this long. */
const CHANGE_MS = 60_000;
const ASK_MS = 2_000;

export async function joinAndDrain(cluster: Cluster, visitor: Server, lengthMs: number): Promise<void> {
  const { id } = visitor;
  const waiting = { withinMs: lengthMs + CHANGE_MS, pollMs: ASK_MS };
  const drainTime = pause(DRAIN_AT * lengthMs);
  await pause(JOIN_AT * lengthMs);
  cluster.tell(`${id} joins`);
  visitor.start();
  const isOwner = async (): Promise<boolean> =>
    (await cluster.status()).slaves.some((slave) => slave.id === id && slave.own.partitions > 0);
  await until(`${id} an owner`, isOwner, waiting);
  cluster.tell(`${id} owns partitions`);
  await drainTime;
  cluster.tell(`${id} is to be drained`);
  visitor.mayEnd();
  const client = new RespClient(cluster.gateways);
  const hasLeft = async (): Promise<boolean> => {
    if (visitor.isUp) await client.ask(['PIAZZA', 'DRAIN', id], ASK_MS);
    return !visitor.isUp;
  };
  await until(`${id} drained`, hasLeft, waiting).finally(() => client.end());
  const end = await visitor.endWithin(ASK_MS);
  if (end?.status !== 0) throw new Error(`${id} did not end with 0 after its drain: ${JSON.stringify(end)}`);
  cluster.tell(`${id} is drained`);
}
