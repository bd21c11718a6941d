/**
 * Slot rules (`--together`, `--together-database`) imply a hash tag for keys, so that a queue's keys share a slot.
 *
 *     bull:*:      bull:mail:17 ─► {bull:mail:}      the shortest beginning that matches
 *     database 1   any key in it ─► {db1}
 *
 * A cluster's rules are fixed when it is founded. What a rule means must never change either, or keys would be looked
 * for in the wrong partition.
 */

export interface SlotRules {
  /** Beginnings of key names, in which `*` stands for any text. The first pattern that matches applies. */
  readonly patterns: readonly string[];
  /** The databases whose keys all have one slot, in ascending order. */
  readonly databases: readonly number[];
}

/** The most patterns, and the most databases. Every key of every command is compared with each of them. */
export const RULES_MAX = 16;

export const PATTERN_LENGTH_MAX = 64;

const STAR = 0x2a;

export const tagOfDatabase = (database: number): string => `db${database}`;

/** The first database that has no rule of its own, so that its keys spread over all partitions. */
export function spreadDatabaseOf(rules: SlotRules | undefined): number {
  let database = 0;
  while (rules?.databases.includes(database) === true) database += 1;
  return database;
}

/** Where the implied tag ends in the name that begins at `from`; -1 if no pattern matches. */
export function tagEndIn(key: string, from: number, { patterns }: SlotRules): number {
  for (const pattern of patterns) {
    const end = matchEndOf(pattern, key, from);
    if (end !== -1) return end;
  }
  return -1;
}

function matchEndOf(pattern: string, key: string, from: number): number {
  const first = pattern.charCodeAt(0);
  // Most keys differ in their first character, and so allocate nothing.
  if (first !== STAR && first !== key.charCodeAt(from)) return -1;
  const [prefix = '', ...literals] = pattern.split('*');
  if (!key.startsWith(prefix, from)) return -1;
  let end = from + prefix.length;
  for (const literal of literals) {
    const at = key.indexOf(literal, end);
    if (at === -1) return -1;
    end = at + literal.length;
  }
  return end;
}

/** False if no rule applies to the key whose name begins at `from`. The test allocates nothing. */
export function mayHaveRule(
  bytes: Buffer,
  from: number,
  { patterns, databases }: SlotRules,
  database: number,
): boolean {
  for (const pattern of patterns) {
    let at = 0;
    while (pattern.charCodeAt(at) !== STAR && pattern.charCodeAt(at) === bytes[from + at]) at += 1;
    if (at === pattern.length || pattern.charCodeAt(at) === STAR) return true;
  }
  return databases.includes(database);
}

/** The options that ask for these rules. Equal rules have equal texts. */
export function slotRulesText(rules: SlotRules | undefined): string {
  const { patterns = [], databases = [] } = rules ?? {};
  return [
    ...(patterns.length === 0 ? ['--together none'] : patterns.map((pattern) => `--together '${pattern}'`)),
    ...databases.map((database) => `--together-database ${database}`),
  ].join(' ');
}
