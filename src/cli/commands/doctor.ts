/** doctor: inspects the cluster, and prints the findings of `status/diagnosis`. It changes nothing. */
import { hostIn, isLoopback } from '../../common/address.ts';
import type { Status } from '../../common/message/admin.ts';
import { isStarting } from '../../status/diagnosis/diagnosis.ts';
import { isProblem } from '../../status/diagnosis/finding.ts';
import { type Observations, probeName, probesOf } from '../../status/diagnosis/observations.ts';
import { findingsText } from '../../status/text/findings-text.ts';
import { versionText } from '../../status/text/status-tables.ts';
import { Diagnostician } from '../diagnostician.ts';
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
        const status = await settledStatus(context);
        const reaches = await reachesOf(status, context);
        const diagnosis = await new Diagnostician(context).diagnose(status, { reaches });
        const ok = !diagnosis.findings.some(isProblem);
        if (context.json) await printJson(context, { ok, ...diagnosis });
        else
          await world.out(
            findingsText(diagnosis, painter(world.terminal.color && world.terminal.out), versionText(status)),
          );
        return ok ? exit.done : exit.refused;
      }),
  );

async function reachesOf(status: Status, { world, target }: Context): Promise<Observations['reaches']> {
  const isLocal = target.addresses.every((address) => isLoopback(hostIn(address)));
  const reaches = probesOf(status, isLocal).map(
    async (probe) => [probeName(probe.protocol, probe.address), await world.reach(probe)] as const,
  );
  return new Map(await Promise.all(reaches));
}

async function settledStatus({ world, cluster, call }: Context): Promise<Status> {
  for (let looks = 0; ; looks += 1) {
    const status = await cluster.status(call);
    if (looks === LOOKS_MAX || !isStarting(status)) return status;
    await world.sleep(LOOK_MS, call.signal);
  }
}
