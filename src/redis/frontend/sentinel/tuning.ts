/**
 * Checks the options of `SENTINEL SET`. They tune how Redis' Sentinel watches and instructs its servers. This Sentinel
 * does neither, so a valid option has nothing to change.
 */
import { Failure, OK, type Reply } from '../../../common/reply.ts';

const POSITIVE = /^[1-9]\d{0,17}$/;
const NOT_NEGATIVE = /^(?:0|[1-9]\d{0,17})$/;
const ANY = /^/;
const NOT_EMPTY = /^./s;

/** By option: the form of each of its values. */
const OPTIONS: ReadonlyMap<string, readonly RegExp[]> = new Map([
  ['down-after-milliseconds', [POSITIVE]],
  ['failover-timeout', [POSITIVE]],
  ['parallel-syncs', [POSITIVE]],
  ['quorum', [POSITIVE]],
  ['master-reboot-down-after-period', [NOT_NEGATIVE]],
  ['primary-reboot-down-after-period', [NOT_NEGATIVE]],
  ['auth-pass', [ANY]],
  ['auth-user', [ANY]],
  ['rename-command', [NOT_EMPTY, NOT_EMPTY]],
]);

/** Only this much of an argument is examined or repeated. No option and no number is as long. */
const ARG_BYTES_MAX = 128;

const noScripts = new Failure('ERR this Sentinel runs no scripts: subscribe to +switch-master instead');

/** `args` follow the master's name. */
export function setReplyTo(args: readonly Buffer[]): Reply {
  const texts = args.map((arg) => arg.toString('latin1', 0, ARG_BYTES_MAX).replace(/[\r\n]/g, ' '));
  for (let at = 0; at < texts.length;) {
    const option = texts[at] ?? '';
    if (/^(?:notification|client-reconfig)-script$/i.test(option)) return noScripts;
    const forms = OPTIONS.get(option.toLowerCase());
    if (forms === undefined || at + forms.length >= texts.length)
      return new Failure(`ERR Unknown option or number of arguments for SENTINEL SET '${option}'`);
    const values = texts.slice(at + 1, at + 1 + forms.length);
    const wrong = values.find((value, place) => forms[place]?.test(value) !== true);
    if (wrong !== undefined)
      return new Failure(`ERR Invalid argument '${wrong}' for SENTINEL SET '${option}'`);
    at += 1 + forms.length;
  }
  return OK;
}
