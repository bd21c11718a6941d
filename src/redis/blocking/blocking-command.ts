/**
 * A blocking command, such as BLPOP: what is sent to the owner for it, what the replies mean, and what its client is told in
 * the end. `waits.ts` decides when.
 */
import { EMPTY } from '../../common/util/empty.ts';
import { refusalIn } from '../../common/fault.ts';
import { type Key, keyBytes, keysIn } from '../../common/ids.ts';
import { invariant } from '../../common/invariant.ts';
import { Failure, NO_LIST, type Reply } from '../../common/reply.ts';
import { keysOf, withOneKey } from '../commands/check.ts';
import { Draft, nowhere } from '../keyspace/draft.ts';
import { commandOf, type CommandSpec, runOf } from '../commands/registry.ts';
import { timeoutIn } from './timeout.ts';
import { stamp } from '../../common/time.ts';
import type { Ticket } from '../protocol/answer-queue.ts';
import { decodeReply } from '../protocol/scanner.ts';
import type { Patient } from '../session/client/client-pause.ts';
import type { Ending, Finding, Waits, Wish } from './blocked-clients.ts';

export interface BlockingClient extends Patient {
  database: number;
  reply(reply: Reply): void;
  defer(): Ticket;
  closeAfterReplies(): void;
  /** The time until now does not count for the command that holds it back. Left out where commands are not timed. */
  restartClock?(): void;
}

interface Command {
  readonly spec: CommandSpec;
  readonly args: readonly Buffer[];
}

/** Sends a command to the owner of its keys, behind everything that the client has sent before. */
type Send = (command: Command, ticket: Ticket) => void;

interface Way {
  readonly send: Send;
  /** Refuses what has not left for the owner yet, as during a failover. */
  withdraw(): void;
}

const unblocked = new Failure('UNBLOCKED client unblocked via CLIENT UNBLOCK');

/** Answers the command, or lets it wait, with the client's later commands. */
export function block(client: BlockingClient, { spec, args }: Command, waits: Waits, way: Way): void {
  const run = runOf(spec);
  invariant(run?.kind === 'write', 'blocking commands are writes');
  // What is wrong with the words shows without any key.
  const checked = run.write(args, new Draft(nowhere(stamp(0))));
  const timeoutMs = checked instanceof Failure ? checked : timeoutIn(args);
  if (timeoutMs instanceof Failure) return client.reply(timeoutMs);
  // The bytes of a request are gone after this turn.
  const command = { spec, args: args.map((arg) => Buffer.from(arg)) };
  waits.begin(new Blocking(client, command, timeoutMs, way.send));
  if (!waits.isWaiting(client)) return;
  // Not before now: the connection may be about to end, and then says so at once.
  client.holdBack((hasHungUp) => {
    waits.dismiss(client);
    // Its question is open. If that took an element much later, nobody might be there to get it.
    if (hasHungUp && waits.isWaiting(client)) way.withdraw();
  });
}

class Blocking implements Wish {
  readonly client: BlockingClient;
  readonly keys: readonly Key[];
  readonly group: string;
  readonly timeoutMs: number;
  readonly #command: Command;
  /** The key to which what comes is moved. */
  readonly #destination: Key | undefined;
  readonly #send: Send;
  readonly #ticket: Ticket;
  /** Gives the client the reply to its last question. */
  #tell: () => void = () => undefined;

  constructor(client: BlockingClient, command: Command, timeoutMs: number, send: Send) {
    const { spec, args } = command;
    const keys = keysIn(client.database, keysOf(spec, args));
    const isMove = spec.keys.length > 1;
    this.client = client;
    this.keys = isMove ? keys.slice(0, 1) : keys;
    this.group = spec.group;
    this.timeoutMs = timeoutMs;
    this.#command = command;
    this.#destination = isMove ? keys[1] : undefined;
    this.#send = send;
    this.#ticket = client.defer();
  }

  ask(hear: (finding: Finding) => void, only?: Key): void {
    const { spec, args } = this.#command;
    const onReply = (reply: Reply, tell: () => void): void => {
      this.#tell = tell;
      const finding = findingOf(reply);
      if (finding === 'other-type' && only !== undefined) this.#findOtherType(only, hear);
      else hear(finding);
    };
    this.client.restartClock?.();
    this.#send(
      { spec, args: only !== undefined && this.keys.length > 1 ? withOneKey(spec, args, only) : args },
      {
        answer: (reply) => onReply(reply, () => this.#ticket.answer(reply)),
        answerRaw: (raw) => onReply(errorIn(raw) ?? raw, () => this.#ticket.answerRaw(raw)),
      },
    );
  }

  probe(hear: (isEmpty: boolean | undefined) => void): void {
    const destination = this.#destination;
    // A destination must be in the same partition, but may exist. So the source counts twice.
    const keys = destination === undefined ? this.keys : [...this.keys, ...this.keys, destination];
    const countMax = destination === undefined ? 0 : 1;
    this.#read('exists', keys, (count) => hear(typeof count === 'number' ? count <= countMax : undefined));
  }

  end(ending: Ending): void {
    if (ending !== 'answered') this.client.restartClock?.();
    if (ending === 'answered') this.#tell();
    else if (ending === 'dismissed') this.#ticket.answerRaw(EMPTY);
    else this.#ticket.answer(ending === 'timeout' ? NO_LIST : unblocked);
    this.client.letGo();
    if (ending === 'dismissed') this.client.closeAfterReplies();
  }

  /** A blocked client waits on if its key has become something else, but hears that an element cannot be moved. */
  #findOtherType(source: Key, hear: (finding: Finding) => void): void {
    const destination = this.#destination;
    if (destination === undefined) return hear('other-type');
    this.#read('llen', [source], (length) => {
      if (length === 0 || findingOf(length) === 'other-type') return hear('other-type');
      this.#read('llen', [destination], (reply) =>
        hear(findingOf(reply) === 'other-type' ? 'answer' : 'refused'),
      );
    });
  }

  #read(name: string, keys: readonly Key[], hear: (reply: Reply) => void): void {
    const word = Buffer.from(name);
    const spec = commandOf(word);
    invariant(spec !== undefined, `${name} is a command`);
    // Keys of several partitions are refused, as for the command itself.
    this.#send(
      { spec: { ...spec, splits: undefined }, args: [word, ...keys.map(keyBytes)] },
      { answer: hear, answerRaw: (raw) => hear(decodeReply(raw)) },
    );
  }
}

function findingOf(reply: Reply): Finding {
  if (reply === undefined || reply === NO_LIST) return 'nothing';
  if (!(reply instanceof Failure)) return 'answer';
  const { text } = reply;
  if (text.startsWith('WRONGTYPE ')) return 'other-type';
  const refusal = refusalIn(text);
  return refusal === undefined || refusal === 'MOVED' || text.includes(' is lost') ? 'answer' : 'refused';
}

const MINUS = 0x2d;

const errorIn = (raw: Buffer): Failure | undefined =>
  raw[0] === MINUS ? new Failure(raw.toString('latin1', 1, raw.length - 2)) : undefined;
