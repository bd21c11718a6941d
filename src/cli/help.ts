/** Sorts the commands in the help by task. yargs can group only options. */

const TASKS: readonly (readonly [heading: string, names: readonly string[]])[] = [
  ['Find out what is wrong', ['status', 'doctor', 'events', 'trace', 'hotkeys']],
  ['Read and write keys', ['get', 'put', 'delete']],
  ['Back up and restore', ['backup', 'restore', 'export', 'import']],
  ['Move from or to Redis', ['move-in', 'move-out', 'compare']],
  ['Change the cluster', ['drain', 'forget', 'veto']],
  ['See where keys are', ['where', 'ring', 'keyrange', 'keyrange-read']],
  ['Last resorts, which may lose data', ['forfeit', 'force-quorum']],
];

const OTHER = 'Other';

/** Matches the help's list of commands, up to the next empty line. */
const SECTION = /^Commands:\n((?:.+\n)+)/m;

/** One command, with the lines into which its description wraps. */
const ENTRY = /^ {2}piazza-client +(\S+).*\n(?:(?! {2}piazza-client).+\n)*/gm;

/** Regroups the list of commands, and leaves any other text unchanged. */
export const groupedByTask = (help: string): string =>
  help.replace(SECTION, (section, list: string) => {
    const entries = new Map(Array.from(list.matchAll(ENTRY), ([entry, name = '']) => [name, entry]));
    // In a narrow terminal, yargs wraps long command names such as this one. They cannot be matched then, so the list
    // stays ungrouped.
    if (!entries.has('keyrange-read')) return section;
    const others = [...entries.keys()].filter((name) => TASKS.every(([, names]) => !names.includes(name)));
    return [...TASKS, [OTHER, others] as const]
      .map(([heading, names]) => `${heading}:\n${names.map((name) => entries.get(name) ?? '').join('')}`)
      .join('\n');
  });
