/**
 * A change of a cluster-wide setting, and its form as a request to the leader: `CHANGE json`. The request is the same
 * whether a slave, a standby or the main thread of `piazza-server` sends it.
 */
import { type DumpLoad, dumpLoad } from '../../../common/dump-load.ts';
import {
  type MaxmemoryChange,
  maxmemoryChange,
  type MaxmemoryEdit,
  maxmemoryEdit,
} from '../../../common/maxmemory.ts';
import { REQUEST_ARG_BYTES_MAX, USERS_BYTES_MAX } from '../../../common/message/control-fields.ts';
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { type SavedSettings, savedSettings } from '../../../common/saved-settings.ts';
import { flag, list, oneOf, optional, REFUSED, text, union } from '../../../common/wire/shape.ts';
import type { UsersChange } from '../../acl/change.ts';
import { type LibrariesChange, librariesTooLong } from '../scripting/libraries.ts';

export type SettingChange =
  | { readonly kind: 'users'; readonly change: UsersChange }
  | {
      readonly kind: 'functions';
      readonly change: LibrariesChange;
      /** Whether a repeat succeeds, too. Cluster clients send the same FUNCTION command to every slave. */
      readonly isRepeatable: boolean;
    }
  | { readonly kind: 'maxmemory'; readonly change: MaxmemoryChange }
  /** A standby coordination server was restarted with a different `maxmemory` or eviction policy in its options. */
  | { readonly kind: 'options'; readonly change: MaxmemoryEdit }
  /** CONFIG REWRITE at a server other than `piazza-server`. */
  | { readonly kind: 'settings'; readonly change: SavedSettings }
  | { readonly kind: 'dump'; readonly change: DumpLoad };

const CHANGE = 'CHANGE';

const arg = text(REQUEST_ARG_BYTES_MAX);
const args = list(arg, USERS_BYTES_MAX);
const usersChange = union<UsersChange>({
  set: { name: arg, words: args, hasAllChannels: optional(flag) },
  delete: { names: args },
  replace: { lines: args, fullLines: optional(args) },
});
const librariesChange = union<LibrariesChange>({
  load: { text: arg, isReplacing: flag },
  delete: { name: arg },
  flush: {},
  restore: { texts: args, policy: oneOf('append', 'replace', 'flush') },
});
const settingChange = union<SettingChange>({
  users: { change: usersChange },
  functions: { change: librariesChange, isRepeatable: flag },
  maxmemory: { change: maxmemoryChange },
  options: { change: maxmemoryEdit },
  settings: { change: savedSettings },
  dump: { change: dumpLoad },
});

const tooLong = new Failure(`ERR a change can have at most ${REQUEST_ARG_BYTES_MAX} bytes`);
const unknownRequest = 'the leading coordination server does not know this request';

/** The request for a change, or a failure if it does not fit in a message. */
export function encodeChange(change: SettingChange): readonly Buffer[] | Failure {
  let length = 0;
  // Texts beyond the limit are left out, since their JSON could exceed the longest string.
  const json = JSON.stringify(change, (_name, value: unknown) => {
    if (typeof value === 'string') length += value.length;
    return length > REQUEST_ARG_BYTES_MAX ? undefined : value;
  });
  if (Math.max(length, Buffer.byteLength(json)) <= REQUEST_ARG_BYTES_MAX)
    return [Buffer.from(CHANGE), Buffer.from(json)];
  return change.kind === 'functions' ? librariesTooLong : tooLong;
}

/** Undefined for another request, or an invalid one. */
export function decodeChange([name, json]: readonly Buffer[]): SettingChange | undefined {
  if (name?.toString() !== CHANGE || json === undefined) return undefined;
  try {
    const change = settingChange(JSON.parse(json.toString()));
    return change === REFUSED ? undefined : change;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

/** The leader's reply to a change that it has refused for this reason, or has applied. */
export const replyOfRefusal = (refusal: string | undefined): Reply =>
  refusal === undefined ? OK : new Failure(`ERR ${refusal}`);

/** Why a request has failed, or undefined on success. `orderErrorOf` tells whether its outcome is unknown. */
export function refusalIn(reply: Reply | undefined): string | undefined {
  if (reply === undefined) return unknownRequest;
  return reply instanceof Failure ? reply.text.replace(/^ERR /, '') : undefined;
}
