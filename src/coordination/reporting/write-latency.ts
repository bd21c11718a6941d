/** The mean write latency between two samples, from the totals that slaves report. */
import type { SlaveId } from '../../common/ids.ts';
import type { WriteTimes } from '../../common/message/trace.ts';

interface Reporting {
  readonly report: { readonly writeTimes?: WriteTimes | undefined } | undefined;
}

export class WriteLatency {
  #before = new Map<SlaveId, WriteTimes>();

  /**
   * The mean since the last call; undefined if no write was measured. A new or restarted slave counts from the next
   * call.
   */
  meanMs(sessions: ReadonlyMap<SlaveId, Reporting>): number | undefined {
    const now = new Map<SlaveId, WriteTimes>();
    let writes = 0;
    let micros = 0;
    for (const [id, { report }] of sessions) {
      const before = this.#before.get(id);
      const times = report?.writeTimes;
      if (times === undefined) continue;
      now.set(id, times);
      if (before === undefined || times.writes < before.writes || times.committedUs < before.committedUs)
        continue;
      writes += times.writes - before.writes;
      micros += times.committedUs - before.committedUs;
    }
    this.#before = now;
    return writes === 0 ? undefined : micros / writes / 1_000;
  }
}
