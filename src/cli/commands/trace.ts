/** trace COMMAND…: sends a command, and draws where its time went. */
import { rounded, tracedIn } from '../../common/message/trace.ts';
import { AnswerError } from '../../client/errors.ts';
import { replyText } from '../format/reply-text.ts';
import { plainArg } from '../value-escaping.ts';
import { traceText } from '../format/trace-text.ts';
import { exit } from '../world.ts';
import { type Command, printJson } from './command.ts';

export const trace: Command = (parser, run) =>
  parser.command(
    'trace <command..>',
    'Send a command, such as SET key value, and show where its time went',
    (args) =>
      args.positional('command', {
        type: 'string',
        array: true,
        demandOption: true,
        describe: 'the command and its arguments, as for redis-cli',
      }),
    ({ command, ...global }) =>
      run(global, async (context) => {
        const { world, cluster, call, database } = context;
        const args = command.map((arg) => plainArg(arg));
        // Connect first, so that the time to connect is not counted in the trace.
        await cluster.command(['PING'], call);
        const began = world.monotonicMs();
        const tracedReply = await cluster.command(['PIAZZA', 'TRACE', ...args], { ...call, database });
        const tookMs = rounded(world.monotonicMs() - began);
        const traced = tracedIn(tracedReply);
        if (traced === undefined) throw new AnswerError('PIAZZA TRACE was answered without a trace');
        const [reply, theirs] = traced;
        const spans = [{ by: 'client', tookMs, marks: [] }, ...theirs];
        if (context.json) await printJson(context, { reply: replyText(reply), spans });
        else await world.out(`${replyText(reply)}\n\n${traceText(spans)}`);
        return exit.done;
      }),
  );
