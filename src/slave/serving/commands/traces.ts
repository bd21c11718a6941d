/** `PIAZZA TRACE command …` at a slave: adds a timing breakdown to the command's reply (`common/message/trace.ts`). */
import type { Partition } from '../../../common/ids.ts';
import { encodeSpans, rounded } from '../../../common/message/trace.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import type { Finish } from '../../../redis/frontend/session/dispatcher.ts';
import type { Instant } from '../../../common/time.ts';
import type { Trace } from '../../replication/tracing.ts';
import type { State } from '../../state.ts';

/** Adds the trace to the reply. An error is left as it is, because the gateway must recognise it. */
export function reporting(state: State, trace: Trace, partition: Partition, now: () => Instant): Finish {
  return (reply: Reply) => {
    if (reply instanceof Failure) return reply;
    const span = {
      by: state.host.self.slave,
      partition,
      epoch: state.replicas[partition]?.configuration.epoch,
      tookMs: rounded(now() - trace.since),
      marks: trace.marks,
    };
    return [reply, encodeSpans([span])];
  };
}
