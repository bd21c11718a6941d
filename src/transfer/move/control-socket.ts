/**
 * Delivers the operator's commands `--cut-over` and `--give-up` to the process that runs a live
 * migration (a *move*). That process listens on a Unix socket, which also locks the move's directory. A sender writes
 * its request as a line of JSON, and gets JSON lines back: messages to print, and finally the outcome. If the sender
 * disconnects, its request is cancelled.
 */
import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';

import { flag, integer, optional, record, text, type TypeOf, union } from '../../common/wire/shape.ts';
import { PiazzaError, RefusedError } from '../../client/errors.ts';
import { moveError } from '../move-error.ts';
import { parsed } from '../spool/records.ts';
import { ConditionVariable } from '../condition.ts';
import type { Reporter } from './reporter.ts';

export interface ControlRequest {
  readonly options: ControlCommand;
  /** Whether the request comes from this process's own command line. If so, the process exits when it is done. */
  readonly isOwn: boolean;
  /** Aborts when the request is withdrawn. */
  readonly signal: AbortSignal;
}

const cutOverOptions = {
  /**
   * The operator has stopped the writers, so the cut-over need not block writes at the source, and has no time limit.
   */
  areWritersStopped: flag,
  /** Trust the operator that the writers are stopped, even if the source cannot show it. */
  isUnverified: optional(flag),
  /** How long writes may be blocked. */
  pauseMs: integer(1, 2 ** 31 - 1),
};

const optionsShape = union({
  'cut-over': cutOverOptions,
  'give-up': {},
});
export type ControlCommand = TypeOf<typeof optionsShape>;
export type CutOverOptions = Extract<ControlCommand, { kind: 'cut-over' }>;

const replyShape = record({
  line: optional(text(Infinity)),
  isDone: optional(flag),
  /** The error code, if `line` is an error. */
  code: optional(text(64)),
});
type ControlReply = TypeOf<typeof replyShape>;

/** Holds the request in progress. Only one request runs at a time. */
export class ControlSocket {
  readonly #reporter: Reporter;
  #current: (ControlRequest & { readonly socket?: Socket }) | undefined;
  readonly #changes = new ConditionVariable();

  constructor(reporter: Reporter, own: ControlCommand | undefined) {
    this.#reporter = reporter;
    this.#current = own && { options: own, isOwn: true, signal: new AbortController().signal };
  }

  /** Handles a connection to the lock's socket. */
  readonly accept = (socket: Socket): void => {
    const gone = new AbortController();
    socket.unref().on('close', () => gone.abort());
    linesFrom(socket).once('line', (line) => {
      const options = parsed(line, optionsShape);
      if (options === undefined)
        return answer(socket, moveError('the running move does not know this order'));
      if (this.#current !== undefined)
        return answer(socket, moveError(`another --${this.#current.options.kind} is under way`));
      this.#current = { options, isOwn: false, signal: gone.signal, socket };
      this.#reporter.echo = (said) => void socket.write(jsonLine({ line: said }));
      this.#changes.notify();
    });
  };

  /**
   * Waits for a request, and keeps returning it until `end` is called. Resolves with undefined when the signal aborts.
   */
  async next(signal: AbortSignal): Promise<ControlRequest | undefined> {
    return (await this.#changes.until(() => this.#current !== undefined, signal)) ? this.#current : undefined;
  }

  /** Ends the current request, and tells its sender, if any, the outcome. */
  end(error?: PiazzaError): void {
    const socket = this.#current?.socket;
    this.#current = this.#reporter.echo = undefined;
    if (socket !== undefined) answer(socket, error);
  }
}

/**
 * Resolves when the lock's holder has carried out the request. The signal withdraws the request; the running move then
 * reports the outcome.
 */
export async function sendControlRequest(
  holder: Socket,
  options: ControlCommand,
  say: Reporter['say'],
  signal: AbortSignal,
): Promise<void> {
  const withdraw = (): void => void holder.destroy();
  signal.addEventListener('abort', withdraw);
  holder.write(jsonLine(options));
  try {
    for await (const received of holder.destroyed ? [] : linesFrom(holder)) {
      const { line = '', isDone, code } = parsed(received, replyShape) ?? {};
      if (code === 'UNCERTAIN') throw new PiazzaError(code, line, false);
      if (code !== undefined) throw new RefusedError(code, line);
      if (isDone === true) return;
      say(line);
    }
  } finally {
    signal.removeEventListener('abort', withdraw);
    holder.destroy();
  }
  const why = signal.aborted
    ? 'interrupted: see the output of the running move for the outcome'
    : 'the running move has ended without an answer: run this again at once, since writers may be held';
  throw new PiazzaError('UNCERTAIN', why, false);
}

const jsonLine = (value: ControlCommand | ControlReply): string => `${JSON.stringify(value)}\n`;

function answer(socket: Socket, error: PiazzaError | undefined): void {
  socket.end(jsonLine(error === undefined ? { isDone: true } : { code: error.code, line: error.message }));
}

/** The lines from a socket, until it closes or fails. */
function linesFrom(socket: Socket): ReturnType<typeof createInterface> {
  const lines = createInterface({ input: socket });
  const close = (): void => lines.close();
  socket.on('close', close).prependListener('error', close);
  return lines.on('error', close);
}
