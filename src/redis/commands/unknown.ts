/** The errors for unknown commands and subcommands, with advice for those that Piazza refuses (`refused.ts`). */
import { Failure } from '../../common/reply.ts';
import { echoing, textOf } from '../resp/errors.ts';
import { adviceFor } from './refused.ts';

/** How much of an unknown command's name, and of its arguments, Redis quotes in the error. */
const SHOWN_BYTES_MAX = 128;

export function unknownCommand(args: readonly Buffer[]): Failure {
  const name = textOf(args[0]).slice(0, SHOWN_BYTES_MAX);
  const advice = adviceFor(name);
  return advice === undefined ? neverHeardOf(args) : echoing(`ERR unknown command '${name}': ${advice}`);
}

/** The unknown-command error of Redis, without advice on what to use instead. */
export function neverHeardOf(args: readonly Buffer[]): Failure {
  const name = textOf(args[0]).slice(0, SHOWN_BYTES_MAX);
  let shown = '';
  for (let index = 1; index < args.length && shown.length < SHOWN_BYTES_MAX; index += 1) {
    shown += `'${textOf(args[index]).slice(0, SHOWN_BYTES_MAX - shown.length)}' `;
  }
  return new Failure(
    `ERR unknown command '${name}', with args beginning with: ${shown}`.replace(/[\r\n]/g, ' '),
  );
}

export function unknownSubcommand(args: readonly Buffer[]): Failure {
  const command = textOf(args[0]).toUpperCase();
  const name = textOf(args[1]).slice(0, SHOWN_BYTES_MAX);
  const advice = adviceFor(`${command}|${name}`);
  if (advice !== undefined) return echoing(`ERR unknown subcommand '${name}': ${advice}`);
  return new Failure(`ERR unknown subcommand '${name}'. Try ${command} HELP.`.replace(/[\r\n]/g, ' '));
}
