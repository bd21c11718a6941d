/** Runs HOTKEYS at every server that takes clients, for a while, and adds up the results. */
import { AnswerError, PiazzaError } from '../client/errors.ts';
import { formatAddress, hostIn, isLoopback } from '../common/address.ts';
import type { Status } from '../common/message/admin.ts';
import { isList, type Reply } from '../common/reply.ts';
import { isOneRedis } from '../status/diagnosis/machines.ts';
import { type NamedReport, namedReportsOf } from '../status/diagnosis/observations.ts';
import { type HotKeysSummary, summedHotKeys, type TextReply } from '../status/hot-keys.ts';
import type { Context } from './commands/command.ts';
import { clusterOf } from './log-in.ts';
import type { Cluster } from './world.ts';

/** Each server ranks as many keys as it can, since a key may be hot only in the sum. */
const START = 'HOTKEYS START METRICS 2 CPU NET COUNT 64 DURATION'.split(' ');

export interface Tracked extends HotKeysSummary {
  /** A sentence for each server whose commands are missing. */
  readonly missing: readonly string[];
}

/** A server's reply to HOTKEYS GET, or why there is none. */
type Part = { readonly reply: Reply } | { readonly missing: string };

export async function trackHotKeys(status: Status, seconds: number, context: Context): Promise<Tracked> {
  // Any machine of one Redis adds up all machines.
  const parts: readonly Part[] = isOneRedis(status)
    ? [{ reply: await track(context.cluster, seconds, context) }]
    : await Promise.all(
        namedReportsOf(status)
          .filter(({ isAlive }) => isAlive)
          .map((report) => partOf(report, seconds, context)),
      );
  return {
    ...summedHotKeys(parts.flatMap((part) => ('reply' in part ? [textReplyOf(part.reply)] : []))),
    missing: parts.flatMap((part) => ('missing' in part ? [part.missing] : [])),
  };
}

async function partOf(report: NamedReport, seconds: number, context: Context): Promise<Part> {
  const { world, target } = context;
  const without = (why: string): Part => ({ missing: `${report.name} was not tracked: ${why}` });
  const address = clientAddressOf(report);
  if (address === undefined) return without('it has not reported its port yet');
  // Seen from another host, a loopback address is not the cluster's, and must not get the password.
  if (isLoopback(hostIn(address)) && !target.addresses.every((one) => isLoopback(hostIn(one))))
    return without(`its address ${address} works only on its own machine`);
  const server = await clusterOf({ ...target, addresses: [address] }, world);
  try {
    return { reply: await track(server, seconds, context) };
  } catch (error) {
    if (error instanceof PiazzaError) return without(`${error.code} ${error.message}`);
    throw error;
  } finally {
    await server.close();
  }
}

function clientAddressOf({ slave, server, usage }: NamedReport): string | undefined {
  if (slave !== undefined || server === undefined) return slave?.address;
  const port = usage?.gatewayPort;
  return port === undefined ? undefined : formatAddress({ host: hostIn(server.address), port });
}

/** An interruption ends the tracking early, and still gets its result. If this program dies, DURATION ends it. */
async function track(server: Cluster, seconds: number, { world, call }: Context): Promise<Reply> {
  await server.command([...START, `${seconds}`], call);
  await world.sleep(1_000 * seconds, call.signal);
  const last = { timeoutMs: call.timeoutMs, purpose: 'read' } as const;
  await server.command(['HOTKEYS', 'STOP'], last);
  const reply = await server.command(['HOTKEYS', 'GET'], last);
  if (!isList(reply)) throw new AnswerError('the result is gone, after a restart or HOTKEYS RESET');
  return reply;
}

function textReplyOf(reply: Reply): TextReply {
  if (isList(reply)) return reply.map(textReplyOf);
  if (Buffer.isBuffer(reply)) return reply.toString('latin1');
  return typeof reply === 'number' ? `${reply}` : '';
}
