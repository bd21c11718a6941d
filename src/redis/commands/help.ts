/** The HELP subcommands of commands on keys, and of PIAZZA. They name no key, so any node can answer them. */
import { type Reply, Simple } from '../../common/reply.ts';
import { isForClients, piazzaSubcommands, usageOf } from '../resp/piazza/subcommands.ts';
import type { CommandSpec } from './registry.ts';
import { isKeyword } from '../resp/parse/keyword.ts';

const helps: ReadonlyMap<string, Reply> = new Map(
  Object.entries({
    object: [
      'OBJECT <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
      'ENCODING <key>',
      '    Return the kind of internal representation used in order to store the value',
      '    associated with a <key>.',
      'FREQ <key>',
      '    Return the access frequency of <key>. Needs an LFU policy.',
      'IDLETIME <key>',
      '    Return the seconds since <key> was last accessed.',
      'REFCOUNT <key>',
      '    Always 1.',
      'HELP',
      '    Prints this help.',
    ],
    xgroup: [
      'XGROUP <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
      'CREATE <key> <group> <id|$> [MKSTREAM] [ENTRIESREAD <count>]',
      '    Create a group that reads the entries after <id>. MKSTREAM also creates the stream.',
      'CREATECONSUMER <key> <group> <consumer>',
      '    Add a consumer to the group.',
      'DELCONSUMER <key> <group> <consumer>',
      '    Delete a consumer, and forget its pending entries.',
      'DESTROY <key> <group>',
      '    Delete the group.',
      'SETID <key> <group> <id|$> [ENTRIESREAD <count>]',
      '    Make the group continue after <id>.',
      'HELP',
      '    Prints this help.',
    ],
    xinfo: [
      'XINFO <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
      'CONSUMERS <key> <group>',
      '    List the consumers of the group.',
      'GROUPS <key>',
      '    List the groups of the stream.',
      'STREAM <key> [FULL [COUNT <count>]]',
      '    Describe the stream.',
      'HELP',
      '    Prints this help.',
    ],
    'json.debug': ['MEMORY <key> [path] - reports memory usage', 'HELP                - this message'],
    memory: [
      'MEMORY <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
      'DOCTOR',
      '    Say where to look for problems with memory.',
      'PURGE',
      '    Accepted, without effect.',
      'STATS',
      '    Return the memory of this server, as in INFO.',
      'USAGE <key> [SAMPLES <count>]',
      '    Return about how many bytes a <key> and its value take at one slave.',
      'HELP',
      '    Prints this help.',
    ],
  }).map(([name, lines]) => [name, lines.map((line) => new Simple(line))]),
);

/** The help text; undefined if the command does not ask for help. */
export const helpOf = ({ name, subcommands }: CommandSpec, args: readonly Buffer[]): Reply | undefined =>
  subcommands !== undefined && args[1] !== undefined && isKeyword(args[1], 'help')
    ? helps.get(name)
    : undefined;

export const piazzaHelp: Reply = [
  'PIAZZA <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
  ...piazzaSubcommands.filter(isForClients).flatMap((row) => [usageOf(row), `    ${row.summary}.`]),
].map((line) => new Simple(line));
