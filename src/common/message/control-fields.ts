/** The shapes of the plain fields that control messages share: numbers, ids, texts and bounded lists. */
import { PORT_MAX } from '../address.ts';
import { type Epoch, isName, type Partition, slaveId, SLOTS, storeId } from '../ids.ts';
import type { Position, VoterState } from '../metadata-log/votes.ts';
import { MEMBERS_MAX } from '../wire/configuration-check.ts';
import { isDatagramText } from '../wire/datagram.ts';
import { U48_MAX } from '../wire/fields.ts';
import {
  flag,
  integer,
  list,
  named,
  number,
  optional,
  record,
  type Shape,
  such,
  text,
} from '../wire/shape.ts';

/** The longest argument of a `request`. Valid function libraries normally fit, even as JSON. */
export const REQUEST_ARG_BYTES_MAX = 32 * 1024 * 1024;

/** The limit for the ACL lines of all users together, which are sent to each slave in one message. */
export const USERS_BYTES_MAX = 8 * 1024 * 1024;

/** The maximum length of a text field. Reasons, host names and kernel boot ids are all shorter. */
export const CONTROL_TEXT_MAX = 1_024;

export const count = integer(0, Number.MAX_SAFE_INTEGER);
// The codecs of ids check the same ranges as the constructors in `ids.ts`. They do not call the constructors, which
// prepare an error message for each value.
export const epoch = named(integer(0, U48_MAX), (value) => value as Epoch);
export const partition = named(integer(0, SLOTS - 1), (value) => value as Partition);
export const seq = integer(0, U48_MAX);
export const ms = number(0, Number.MAX_SAFE_INTEGER);
export const wallMs = number(-Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER);
export const port = integer(0, PORT_MAX);
export const phrase = text(CONTROL_TEXT_MAX);
export const name = such(phrase, isDatagramText);
export const slave = named(such(phrase, isName), slaveId);
export const store = named(
  such(phrase, (id) => /^[0-9a-f]{32}$/.test(id)),
  storeId,
);
export const zone = optional(such(phrase, isName));

/** The maximum number of votes in a voter list, and of voter lists (there are two during a membership change). */
const VOTES_MAX = 16;
const LISTS_MAX = 2;

export const position = record<Position>({ term: epoch, number: epoch });
export const lists = list(list(store, VOTES_MAX), LISTS_MAX);
export const mark = record<VoterState>({ term: epoch, at: position, lists, isWhole: flag });

export const perPartition = <T>(shape: Shape<T>): Shape<readonly T[]> => list(shape, SLOTS);
export const perSlave = <T>(shape: Shape<T>): Shape<readonly T[]> => list(shape, MEMBERS_MAX);

export const lines = list(text(USERS_BYTES_MAX), USERS_BYTES_MAX);

/** Command arguments from clients, as latin1 strings (one character per byte). */
export const args = list(text(REQUEST_ARG_BYTES_MAX), USERS_BYTES_MAX);
