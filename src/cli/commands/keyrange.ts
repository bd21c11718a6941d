/** keyrange: which slave owns which slots. keyrange-read: which slaves may be read for which slots. */
import type { KeyRange } from '../../common/message/admin.ts';
import { columns } from '../../status/text/table.ts';
import { exit } from '../world.ts';
import { type Command, type Context, printJson } from './command.ts';

async function print(context: Context, copies: boolean): Promise<typeof exit.done> {
  const ranges = await context.cluster.keyRanges({ ...context.call, copies });
  if (context.json) await printJson(context, ranges);
  else await context.world.out(rangeText(ranges, copies));
  return exit.done;
}

export const keyrange: Command = (parser, run) =>
  parser.command(
    'keyrange',
    'Show which slave owns which slots',
    (args) => args,
    (global) => run(global, (context) => print(context, false)),
  );

export const keyrangeRead: Command = (parser, run) =>
  parser.command(
    'keyrange-read',
    'Show which replicas serve reads for which slots',
    (args) => args,
    (global) => run(global, (context) => print(context, true)),
  );

function rangeText(ranges: readonly KeyRange[], copies: boolean): string {
  const head = ['slots', 'partitions', 'owner', 'address', ...(copies ? ['followers'] : [])];
  const rows = ranges.map((range) => [
    `${range.firstSlot}-${range.lastSlot}`,
    String(range.partitions),
    range.owner ?? '(nobody)',
    range.address ?? '-',
    ...(copies ? [range.copies.map(({ id, address }) => `${id} ${address}`).join(', ') || '-'] : []),
  ]);
  return columns([head, ...rows]);
}
