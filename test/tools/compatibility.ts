/** The tables of docs/commands.md: the commands in the registry, and how they differ from those of Redis. */
import { commands, type CommandSpec } from '../../src/redis/commands/registry.ts';

type Rows = readonly (readonly string[])[];

const sorted = [...commands].sort((one, other) => (one.name < other.name ? -1 : 1));

const namesOf = (specs: readonly CommandSpec[]): string =>
  specs.map(({ name }) => `\`${name.toUpperCase()}\``).join(', ');

export function commandRows(): Rows {
  const groups = [...new Set(sorted.map(({ group }) => group))].sort();
  return [
    ['group', 'commands'],
    ...groups.map((group) => [group, namesOf(sorted.filter((spec) => spec.group === group))]),
  ];
}

/** Commands with the same remark share a row. */
export function differenceRows(): Rows {
  const remarks = [...new Set(sorted.map(remarkOf))].filter((remark) => remark !== '');
  return [
    ['command', 'subcommands; what differs'],
    ...remarks.map((remark) => [namesOf(sorted.filter((spec) => remarkOf(spec) === remark)), remark]),
  ];
}

function remarkOf({ name, remark, subcommands = [] }: CommandSpec): string {
  const words = subcommands
    .filter((spec) => spec.name !== `${name}|help`)
    .map((spec) => `\`${spec.name.slice(name.length + 1).toUpperCase()}\``);
  return [
    ...(words.length > 0 ? [words.join(', ')] : []),
    ...[remark, ...subcommands.map((spec) => spec.remark)].filter((text) => text !== undefined),
  ].join('; ');
}
