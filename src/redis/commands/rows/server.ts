/** The commands about the server that answers. */
import { command, type Row } from '../../datatypes/row.ts';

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
    remark: 'see [settings of Redis](configuration.md)',
    subcommands: {
      get: 'The settings that match a pattern',
      set: 'Change settings',
      resetstat: 'Reset the statistics of INFO',
      rewrite: 'Write the current settings to the configuration file',
    },
  }),
  command('server', 'info', 'Statistics about this server and the cluster', {
    remark: 'see [INFO](#info)',
  }),
  command('server', 'shutdown', 'Stop this machine', {
    remark: 'only at `piazza-server`',
  }),
  command('server', 'time', 'What time it is at this server'),
  command('server', 'latency', 'Commands about latency monitoring', {
    remark: 'the times of `SLOWLOG`, as the events `command` and `fast-command`',
    subcommands: {
      doctor: 'Sum up the latency spikes',
      graph: 'Draw the samples of an event',
      histogram: 'How long the calls of commands took',
      history: 'The samples of an event',
      latest: 'The latest sample of each event',
      reset: 'Forget the samples of events',
    },
  }),
  command('server', 'slowlog', 'Commands about the slow log', {
    remark:
      'times include fsync and replication, so the default threshold is 100 ms, and a transaction is timed as a whole',
    subcommands: {
      get: 'The latest entries of the slow log',
      len: 'The number of entries in the slow log',
      reset: 'Empty the slow log',
    },
  }),
  command('server', 'commandlog', 'Commands about the logs of commands', {
    subcommands: {
      get: 'The latest entries of a log',
      len: 'The number of entries in a log',
      reset: 'Empty a log',
    },
  }),
  command('server', 'hotkeys', 'Commands that find the most used keys', {
    remark: 'see [hot keys](monitoring.md#hot-keys)',
    subcommands: {
      start: 'Begin to rank keys by time or bytes',
      stop: 'End the tracking, and keep its result',
      get: 'The result of the tracking',
      reset: 'Forget the result',
    },
  }),
  command('server', 'save', 'Write a dump, and wait for it', {
    remark: 'at `piazza-server` or [a gateway](backups.md#dumps), like `BGSAVE` and `BGREWRITEAOF`',
  }),
  command('server', 'bgsave', 'Write a dump in the background'),
  command('server', 'bgrewriteaof', 'Write the append-only files anew'),
  command('server', 'lastsave', 'When the dump was last written'),
  command('server', 'sync', 'Send a backup', {
    remark: 'only for `redis-cli --rdb`, at `piazza-server` or the gateway, one at a time',
  }),
  command('server', 'replconf', 'Prepare a SYNC', { remark: 'only for `redis-cli --rdb`' }),
  command('server', 'module', 'Commands about modules', {
    subcommands: { list: 'The modules, which are built in' },
  }),
  command('server', 'lolwut', 'Show the version'),
];

/** How clients find a server, and make sure that it is the right one. */
export const discovery: readonly Row[] = [
  command('server', 'replicaof', 'Confirm the role of this server', { remark: 'the role cannot be changed' }),
  command('server', 'slaveof', 'The same as REPLICAOF'),
  command('server', 'role', 'The replication role of this server'),
  command('server', 'sentinel', 'A container for Sentinel commands', {
    remark: 'at a [Sentinel](clients.md#with-redis-sentinel)',
    subcommands: {
      'get-master-addr-by-name': 'Get port and address of a master',
      master: 'Shows the state of a master',
      masters: 'List the monitored masters',
      'get-primary-addr-by-name': 'The same as GET-MASTER-ADDR-BY-NAME',
      primary: 'The same as MASTER',
      primaries: 'The same as MASTERS',
      sentinels: 'List the Sentinel instances',
      replicas: 'List the monitored replicas',
      slaves: 'List the monitored replicas',
      myid: 'Get the Sentinel instance ID',
      ckquorum: 'Check for a Sentinel quorum',
      failover: 'Force a failover',
      reset: 'Count the masters that match a pattern',
      set: 'Accept the options of a master',
      flushconfig: 'Accepted, and does nothing',
    },
  }),
];
