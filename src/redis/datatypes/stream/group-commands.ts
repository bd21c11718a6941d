/** XGROUP: creates and deletes consumer groups and their consumers, and sets a group's last delivered id. */
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { notAnInteger } from '../../resp/errors.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import { type Row, write } from '../row.ts';
import { argument } from '../../keyspace/data.ts';
import type { WriteSet, Write } from '../../keyspace/write-set.ts';
import { badSubcommand, checkName, noGroup } from './replies.ts';
import { Group } from './group.ts';
import { isSign, parseBound, parseId } from './id.ts';
import { plausible } from './lag.ts';
import { NEVER_ACTIVE, UNKNOWN } from './layout.ts';
import { createWithDefaults, nowOf, streamAt } from './opening.ts';
import type { Stream } from './stream.ts';

type Args = readonly Buffer[];

const badEntriesRead = new Failure('ERR value for ENTRIESREAD must be positive or -1');
const busyGroup = new Failure('BUSYGROUP Consumer Group name already exists');
const noStream = new Failure(
  'ERR The XGROUP subcommand requires the key to exist. ' +
    'Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically.',
);

interface Options {
  readonly mayCreate: boolean;
  readonly entriesRead: bigint;
}

/** Parses the options after `XGROUP CREATE|SETID key group id`. */
function optionsOf(args: Args, isCreate: boolean): Options | Failure {
  const parser = new ArgumentParser(args, 5);
  let mayCreate = false;
  let entriesRead = UNKNOWN;
  while (parser.hasMore) {
    if (isCreate && parser.take('mkstream')) mayCreate = true;
    else if (parser.take('entriesread', 1)) {
      entriesRead = BigInt(parser.check(integerOf(parser.bytes()) ?? notAnInteger) ?? 0);
      if (entriesRead < UNKNOWN) parser.fail(badEntriesRead);
    } else parser.fail(badSubcommand(args));
  }
  return parser.finish({ mayCreate, entriesRead });
}

/** The number of arguments if each option is given once. */
const CREATE_ARGS_MAX = 8;
const SETID_ARGS_MAX = 7;

const createGroup: Write = (args, writeSet) => {
  const options = optionsOf(args, true);
  if (options instanceof Failure) return options;
  const stream = streamAt(args, writeSet, 2);
  if (!stream.exists && !options.mayCreate) return noStream;
  if (args.length > CREATE_ARGS_MAX) return badSubcommand(args);
  const name = argument(args, 3);
  const arg = argument(args, 4);
  const lastId = isSign(arg, '$') ? stream.lastId : parseId(arg);
  if (lastId instanceof Failure) return lastId;
  const failure = stream.group(name) === undefined ? checkName(name) : busyGroup;
  if (failure !== undefined) return failure;
  createWithDefaults(stream, writeSet);
  new Group(stream.rows, name).setPosition(
    plausible(stream.summary, { lastId, entriesRead: options.entriesRead }),
  );
  return OK;
};

function withGroup(args: Args, writeSet: WriteSet, use: (group: Group, stream: Stream) => Reply): Reply {
  const stream = streamAt(args, writeSet, 2);
  if (!stream.exists) return noStream;
  const group = stream.group(argument(args, 3));
  return group === undefined ? noGroup(argument(args, 2), argument(args, 3)) : use(group, stream);
}

const setId: Write = (args, writeSet) => {
  const options = optionsOf(args, false);
  if (options instanceof Failure) return options;
  return withGroup(args, writeSet, (group, stream) => {
    if (args.length > SETID_ARGS_MAX) return badSubcommand(args);
    const lastId = isSign(argument(args, 4), '$') ? stream.lastId : parseBound(argument(args, 4));
    if (lastId instanceof Failure) return lastId;
    group.setPosition(plausible(stream.summary, { lastId, entriesRead: options.entriesRead }));
    return OK;
  });
};

const destroy: Write = (args, writeSet) => {
  const stream = streamAt(args, writeSet, 2);
  if (!stream.exists) return noStream;
  const group = stream.group(argument(args, 3));
  group?.destroy();
  return group === undefined ? 0 : 1;
};

const createConsumer: Write = (args, writeSet) =>
  withGroup(args, writeSet, (group) => {
    const consumer = argument(args, 4);
    const refusal = group.activityOf(consumer) === undefined ? checkName(consumer) : 0;
    if (refusal !== undefined) return refusal;
    group.setActivity(consumer, { seenAt: nowOf(writeSet), activeAt: NEVER_ACTIVE });
    return 1;
  });

const deleteConsumer: Write = (args, writeSet) =>
  withGroup(args, writeSet, (group) =>
    group.activityOf(argument(args, 4)) === undefined ? 0 : group.deleteConsumer(argument(args, 4)),
  );

const subcommands: ReadonlyMap<string, Write> = new Map([
  ['create', createGroup],
  ['setid', setId],
  ['destroy', destroy],
  ['createconsumer', createConsumer],
  ['delconsumer', deleteConsumer],
]);

const argOf = (args: Args): string => argument(args, 1).toString('latin1').toLowerCase();

const xgroup: Write = (args, writeSet) =>
  subcommands.get(argOf(args))?.(args, writeSet) ?? badSubcommand(args);

export const groupCommands: readonly Row[] = [
  write('xgroup', xgroup, 'Commands about consumer groups', {
    event: (args) => `xgroup-${argOf(args)}`,
    remark: 'the name of a group or a consumer has a [limit](limits.md#keys-and-values)',
    subcommands: {
      create: 'Create a consumer group',
      createconsumer: 'Create a consumer in a group',
      delconsumer: 'Delete a consumer with its pending entries',
      destroy: 'Delete a consumer group',
      setid: 'Set the last delivered id of a group',
    },
  }),
];
