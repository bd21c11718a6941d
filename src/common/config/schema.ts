/**
 * All settings of all programs: their defaults, units, limits, and the reasons for them.
 *
 * `--help` and docs/settings.md are generated from these tables, and no default is repeated anywhere else. `relations.ts`
 * checks settings against each other, and `resolve.ts` finds their values.
 */
import { clientSettings } from './client-settings.ts';
import { coordinationSettings } from './coordination-settings.ts';
import { serverSettings } from './server-settings.ts';
import type { ConfigOf, Setting, Settings } from './setting.ts';
import { slaveSettings } from './slave-settings.ts';

export { coordinationSettings, slaveSettings };

export type ServerConfig = ConfigOf<typeof serverSettings>;

/** Settings that have no option, because `piazza-server` derives them from its own. */
interface Derived {
  /** The minimum number of members of a partition in symmetric mode (protocol F9). */
  readonly membersMin?: number | undefined;
  /** The option that error messages name for the peer, read and node ports, if these have no options of their own. */
  readonly portsOption?: string;
}

interface NodePorts {
  /** Undefined in a `piazza-server` without `--servers`, whose gateway answers for no other slave. */
  readonly nodePort: number | undefined;
  /** The port at which cluster clients reach the slave through NAT. */
  readonly announcedPort?: number | undefined;
}

export type CoordinationConfig = ConfigOf<typeof coordinationSettings> & Derived;
export type SlaveConfig = Omit<ConfigOf<typeof slaveSettings>, 'nodePort'> &
  NodePorts &
  Pick<Derived, 'portsOption'> &
  Partial<Pick<ServerConfig, 'gatewayMode'>>;

export interface Configs {
  readonly 'piazza-server': ServerConfig;
  readonly 'coordination-server': CoordinationConfig;
  readonly 'slave-server': SlaveConfig;
  readonly 'piazza-client': ConfigOf<typeof clientSettings>;
}

export type ProgramName = keyof Configs;

export interface Program {
  readonly name: ProgramName;
  readonly summary: string;
  readonly settings: Settings;
  /** Examples for `--help`: pairs of a command line and its description. */
  readonly examples: readonly (readonly [string, string])[];
}

export const programs: { readonly [Name in ProgramName]: Program & { readonly name: Name } } = {
  'piazza-server': {
    name: 'piazza-server',
    summary: 'A drop-in replacement for redis-server. On three machines, any one may fail without data loss.',
    settings: serverSettings,
    examples: [
      ['piazza-server', 'one machine, at port 6379'],
      ['piazza-server --servers a,b,c --secret-file S --password-file P', 'on each of three machines'],
    ],
  },
  'coordination-server': {
    name: 'coordination-server',
    summary: 'Manages a cluster of slaves (failover, rebalancing), and is a proxy for any Redis client.',
    settings: coordinationSettings,
    examples: [
      ['coordination-server --with-slaves 3', 'a whole cluster on this machine'],
      ['coordination-server --port 7000 --replicas 3', 'three slaves hold each key'],
      ['coordination-server --config piazza.json', 'settings from a file'],
    ],
  },
  'slave-server': {
    name: 'slave-server',
    summary: 'Stores keys: the partitions that it owns, and replicas of others.',
    settings: slaveSettings,
    examples: [
      ['slave-server --id s1', 'joins the cluster on this machine'],
      ['slave-server --id s2 --coordination db1:17000', 'joins the cluster of the server db1'],
    ],
  },
  'piazza-client': {
    name: 'piazza-client',
    summary: 'Talks to a cluster: one command, or a prompt.',
    settings: clientSettings,
    examples: [],
  },
};

/** The settings file is an option, but not a setting of any program, because the file cannot name itself. */
export const CONFIG_OPTION = 'config';

export const configFile: Setting = {
  kind: 'text',
  form: 'path',
  isOptional: true,
  option: CONFIG_OPTION,
  group: 'Advanced',
  what: 'a JSON file of settings',
  why: 'One place for all of them.',
};

/** Variables that our own processes pass to each other. They must not be reported as typing errors. */
export const otherVariables: readonly string[] = [
  'PIAZZA_PARENT_FD',
  'PIAZZA_RESTARTS',
  'PIAZZA_PROBE_FILE',
  'PIAZZA_IS_DAEMON',
  'PIAZZA_KEY_FILE',
];
