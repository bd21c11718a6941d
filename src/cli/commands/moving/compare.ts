/**
 * compare --with URL: compares all keys of this cluster with those of a Redis, even during a move. It writes no keys.
 */
import { keyBytes } from '../../../common/ids.ts';
import { counted } from '../../../common/text/amounts.ts';
import { RefusedError, UsageError } from '../../../client/errors.ts';
import { awaitBarrier } from '../../../transfer/compare/barrier.ts';
import { Comparison, type ComparisonResult } from '../../../transfer/compare/comparison.ts';
import { SKIP_OPTION, skipOf } from './options.ts';
import { leftOut, type Omission, unverified } from '../../../transfer/omission.ts';
import { endpointOf, endpointOptions } from './endpoint.ts';
import type { Endpoint } from '../../../transfer/remote/server.ts';
import { inScope } from '../../../transfer/tasks.ts';
import { ownEndpoints, RemoteStore } from '../../../transfer/remote/store.ts';
import { keyText } from '../../../transfer/key-text.ts';
import { ProgressBar } from '../../../transfer/progress.ts';
import { type Command, type Context, ofAllDatabases, printJson } from '../command.ts';

/**
 * The pause before a differing key is read again when no move is running. It lets a key that is still being written
 * show a change.
 */
const SETTLE_MS = 200;

export const compare: Command = (parser, run) =>
  parser.command(
    'compare',
    'Compare every key with a Redis, also during a move; status 1 names what differs, and 4 what could not be compared',
    (args) =>
      args.options({
        ...endpointOptions('with', 'the other side, or any node of a Redis Cluster'),
        ...SKIP_OPTION,
      }),
    (args) =>
      run(ofAllDatabases(args), async (context) => {
        const { endpoint } = await endpointOf('with', args, context);
        return report(context, await runComparison(context, endpoint, skipOf(args) ?? []));
      }),
  );

function runComparison(
  context: Context,
  other: Endpoint,
  skip: readonly string[],
): Promise<ComparisonResult> {
  const { world, call } = context;
  const progress = new ProgressBar('compare', world);
  const said = new Set<string>();
  const sayOnce = (line: string): void => {
    if (said.has(line)) return;
    said.add(line);
    progress.end();
    world.complain(line);
  };
  const catchUp = async (): Promise<void> => {
    try {
      if (await awaitBarrier(context, () => sayOnce('waiting for the move to catch up'))) return;
    } catch (error) {
      if (!(error instanceof RefusedError && error.code === 'NOPERM')) throw error;
      sayOnce(`if a move is running, its lag may show as differences: ${error.message}`);
    }
    await world.sleep(SETTLE_MS, call.signal);
  };
  return inScope(call.signal, async (signal) => {
    const here = await RemoteStore.open(ownEndpoints(context), signal);
    const there = await RemoteStore.open([other], signal);
    const shared = await here.sharedWith(there);
    const advice = 'name the other side with --connect';
    if (shared === 'server') throw new UsageError(`${here.name} and ${there.name} are one server: ${advice}`);
    const result = await new Comparison({
      here,
      there,
      signal,
      catchUp,
      wallMs: () => world.wallMs(),
      skip,
      onProgress: (keys, share) => progress.show({ keys, share }),
    }).run();
    if (shared === undefined) return result;
    const doubt = `${here.name} and ${there.name} are one cluster, or copies of its directories: ${advice}`;
    return { ...result, unseen: [...result.unseen, doubt] };
  }).finally(() => progress.end());
}

async function report(context: Context, outcome: ComparisonResult): Promise<readonly Omission[]> {
  const { world, json } = context;
  const { keys, different, changing, differences, libraries, indexes, unseen } = outcome;
  if (json) {
    const named = differences.map(({ database, key, what }) => ({
      database,
      what,
      ...nameOf(keyBytes(key)),
    }));
    await printJson(context, { keys, different, changing, differences: named, libraries, indexes });
  } else {
    const lines = differences.map(({ database, key, what }) => `${keyText(database, key)}: ${what}`);
    const more = different > lines.length ? [`… and ${different - lines.length} more`] : [];
    await world.out([...lines, ...more, ...libraries, ...indexes].map((line) => `${line}\n`).join(''));
  }
  const doubts = unseen.map(unverified);
  const summary = summaryOf(outcome);
  if (different + libraries.length + indexes.length > 0) return [...doubts, leftOut(summary)];
  if (changing > 0) return [...doubts, unverified(summary)];
  if (!json) world.complain(summary);
  return doubts;
}

/** Encodes a key's name as `export` does. */
function nameOf(bytes: Buffer): { readonly key: string; readonly keyEncoding?: 'base64' } {
  const key = bytes.toString();
  return Buffer.from(key).equals(bytes) ? { key } : { key: bytes.toString('base64'), keyEncoding: 'base64' };
}

function summaryOf({ keys, different, changing, libraries, indexes }: ComparisonResult): string {
  return [
    `compared ${counted(keys, 'key', 'keys')}: ${different === 0 ? 'none differs' : counted(different, 'differs', 'differ')}`,
    ...(changing === 0 ? [] : [`${changing} kept changing and could not be compared`]),
    ...(libraries.length === 0
      ? []
      : [counted(libraries.length, 'function library differs', 'function libraries differ')]),
    ...(indexes.length === 0
      ? []
      : [counted(indexes.length, 'search index or alias differs', 'search indexes or aliases differ')]),
  ].join('; ');
}
