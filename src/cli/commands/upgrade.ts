/** upgrade --finish: ends a rolling upgrade, which enables the new features and rules out a downgrade. */
import { FEATURE_VERSION, featureVersionOf } from '../../common/feature-version.ts';
import { processReportsOf } from '../../common/message/process-reports.ts';
import { RefusedError } from '../../client/errors.ts';
import { exit } from '../world.ts';
import { type Command, type Context, printJson, unconfirmed } from './command.ts';

export const upgrade: Command = (parser, run) =>
  parser.command(
    'upgrade',
    'Finish a rolling upgrade: raise the feature version once all servers run the new release',
    (args) =>
      args.option('finish', {
        type: 'boolean',
        describe: 'do not wait for ten minutes: from now on earlier versions are refused',
      }),
    ({ finish, ...global }) =>
      run(global, async (context) => {
        const why = 'afterwards you cannot go back to the earlier version';
        if (finish !== true) return unconfirmed(context, why, 'upgrade --finish');
        await context.cluster.finishUpgrade(context.call);
        if (await isStillMixed(context))
          throw new RefusedError(
            'ERR',
            'the upgrade is not finished: status names the servers of the earlier version',
          );
        if (context.json) await printJson(context, { upgraded: true });
        else await context.world.out('upgraded\n');
        return exit.done;
      }),
  );

/**
 * Whether old servers still hold back the feature version. This must be checked, since a leader that runs the old
 * version is unaware of the upgrade, and just answers OK. False if the user may not see the status.
 */
async function isStillMixed({ cluster, call }: Context): Promise<boolean> {
  try {
    const status = await cluster.status(call);
    const versions = new Set(processReportsOf(status).flatMap(({ version }) => version ?? []));
    return versions.size > 1 && featureVersionOf(status) < FEATURE_VERSION;
  } catch (error) {
    if (error instanceof RefusedError && error.code === 'NOPERM') return false;
    throw error;
  }
}
