/**
 * Prints docs/settings.md from the schema, so that the page cannot tell anything else than the programs do.
 *
 * `npm run docs` writes the page; config-docs.test.ts compares it.
 */
import { PARTITIONS_PRESET } from '../../src/common/partition-count.ts';
import { programs } from '../../src/common/config/schema.ts';
import { groups, optionOf, type Setting } from '../../src/common/config/setting.ts';
import { described, NO_DEFAULT, presetText } from '../../src/common/config/setting-text.ts';
import { type Lifetime, namesWith } from '../../src/redis/settings/all-settings.ts';

const HEAD = `# Settings

<!-- npm run docs writes this page from src/common/config/schema.ts -->

A setting can come from four places. The first of them that has it wins:

1. the command line: \`--peer-port 17000\` or \`--peer-port=17000\`
2. the environment, with the option's name in capitals behind \`PIAZZA_\`: \`PIAZZA_PEER_PORT=17000\`
3. a JSON file that \`--config FILE\` or \`PIAZZA_CONFIG\` names: \`{ "peer-port": 17000 }\`
4. the default

An option's second name ("also …") works in all these places.

To change an option, restart the server with the new value. Only the options that are marked "fixed when the cluster is
created" cannot change. Redis' settings can also [change at run time](configuration.md). An option that says
"whether" takes \`yes\` or \`no\`, unless it lists other values.

- **Mistakes:** a program with an invalid value, or an unknown option or key, does not start. It lists all mistakes,
  with the allowed ranges, and exits with status 2. A \`PIAZZA_…\` variable that is a letter or two off a known one is
  such a mistake. Any other unknown one is a warning.
- **Several addresses or names:** repeat the option, separate them by commas in a variable, or write a list in the file.
- **Ports:** 0 lets the system choose. It also chooses if a default such as port + 10000 would be above 65535.
- **Blanks and quotes** around a value do not matter, except in a password. An empty variable is a mistake: remove it to
  have the default.
- **Kubernetes and Docker** set variables such as \`PIAZZA_PORT=tcp://10.96.0.12:7000\` for a service called \`piazza\`.
  They are ignored.
- **Files** may be UTF-8 or UTF-16, with the line ends of any system.
`;

const REDIS_CONF = `### redis.conf

\`piazza-server [FILE] [-] [--directive value …]\` reads what \`redis-server\` reads; its own options may stand in the
file, too. \`--help\` lists the directives that it follows. The log lists those without effect, such as
\`hz\`: they only tune Redis, or belong to commands that Piazza lacks. A directive that changes results or access is
followed, or stops the start:

| directives | followed | refused |
| --- | --- | --- |
| \`search-…\`, and the same options after \`loadmodule\` | \`default-dialect\`, \`min-prefix\`, \`max-prefix-expansions\`, \`max-search-results\`, \`max-aggregate-results\`, \`timeout\`, \`cursor-max-idle\`, \`default-scorer\` | extensions; another value than Piazza's for \`on-timeout\`, \`on-oom\`, \`min-stem-len\`, \`multi-text-slop\`, \`index-cursor-limit\` and the like |
| \`cluster-announce-…\` | an address of the machine, as \`--advertise\`; [any port](clients.md#behind-nat) | another host without \`--advertise\` or \`--servers\` |
| others | \`stream-idmp-…\`, for streams that are created afterwards | \`replicaof\`, other modules, \`json-auto-create-deep-paths yes\`, \`lua-enable-…-api yes\`, a \`locale-collate\` other than \`C\`, a restriction that cannot be kept |

Unlike in Redis:

- A password stays when its line is removed; \`requirepass ""\` ends it.
- With \`daemonize yes\`, the command returns when the server is ready.
- \`cluster-enabled yes\` means a ring, by default of ${PARTITIONS_PRESET} partitions if it is new; nodes are joined by \`--servers\`.
- \`port 0\` without \`unixsocket\` or \`tls-port\` lets the system choose.
`;

const listed = (lifetime: Lifetime): string =>
  namesWith(lifetime)
    .map((name) => `\`${name}\``)
    .join(', ');

/** The table of docs/configuration.md: how long a change at run time lasts. */
export const lifetimeRows = (): readonly (readonly string[])[] => [
  ['changed by', 'unless it is saved, lasts'],
  [
    `\`ACL SETUSER\`, \`ACL DELUSER\`; \`CONFIG SET\` of ${listed('until-restarts')}`,
    'for ever with `npm start`; if files or options give them, until [every machine has restarted](security.md#users-in-files)',
  ],
  [`\`CONFIG SET\` of ${listed('until-edited')}`, 'until a server starts with that option edited'],
  ['any other `CONFIG SET`', 'until all servers are down together'],
  ['`FT.CONFIG SET`', 'for ever: it is stored with the data'],
];

const ARCHIVE = `## piazza-archive

[The archiver](backups.md#the-archive) takes options on its command line. \`piazza-archive COMMAND --help\` lists them
with their defaults and environment variables. \`run\` and \`forget\` connect with the options of \`piazza-client\`.

| option | commands | what it sets |
| --- | --- | --- |
| \`--to\` | \`run\` | The archive to write: \`s3://BUCKET/PREFIX\`, or a directory. |
| \`--from\` | \`list\`, \`changes\`, \`dump\`, \`verify\` | The archive to read. These commands also take \`--json\`. |
| \`--key-file\` | all that name an archive | A file with the key that encrypts the archive. |
| \`--endpoint\`, \`--region\`, \`--addressing-style\`, \`--ca-bundle\` | all that name an archive | How to reach [the bucket](backups.md#buckets). |
| \`--dir\`, \`--spool-max\` | \`run\` | The spool's directory, and how much may wait there. |
| \`--keep\`, \`--base-every\` | \`run\` | How far back the archive can restore, and the time between base backups. |
| \`--log-format\` | \`run\` | \`text\` or \`json\`. |
| \`--dir\` | \`dump\`, \`extract\`, \`verify\` | A directory with room for twice the data. |
| \`--at\` | \`dump\`, \`verify\` | The time to restore or verify. |
| \`--since\`, \`--until\` | \`changes\` | The period to show. |
| \`--for\` | \`dump\`, \`extract\` | \`redis\` or \`valkey\`: the server that will load the dump; matters only if hash fields expire. |
`;

const settingsOf = (name: keyof typeof programs): readonly Setting[] =>
  Object.values(programs[name].settings);

const [server, coordination, slave, client] = [
  settingsOf('piazza-server'),
  settingsOf('coordination-server'),
  settingsOf('slave-server'),
  settingsOf('piazza-client'),
];

const isShared = (setting: Setting): boolean => coordination.includes(setting) && slave.includes(setting);
const isOfParts = (setting: Setting): boolean => coordination.includes(setting) || slave.includes(setting);
const isOwn = (setting: Setting): boolean => !isShared(setting);

/** In lines of at most 120 characters. */
const wrapped = (paragraph: string): string => paragraph.replace(/(.{1,120})(?: |$)/g, '$1\n');

/** The whole page. */
export const configPage = (): string =>
  [
    HEAD,
    section(
      'piazza-server',
      server.filter((setting) => !isOfParts(setting)),
    ),
    wrapped(
      `It also has these options of the sections below: ${written(server.filter(isOfParts).map(optionOf).join(', '))}.`,
    ),
    REDIS_CONF,
    section('Both servers', coordination.filter(isShared)),
    section('coordination-server', coordination.filter(isOwn)),
    section('slave-server', slave.filter(isOwn)),
    section('piazza-client', client),
    ARCHIVE,
  ].join('\n');

function section(title: string, settings: readonly Setting[]): string {
  const rows = groups.flatMap((group) => settings.filter((setting) => setting.group === group)).map(row);
  return [`## ${title}\n`, '| option | default | what it does |', '| --- | --- | --- |', ...rows, ''].join(
    '\n',
  );
}

/** Markdown for a sentence of the schema, which `--help` shows as it is. */
const written = (text: string): string =>
  text
    .replaceAll('|', '\\|')
    .replaceAll(/`[^`]*`|--[a-z][a-z-]*/g, (code) => (code.startsWith('`') ? code : `\`${code}\``))
    .replaceAll(/docs\/([a-z]+\.md)/g, '[$&]($1)');

/** The head of the page says once what a switch takes. */
const YES_OR_NO = /(?<=^whether .*): (yes or no|no or yes)$/;

function row(setting: Setting): string {
  const preset = presetText(setting) === NO_DEFAULT ? '' : `\`${presetText(setting)}\``;
  const advice = setting.why.startsWith('Default: ') ? '' : `<br>${written(setting.why)}`;
  const what = `${written(described(setting).replace(YES_OR_NO, ''))}.${limitsOf(setting)}${advice}`;
  return `| \`${optionOf(setting)}\` | ${preset} | ${what} |`;
}

/** A higher maximum only guards against nonsense, or is in docs/limits.md. */
const PRINTED_MAX = 1_024;

/** The range of a number, if users may well reach its end. */
function limitsOf(setting: Setting): string {
  if (!('min' in setting) || setting.max > PRINTED_MAX) return '';
  return ` From ${setting.min} to ${setting.max}.`;
}
