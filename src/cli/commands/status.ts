/**
 * status [--watch]: shows the state of the cluster, and how it affects clients.
 *
 * Watching redraws the page on a terminal, and writes a line for each change into a pipe. It goes on while the cluster
 * cannot be reached, since that is when it is needed most. When interrupted it ends with status 0.
 */
import type { Status } from '../../common/message/admin.ts';
import { statusLine, statusText } from '../../status/text/status-text.ts';
import { PiazzaError } from '../../client/errors.ts';
import { Diagnostician } from '../diagnostician.ts';
import { healingText } from '../format/healing-text.ts';
import { RateEstimator } from '../../transfer/rate-estimator.ts';
import { painter } from '../format/paint.ts';
import { exit, type ExitStatus } from '../world.ts';
import { Screen } from '../format/screen.ts';
import { type Command, type Context, printJson } from './command.ts';

const WATCH_MS = 500;

/**
 * The timeout of one refresh with `--watch`. It is short, so that an unresponsive cluster shows an error instead of a
 * stale page.
 */
const LOOK_MS_MAX = 1_500;

export const status: Command = (parser, run) =>
  parser.command(
    'status',
    'Show what clients notice, why, and the state of each machine',
    (args) => args.option('watch', { type: 'boolean', describe: 'refresh twice a second until interrupted' }),
    ({ watch: watching, ...global }) =>
      run(global, async (context) => (watching === true ? watch(context) : printOnce(context))),
  );

async function printOnce(context: Context): Promise<ExitStatus> {
  const { world, cluster, call } = context;
  const reply = await cluster.status(call);
  if (context.json) await printJson(context, reply);
  else {
    const paint = painter(world.terminal.color && world.terminal.out);
    const diagnosis = await new Diagnostician(context).diagnose(reply);
    await world.out(statusText(reply, diagnosis, paint, healingText(reply)));
  }
  return exit.done;
}

async function watch(context: Context): Promise<ExitStatus> {
  const { world, call } = context;
  const show = world.terminal.out && !context.json ? onScreen(context) : intoPipe(context);
  try {
    while (!call.signal.aborted) {
      await show.look();
      await world.sleep(WATCH_MS, call.signal);
    }
  } finally {
    await show.end();
  }
  return exit.done;
}

interface Show {
  look(): Promise<void>;
  end(): Promise<void>;
}

/** Fetches the status and formats it with `text`. If that fails, returns the error message instead. */
async function textOf(
  context: Context,
  text: (reply: Status, call: Context['call']) => string | Promise<string>,
): Promise<string> {
  try {
    const call = { ...context.call, timeoutMs: Math.min(LOOK_MS_MAX, context.call.timeoutMs) };
    return await text(await context.cluster.status(call), call);
  } catch (error) {
    if (!(error instanceof PiazzaError)) throw error;
    return `${error.code} ${error.message}\n`;
  }
}

function onScreen(context: Context): Show {
  const { world, call } = context;
  const screen = new Screen(world);
  const paint = painter(world.terminal.color);
  const rate = new RateEstimator();
  const diagnostician = new Diagnostician(context);
  let last = '';
  return {
    look: async () => {
      const page = await textOf(context, async (reply, look) => {
        rate.add(world.monotonicMs(), reply.healing.partitions);
        const diagnosis = await diagnostician.diagnose(reply, { call: look });
        return statusText(reply, diagnosis, paint, healingText(reply, rate));
      });
      if (call.signal.aborted) return;
      last = page;
      await screen.draw(`${page}\n${paint(`refreshed every ${WATCH_MS} ms; Ctrl-C quits`, 'dim')}\n`);
    },
    end: async () => {
      await screen.leave();
      await world.out(last);
    },
  };
}

function intoPipe(context: Context): Show {
  const { world, json, call } = context;
  let last: string | undefined;
  return {
    look: async () => {
      const line = await textOf(context, (reply) =>
        json ? `${JSON.stringify(reply)}\n` : `${statusLine(reply)}\n`,
      );
      // Compares without the times, which change with every refresh.
      const told = line.replaceAll(/"(uptimeMs|sinceMs)":\d+(\.\d+)?/g, '');
      if (told === last || call.signal.aborted) return;
      last = told;
      const stamp = new Date(world.wallMs()).toISOString();
      if (json && !line.startsWith('{')) world.complain(line.trimEnd());
      else await world.out(json ? line : `${stamp} ${line}`);
    },
    end: () => Promise.resolve(),
  };
}
