/** doctor: observes the cluster, and prints what `common/diagnosis` makes of it. It changes nothing. */
import { hostIn, isLoopback } from '../../../common/address.ts';
import type { Status } from '../../../common/message/admin.ts';
import { diagnose, isStarting } from '../../../common/diagnosis/diagnosis.ts';
import { type Observations, probeName, probesOf } from '../../../common/diagnosis/observations.ts';
import { findingsText } from '../format/findings-text.ts';
import { painter } from '../format/paint.ts';
import { exit } from '../world.ts';
import { type Command, type Context, printJson } from './command.ts';

/** A cluster that has just started gets three seconds to settle. */
const LOOKS_MAX = 15;
const LOOK_MS = 200;

export const doctor: Command = (parser, run) =>
  parser.command(
    'doctor',
    'Say what is wrong or about to be, and what to do; status 1 if there is something',
    (args) => args,
    (global) =>
      run(global, async (context) => {
        const { world } = context;
        const findings = diagnose(await observe(context));
        const ok = findings.every(({ level }) => level === 'note');
        if (context.json) await printJson(context, { ok, findings });
        else await world.out(findingsText(findings, painter(world.terminal.color && world.terminal.out)));
        return ok ? exit.done : exit.refused;
      }),
  );

async function observe(context: Context): Promise<Observations> {
  const { world, cluster, call, target } = context;
  const status = await settledStatus(context);
  const isLocal = target.addresses.every((address) => isLoopback(hostIn(address)));
  const reaches = probesOf(status, isLocal).map(
    async (probe) => [probeName(probe.protocol, probe.address), await world.reach(probe)] as const,
  );
  const events = await cluster.events(call);
  return { status, events, reaches: new Map(await Promise.all(reaches)), now: world.wallMs() };
}

async function settledStatus({ world, cluster, call }: Context): Promise<Status> {
  for (let looks = 0; ; looks += 1) {
    const status = await cluster.status(call);
    if (looks === LOOKS_MAX || !isStarting(status)) return status;
    await world.sleep(LOOK_MS, call.signal);
  }
}
