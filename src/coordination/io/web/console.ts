/**
 * Runs the Redis commands that the dashboard sends for its data browser, slow log and command line
 * (`common/message/console.ts`).
 *
 * If any command in a request is refused, the whole request is. Commands can be sent only to servers of this cluster.
 */
import type { IncomingMessage } from 'node:http';

import { type Address, formatAddress } from '../../../common/address.ts';
import { DATABASES_MAX } from '../../../common/ids.ts';
import type { ClusterSecret } from '../../../common/io/cluster-secret.ts';
import {
  type Command,
  COMMANDS_MAX,
  type ConsoleRequest,
  type ConsoleServer,
  WHOLE_BYTES_MAX,
} from '../../../common/message/console.ts';
import { decoderOf } from '../../../common/message/json.ts';
import { bytesText } from '../../../common/text/amounts.ts';
import { integer, list, optional, record, REFUSED, type Shape, text } from '../../../common/wire/shape.ts';
import type { CommandNames } from '../../../redis/commands/command-names.ts';
import { neverHeardOf } from '../../../redis/commands/unknown.ts';
import { splitInline } from '../../../redis/resp/inline.ts';
import { READ_ONLY, refusalOf, type Rules } from './console-rules.ts';
import { cutReplies } from './truncated-replies.ts';
import { exchange, REPLY_BYTES_MAX, TOO_LONG } from './exchange.ts';
import { BODY_BYTES_MAX, bodyOf } from './request-body.ts';
import { JSON_TYPE, type HttpRoute, send, sendText } from './server.ts';

const DIGESTS_MAX = 1_000;

export interface Dialled extends Address, Pick<ConsoleServer, 'slave'> {}

export interface ConsoleOptions {
  /** The gateway's address, to which commands go by default. Undefined while its port is not open yet. */
  readonly at: () => Address | undefined;
  /** If set, connections to the gateway are encrypted. */
  readonly secret: ClusterSecret | undefined;
  /** Whether commands may change anything. */
  readonly mayWrite: () => boolean;
  /** This machine's renamed and disabled commands. */
  readonly names: CommandNames;
  /** All servers that clients connect to. */
  readonly servers: () => readonly Dialled[];
}

/**
 * Lists the servers that this server can send commands to. The route uses POST, because a standby would proxy a GET to
 * the leader.
 */
export const serversRoute =
  ({ servers }: ConsoleOptions): HttpRoute =>
  (_, response) => {
    const all = servers().map((server) => ({ address: formatAddress(server), slave: server.slave }));
    send(response, 200, JSON_TYPE, JSON.stringify(all));
  };

export const consoleRoute =
  (options: ConsoleOptions): HttpRoute =>
  async (request, response) => {
    const body = await bodyOf(request);
    if (body === undefined) return sendText(response, 413, `more than ${BODY_BYTES_MAX} bytes`);
    const asked = decodeRequest(body);
    if (asked === undefined)
      return sendText(response, 400, 'send { commands, database?, server?, cutAt?, whole? }');
    const { commands, database, server } = asked;
    const outcome = await run({ commands, database, server }, request, options);
    const replies =
      'error' in outcome ? commands.map(() => ({ error: outcome.error })) : cutReplies(outcome, asked);
    send(response, 200, JSON_TYPE, JSON.stringify(replies));
  };

type Batch = Pick<ConsoleRequest, 'commands' | 'database' | 'server'> & Pick<Rules, 'pipelineMs'>;

/** Why a request got no replies, as a Redis error and an HTTP status. */
interface Unanswered {
  readonly error: string;
  readonly status: 400 | 403 | 502 | 503;
}

const STARTING: Unanswered = {
  status: 503,
  error: 'TRYAGAIN this server is still starting; nothing was done',
};
const NO_SERVER: Unanswered = {
  status: 400,
  error: 'ERR this address is not a running server of the cluster',
};

/** Resolves with a reply for each command, as bytes. */
export async function run(
  { commands: given, server, database, pipelineMs }: Batch,
  request: IncomingMessage,
  { at: gateway, servers, secret, mayWrite, names }: ConsoleOptions,
): Promise<readonly Buffer[] | Unanswered> {
  const at = server === undefined ? gateway() : servers().find((one) => formatAddress(one) === server);
  if (at === undefined) return server === undefined ? STARTING : NO_SERVER;
  const parsed = given.map(argsOf);
  const commands = parsed.filter((args) => typeof args !== 'string');
  const error =
    parsed.find((args) => typeof args === 'string') ??
    refusalOfHidden(commands, names) ??
    refusalOf(
      commands.map((args) => names.realOf(args) ?? args),
      { mayWrite: mayWrite(), pipelineMs },
    );
  if (error !== undefined) return { status: error === READ_ONLY ? 403 : 400, error };
  const replies = await exchange(request, {
    at,
    secret,
    commands,
    database,
    isDashboard: pipelineMs === undefined,
  });
  return typeof replies === 'string' ? { status: 502, error: errorAfter(replies, server) } : replies;
}

/**
 * Refuses a command that is renamed or disabled on this server, since the target server might still accept its name.
 */
function refusalOfHidden(commands: readonly (readonly Buffer[])[], names: CommandNames): string | undefined {
  const hidden = commands.find((args) => names.realOf(args) === undefined);
  return hidden && neverHeardOf(hidden).text;
}

const errorAfter = (why: string, server = 'the gateway'): string =>
  why === TOO_LONG
    ? `LIMIT the command has run, but its reply exceeds ${bytesText(REPLY_BYTES_MAX)} and is not shown`
    : `ERR ${server} did not answer (${why}); a write may have been done or not`;

/** The arguments of a command, or an error text. */
function argsOf(command: Command | string): readonly Buffer[] | string {
  if (typeof command !== 'string') return command.map((arg) => Buffer.from(arg, 'latin1'));
  if (command.includes('\0')) return 'ERR write a zero byte as "\\x00"';
  const split = splitInline(Buffer.from(command, 'latin1'));
  if (split.kind === 'broken') return `ERR ${split.why}`;
  return split.args.length === 0 ? 'ERR the line has no command' : split.args;
}

/** The maximum number of arguments in a command, so that a large body cannot keep the leader busy. */
const ARGS_MAX = 10_000;

const arg = text(BODY_BYTES_MAX);
const args = list(arg, ARGS_MAX);
const command: Shape<Command | string> = (value) => {
  if (!Array.isArray(value)) return arg(value);
  return value.length === 0 ? REFUSED : args(value);
};

const decodeRequest = decoderOf(
  record<ConsoleRequest>({
    commands: list(command, COMMANDS_MAX),
    database: optional(integer(0, DATABASES_MAX - 1)),
    server: optional(arg),
    cutAt: optional(integer(0, WHOLE_BYTES_MAX)),
    whole: optional(list(arg, DIGESTS_MAX)),
  }),
);
