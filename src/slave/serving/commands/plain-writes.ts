/**
 * The fast path for plain writes: `SET key value`, read straight from the input buffer.
 *
 *     *3 $3 SET $n key $n value ─► the command ─► `data-commands.ts`
 *
 * Only the parser and the dispatcher are bypassed; the rest is the normal write path. They still handle other commands,
 * options and incomplete input. The caller checks that the connection's state allows the fast path
 * (`SlaveCommands.takeInPlace`).
 */
import { KEY_BYTES_MAX } from '../../../common/limits.ts';
import { set } from '../../../redis/datatypes/string/values.ts';
import { type CommandContext, contextIn, DEFAULT_CONTEXT } from '../../../redis/commands/context.ts';
import { key, keyIn } from '../../../common/ids.ts';
import { copyOfPart } from '../../../common/util/short-copy.ts';
import { partitionOf, type Sharding, slotOfKey } from '../../../common/slot.ts';
import type { Input } from '../../../common/wire/in-place.ts';
import type { PlainSession } from '../../../redis/frontend/session/local-slave.ts';
import type { State } from '../../state.ts';
import { readsReplaced } from '../prefetch/cold-keys.ts';
import type { ClientCommand } from '../../request.ts';
import { ArgsInPlace } from '../../../redis/commands/args-in-place.ts';
import { PlainRights } from './plain-rights.ts';

const SET = Buffer.from('set');

/** The command name as the slow log shows it. */
const SHOWN = Buffer.from('SET');

const run = { kind: 'write', write: set } as const;

/** The argument count of a plain SET. */
const ARGS = 3;

export class PlainWrites {
  readonly #state: State;
  readonly #args = new ArgsInPlace();
  readonly #rights = new PlainRights({ reads: false, writes: true });

  constructor(state: State) {
    this.#state = state;
  }

  /** Consumes and returns the next command if it is a SET without options, which the user may run. */
  next(input: Input, session: CommandContext, isFromServer = false): ClientCommand | undefined {
    const { view, host } = this.#state;
    // Use the normal path if the SET must read the old value (as under `maxmemory`), and the store is not in the page
    // cache: the read may have to wait for the disk.
    if (host.tables.isCold && readsReplaced(this.#state)) return undefined;
    const args = this.#args;
    args.open(input, isFromServer);
    if (args.count(input.at) !== ARGS || view === undefined) return undefined;
    const keyAt = args.arg(args.from);
    if (keyAt === 0 || !args.is(SET)) return undefined;
    const valueAt = args.arg(keyAt);
    const { from, to } = args;
    const next = valueAt === 0 || !this.#maySet(session) ? 0 : args.arg(valueAt);
    if (next === 0) return undefined;
    input.at = next;
    const { bytes, database = session.database } = args;
    const value = copyOfPart(bytes, args.from, args.to);
    return wantedBy(
      [SHOWN, copyOfPart(bytes, from, to), value],
      view.settings,
      unmarkedIn(session, database),
    );
  }

  /** Whether the fast path may set the key just parsed. */
  #maySet(session: PlainSession): boolean {
    const args = this.#args;
    return (
      args.to - args.from <= KEY_BYTES_MAX && this.#rights.mayRun(session, 'set') && this.#rights.mayUse(args)
    );
  }
}

/** The connection's mark would be that of an earlier command. */
const unmarkedIn = (context: CommandContext, database: number): CommandContext =>
  contextIn(context.mark === undefined ? context : DEFAULT_CONTEXT, database);

function wantedBy(
  args: readonly [Buffer, Buffer, Buffer],
  sharding: Sharding,
  context: CommandContext,
): ClientCommand {
  const [, keyBytes] = args;
  const name = keyIn(context.database, key(keyBytes));
  const slot = slotOfKey(name, sharding);
  const partition = partitionOf(slot, sharding.partitions);
  return { partition, slot, keys: [name], args, context, run, grows: true };
}
