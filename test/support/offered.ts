/** Lists what programs can use of the package: its exports with their members, the options and commands of its programs, and the metrics. */
import ts from 'typescript-6';

import { runCommandLine } from '../../src/archive/io/command-line.ts';
import { commandNames } from '../../src/cli/commands/index.ts';
import { programs } from '../../src/common/config/schema.ts';
import { namesOf } from '../../src/common/config/setting.ts';
import { clusterTable, findingsTable } from '../../src/coordination/io/metrics/cluster-metrics.ts';
import { indexTable } from '../../src/coordination/io/metrics/index-metrics.ts';
import { processTable } from '../../src/coordination/io/metrics/process-metrics.ts';
import { createMetrics } from '../../src/coordination/io/metrics/registry.ts';
import { gatewayTable, serverTable } from '../../src/coordination/io/metrics/server-metrics.ts';
import { mapCluster, stringWorld, told } from '../cli/string-world.ts';

const INDEX = 'src/client/index.ts';

export const offered = async (): Promise<readonly string[]> =>
  [
    ...new Set([
      ...exported(),
      ...serverOptions(),
      ...(await clientArgs()),
      ...(await archiveArgs()),
      ...(await metrics()),
    ]),
  ].sort();

function exported(): readonly string[] {
  const options = { strict: true, allowImportingTsExtensions: true, types: [] };
  const program = ts.createProgram([INDEX], {
    target: ts.ScriptTarget.ESNext,
    module: ts.ModuleKind.NodeNext,
    ...options,
  });
  const checker = program.getTypeChecker();
  const source = program.getSourceFile(INDEX);
  const index = source && checker.getSymbolAtLocation(source);
  return (index === undefined ? [] : checker.getExportsOfModule(index)).flatMap((alias) => {
    const symbol = checker.getAliasedSymbol(alias);
    const isValue = (symbol.flags & ts.SymbolFlags.Value) !== 0;
    const statics = isValue ? membersOf(checker.getTypeOfSymbol(symbol)) : [];
    const members = [...statics, ...membersOf(checker.getDeclaredTypeOfSymbol(symbol))];
    return [
      `${isValue ? 'value' : 'type'} ${alias.name}`,
      ...members.map((one) => `member ${alias.name} ${one}`),
    ];
  });
}

/** Our own public properties; or the words of which a type is one. */
function membersOf(type: ts.Type): readonly string[] {
  if (type.isUnion()) return type.types.flatMap(membersOf);
  if (type.isStringLiteral()) return [`'${type.value}'`];
  const isOurs = ({ declarations = [] }: ts.Symbol): boolean =>
    declarations.some((one) => !one.getSourceFile().isDeclarationFile);
  const names = type.getProperties().flatMap((one) => (isOurs(one) ? [one.name] : []));
  return names.map((name) => name.replace(/^__@(\w+)@\d+$/, '[$1]')).filter((name) => !name.includes('#'));
}

const serverOptions = (): readonly string[] =>
  Object.values(programs).flatMap(({ name, settings }) =>
    Object.values(settings).flatMap((setting) => {
      const values = setting.kind === 'choice' ? setting.choices.map((one) => ` ${one}`) : [];
      return namesOf(setting).flatMap((option) => ['', ...values].map((one) => `${name} --${option}${one}`));
    }),
  );

/** prom-client has these only on Linux. */
const OF_LINUX = ['heap_bytes', 'max_fds', 'open_fds', 'virtual_memory_bytes'];

/** Each with its type. */
async function metrics(): Promise<readonly string[]> {
  const ours = Object.entries({
    ...serverTable,
    ...clusterTable,
    ...findingsTable,
    ...indexTable,
    ...processTable,
    ...gatewayTable,
  });
  const ofNode = (await createMetrics(async () => '').text()).match(/(?<=^# TYPE ).*/gm) ?? [];
  return [
    ...ours.map(([name, { kind }]) => `piazza_${name} ${kind}`),
    ...(process.platform === 'linux' ? [] : OF_LINUX.map((name) => `piazza_process_${name} gauge`)),
    ...ofNode,
  ].map((line) => `metric ${line}`);
}

const optionsIn = (help: string): readonly string[] =>
  help.match(/(?<=^ +(?:-\w, )?)--[a-z-]+|(?<=^ +)-\w(?=,)/gm) ?? [];

async function archiveArgs(): Promise<readonly string[]> {
  const helpOf = async (...args: readonly string[]): Promise<string> => {
    let help = '';
    const out = async (text: string): Promise<void> => void (help += text);
    await runCommandLine([...args, '--help'], { version: '', terminal: { columns: () => 100 }, out });
    return help;
  };
  const lines: string[] = [];
  for (const name of (await helpOf()).match(/(?<=^ +piazza-archive )\w+/gm) ?? [])
    lines.push(...optionsIn(await helpOf(name)).map((option) => `piazza-archive ${name} ${option}`));
  return lines;
}

/** The commands of `piazza-client`, and the options that each has besides those of all, as its help shows them. */
async function clientArgs(): Promise<readonly string[]> {
  const helpOf = async (...args: readonly string[]): Promise<string> =>
    (await told(stringWorld(mapCluster()), ...args, '--help')).out;
  const ofAll = optionsIn(await helpOf());
  const lines = ofAll.map((option) => `piazza-client ${option}`);
  for (const name of commandNames) {
    const own = optionsIn(await helpOf(name)).filter((option) => !ofAll.includes(option));
    lines.push(`piazza-client ${name}`, ...own.map((option) => `piazza-client ${name} ${option}`));
  }
  return lines;
}
