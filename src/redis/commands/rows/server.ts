/** The commands about the server that answers. */
import { command, type Row } from '../row.ts';

export const server: readonly Row[] = [
  command('server', 'command', 'Details of all commands', {
    subcommands: {
      count: 'How many commands there are',
      docs: 'A description of each command',
      info: 'Get array of specific Redis command details, or all when no argument is given',
      list: 'The names of all commands',
      getkeys: 'Which arguments of a command are keys',
      getkeysandflags: 'Which arguments of a command are keys, and how it uses them',
    },
  }),
  command('server', 'acl', 'A container for Access List Control commands', {
    remark:
      'change users at the gateway; changes apply to every server ([differences](security.md#users)). Rules may name any command of Valkey 9.1',
    subcommands: {
      load: 'Reload the ACL file',
      list: 'All users with their rules, in the format of an ACL file',
      genpass: 'Generate a random password',
      cat: 'The categories of commands, or the commands of one',
      save: 'Save the users to the ACL file',
      users: 'The names of all users',
      whoami: 'The user of this connection',
      dryrun: 'Check whether a user may run a command, without running it',
      setuser: 'Create a user, or change its ACL rules',
      getuser: 'The ACL rules of a user',
      log: 'The recent ACL denials and failed logins',
      deluser: 'Remove users',
    },
  }),
  command('server', 'config', 'Commands about settings', {
    remark:
      'see [settings of Redis](#settings-of-redis). `RESETSTAT` resets only `commandstats`, `errorstats`, `keyspace_hits` and `keyspace_misses`. `REWRITE` is refused',
    subcommands: {
      get: 'The settings that match a pattern',
      set: 'Change settings',
      resetstat: 'Reset the statistics of INFO',
      rewrite: 'Refused: settings are given when a server starts',
    },
  }),
  command('server', 'info', 'Statistics about this server and the cluster', {
    remark: 'see [INFO](#info). Only slaves count keys with a TTL, and `avg_ttl` is not computed',
  }),
  command('server', 'shutdown', 'Stop this machine', {
    remark: 'stops this `piazza-server` as SIGTERM does, whatever its options; the other programs refuse it',
  }),
  command('server', 'time', 'What time it is at this server'),
  command('server', 'latency', 'Commands about latency monitoring', {
    remark: 'always empty: nothing is monitored',
    subcommands: {
      doctor: 'Nothing is monitored: no report',
      histogram: 'Nothing is monitored: no histograms',
      history: 'Nothing is monitored: no samples',
      latest: 'Nothing is monitored: no events',
      reset: 'Reset nothing',
    },
  }),
  command('server', 'slowlog', 'Commands about the slow log', {
    remark: "this server's commands that took 100 ms or more from arrival to reply, excluding time blocked",
    subcommands: {
      get: 'The latest entries of the slow log',
      len: 'The number of entries in the slow log',
      reset: 'Empty the slow log',
    },
  }),
  command('server', 'commandlog', 'Commands about the logs of commands', {
    remark: 'only `slow`, which is `SLOWLOG`',
    subcommands: {
      get: 'The latest entries of a log',
      len: 'The number of entries in a log',
      reset: 'Empty a log',
    },
  }),
  command('server', 'lastsave', 'When a dump file was last written', { remark: 'always 0: none is written' }),
  command('server', 'sync', 'Send a backup', {
    remark: 'only for `redis-cli --rdb`, at `piazza-server` or the gateway, one at a time',
  }),
  command('server', 'replconf', 'Prepare a SYNC', { remark: 'only for `redis-cli --rdb`' }),
  command('server', 'module', 'Commands about modules', { subcommands: { list: 'There are no modules' } }),
  command('server', 'lolwut', 'Show the version'),
];

/** How clients find a server, and make sure that it is the right one. */
export const discovery: readonly Row[] = [
  command('server', 'role', 'The replication role of this server'),
  command('server', 'sentinel', 'A container for Sentinel commands', {
    remark: 'at a [Sentinel](clients.md#with-redis-sentinel); `FAILOVER` is refused',
    subcommands: {
      'get-master-addr-by-name': 'Get port and address of a master',
      master: 'Shows the state of a master',
      masters: 'List the monitored masters',
      sentinels: 'List the Sentinel instances',
      replicas: 'List the monitored replicas',
      slaves: 'List the monitored replicas',
      myid: 'Get the Sentinel instance ID',
      ckquorum: 'Check for a Sentinel quorum',
      failover: 'Force a failover',
    },
  }),
];
