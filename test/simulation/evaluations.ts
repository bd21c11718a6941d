/** Observes how a slave evaluates writes. The slave gets copies of the requests, whose handlers report each call. */
import type { WriteSet } from '../../src/redis/keyspace/write-set.ts';
import type { DedupTable } from '../../src/slave/log/dedup-table.ts';
import { mayHaveLocks } from '../../src/slave/replication/locks.ts';
import type { Replica } from '../../src/slave/replication/replica.ts';
import { waitersOf } from '../../src/slave/replication/role.ts';
import type { Request } from '../../src/slave/request.ts';
import type { Arrival, Input, State } from '../../src/slave/state.ts';

/** A call of a write's handler. The owner has accepted the write, unless it replies with an error in the same step. */
export interface Evaluation {
  readonly request: Request;
  readonly writeSet: WriteSet;
  readonly replica: Replica;
  /** Where the log ended. */
  readonly logged: number;
  /** How often the replica had been wiped. */
  readonly incarnation: number;
  /** The owner's dedup table, which is replaced whenever the owner is fenced or opens. */
  readonly dedupTable: DedupTable;
}

/** The same input, whose writes add their evaluations to `found`. A parked write does so in a later step. */
export function observedInput(state: State, input: Input, found: Evaluation[]): Input {
  const observed = <One extends Arrival>(one: One): One =>
    one.kind === 'requests'
      ? { ...one, requests: one.requests.map((request) => observedRequest(state, request, found)) }
      : one;
  if (input.kind === 'turn') return { ...input, inputs: input.inputs.map(observed) };
  return input.kind === 'requests' ? observed(input) : input;
}

function observedRequest(state: State, request: Request, found: Evaluation[]): Request {
  const { run, waiter, partition } = request;
  if (run.kind !== 'write' || waiter !== undefined) return request;
  const write: typeof run.write = (args, writeSet) => {
    const reply = run.write(args, writeSet);
    const replica = state.replicas[partition];
    // While clients are blocked, the owner may drop an evaluation, and repeat it after a probe (W15).
    if (replica?.role.kind !== 'owner' || waitersOf(replica) !== undefined) return reply;
    // The same holds for a command that meets a lock (Y2).
    if (run.step === undefined && mayHaveLocks(replica)) return reply;
    const { dedupTable } = replica.role;
    const { incarnation } = replica.table;
    found.push({ request, writeSet, replica, logged: replica.log.end.seq, incarnation, dedupTable });
    return reply;
  };
  return { ...request, run: { ...run, write } };
}
