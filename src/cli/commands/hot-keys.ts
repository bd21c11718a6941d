/** hotkeys: tracks keys at all servers for some seconds, and prints those that take the most time and bytes. */
import { isUtf8 } from '../../common/io/plain-text.ts';
import { partitionOfKey } from '../../common/slot.ts';
import { bytesText, counted, percentText } from '../../common/text/amounts.ts';
import { quoted } from '../../common/text/quoted.ts';
import { isOneRedis } from '../../status/diagnosis/machines.ts';
import type { HotKey } from '../../status/hot-keys.ts';
import { columns } from '../../status/text/table.ts';
import { trackHotKeys } from '../hot-key-tracking.ts';
import { runRedisCommand } from '../repl/redis-command.ts';
import { Misuse } from '../run-errors.ts';
import { plainArg } from '../value-escaping.ts';
import { exit, type ExitStatus } from '../world.ts';
import { type Command, type Context, printJson } from './command.ts';

const SECONDS = 5;
const SECONDS_MAX = 3_600;
const SHOWN = 10;

interface PlacedKey extends HotKey {
  readonly partition: number;
  readonly owner: string | undefined;
}

export const hotKeys: Command = (parser, run) =>
  parser.command(
    'hotkeys [subcommand..]',
    'Track keys at all servers, and show those that take the most time and bytes',
    (args) =>
      args
        .positional('subcommand', {
          type: 'string',
          array: true,
          describe: 'instead, send the Redis command HOTKEYS with these arguments',
        })
        .option('seconds', {
          type: 'number',
          requiresArg: true,
          default: SECONDS,
          describe: 'how long to track',
        }),
    ({ subcommand = [], seconds, ...global }) => {
      if (!Number.isInteger(seconds) || seconds < 1 || seconds > SECONDS_MAX)
        throw new Misuse(`--seconds must be a whole number from 1 to ${SECONDS_MAX}`);
      const args = ['hotkeys', ...subcommand].map((arg) => Buffer.from(plainArg(arg)));
      return run(global, (context) =>
        subcommand.length > 0 ? runRedisCommand(args, context) : show(seconds, context),
      );
    },
  );

async function show(seconds: number, context: Context): Promise<ExitStatus> {
  const { world, cluster, call, database } = context;
  const status = await cluster.status(call);
  if (world.terminal.err) world.complain(`tracking for ${counted(seconds, 'second', 'seconds')}`);
  const { results, tookMs, missing, ...rankings } = await trackHotKeys(status, seconds, context);
  for (const line of missing) world.complain(line);
  if (results === 0) return exit.refused;
  // The call has no signal, since an interruption only ends the tracking.
  const { owners, slaves } = await cluster.ring({ timeoutMs: call.timeoutMs });
  const placed = (one: HotKey): PlacedKey => {
    const partition = partitionOfKey(one.key, status, database);
    const owner = slaves[owners[partition] ?? -1];
    // The status of one Redis names machines by their addresses.
    return { ...one, partition, owner: isOneRedis(status) ? owner?.address : owner?.id };
  };
  const byTime = rankings.byTime.slice(0, SHOWN).map(placed);
  const byBytes = rankings.byBytes.slice(0, SHOWN).map(placed);
  if (context.json)
    await printJson(context, { tookMs, byTime: byTime.map(jsonOf), byBytes: byBytes.map(jsonOf), missing });
  else if (byBytes.length === 0) await world.out('no command on a key was seen\n');
  else await world.out(`${tableOf(byTime, 'TIME', timeText)}\n${tableOf(byBytes, 'TRAFFIC', bytesText)}`);
  return missing.length === 0 ? exit.done : exit.refused;
}

const timeText = (micros: number): string => `${(micros / 1_000).toFixed(1)} ms`;

function jsonOf({ key, ...figures }: PlacedKey): object {
  const bytes = Buffer.from(key, 'latin1');
  return { key: isUtf8(bytes) ? bytes.toString() : { base64: bytes.toString('base64') }, ...figures };
}

const tableOf = (keys: readonly PlacedKey[], head: string, amountText: (amount: number) => string): string =>
  columns([
    [head, 'SHARE', 'PARTITION', 'OWNER', 'KEY'],
    ...keys.map(({ key, amount, share, partition, owner = '-' }) => [
      amountText(amount),
      percentText(share),
      `${partition}`,
      owner,
      quoted(Buffer.from(key, 'latin1')),
    ]),
  ]);
