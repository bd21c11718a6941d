/**
 * A client's unprocessed input. It is consumed in this order:
 *
 *     parsed commands that were held back ─► a parse error ─► unparsed bytes
 */
import { fault, faults } from '../../../common/fault.ts';
import { Failure } from '../../../common/reply.ts';
import { bytesText } from '../../../common/text/amounts.ts';
import { lengthened } from '../../../common/util/short-list.ts';
import { type Parsed, type RequestLimits, RequestParser, type WireRequest } from '../../resp/request.ts';

/** Malformed or oversized input. It is answered with an error, and the stream may be unreadable after it. */
export type Offence = Exclude<Parsed, { kind: 'request' }>;

export function failureOf(offence: Offence): Failure {
  if (offence.kind === 'broken') return new Failure(`ERR ${offence.why}`);
  if (offence.kind === 'refused') return offence.failure;
  const { why, bytesMaxHere } = offence;
  if (bytesMaxHere === undefined) return new Failure(`LIMIT ${why} is ${faults.LIMIT.text}`, 'limit');
  return fault(
    'LIMIT',
    `${why} is too large for the memory of this server, which takes at most ${bytesText(bytesMaxHere)}`,
  );
}

/** The maximum size of one batch. A batch always has at least one command, if one has arrived. */
export interface Helping {
  readonly commands: number;
  readonly bytes: number;
}

const NO_COMMANDS: WireRequest[] = [];

export class QueryBuffer {
  readonly #parser: RequestParser;
  #heldBack: readonly WireRequest[] = NO_COMMANDS;
  #heldBackBytes = 0;
  #offence: Offence | undefined;
  #isRead = true;

  constructor(limits: RequestLimits) {
    this.#parser = new RequestParser(limits);
  }

  /** The bytes buffered. */
  get bytes(): number {
    return this.#parser.buffered + this.#heldBackBytes;
  }

  /** The bytes buffered, counting an unfinished command at its announced length. */
  get expectedBytes(): number {
    return Math.max(this.#parser.buffered, this.#parser.announced) + this.#heldBackBytes;
  }

  /** A lower bound for the size of the partly received command. */
  get announced(): number {
    return this.#parser.announced;
  }

  /** Sets the limits for the commands that have not been taken yet. */
  limitTo(limits: RequestLimits): void {
    this.#parser.limits = limits;
  }

  /** Whether nothing is here, not even a part of a command. */
  get isEmpty(): boolean {
    return this.#parser.isIdle && this.#heldBack.length === 0 && this.#offence === undefined;
  }

  /** Whether all complete commands have been taken, so that more input is needed. */
  get isRead(): boolean {
    return this.#isRead && this.#heldBack.length === 0 && this.#offence === undefined;
  }

  push(chunk: Buffer): void {
    this.#parser.push(chunk);
    this.#isRead = false;
  }

  /** The complete commands that are here, without taking them. */
  *peek(): Iterable<WireRequest> {
    yield* this.#heldBack;
    yield* this.#parser.peek();
  }

  /** Puts commands back, so that `take` returns them next. */
  putBack(commands: readonly WireRequest[]): void {
    this.#heldBack = commands;
    this.#heldBackBytes = commands.reduce((sum, { size }) => sum + size, 0);
  }

  /** The next commands, or the next offence; an empty list if there is neither. */
  take(most: Helping, isStranger: boolean): readonly WireRequest[] | Offence {
    const heldBack = this.#heldBack;
    if (heldBack.length > 0) {
      this.putBack(NO_COMMANDS);
      return heldBack;
    }
    const offence = this.#offence;
    this.#offence = undefined;
    return offence ?? this.#parse(most, isStranger);
  }

  #parse(most: Helping, isStranger: boolean): readonly WireRequest[] | Offence {
    this.#parser.isForStranger = isStranger;
    let commands = NO_COMMANDS;
    let bytes = 0;
    while (commands.length === 0 || (commands.length < most.commands && bytes < most.bytes)) {
      const parsed = this.#parser.next();
      if (parsed === undefined) {
        this.#isRead = true;
        break;
      }
      if (parsed.kind !== 'request') {
        if (commands.length === 0) return parsed;
        this.#offence = parsed;
        break;
      }
      commands = lengthened(commands, parsed.request);
      bytes += parsed.request.weight;
    }
    return commands;
  }
}
