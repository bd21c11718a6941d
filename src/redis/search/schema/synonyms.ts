/**
 * The synonyms of an index. Queries expand their words by them, so they do not change what is indexed. They are stored
 * as one argument of the index's FT.CREATE, in JSON: a list for each word, with the word and then its groups.
 *
 *     [["boy","young"],["child","young","family"]]
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { addTo } from '../../../common/util/add-to.ts';
import { searchError } from '../errors.ts';
import { lowerCaseOf } from '../text/case.ts';

type Lists = ReadonlyMap<string, readonly string[]>;

const MALFORMED = searchError('ERR the synonyms of the index are malformed');

/** The text is parsed on demand, because a ring's gateway reads the schema for each query, and needs no synonyms. */
export class Synonyms {
  readonly text: string;
  #groupsByWord: Lists | undefined;
  #wordsByGroup: Lists | undefined;

  constructor(text: string) {
    this.text = text;
  }

  /** Each word's groups must be distinct. Returns undefined if there is no word. */
  static of(groupsByWord: Iterable<readonly [string, readonly string[]]>): Synonyms | undefined {
    const lists = Array.from(groupsByWord, ([word, groups]) => [word, ...groups]);
    return lists.length === 0 ? undefined : new Synonyms(JSON.stringify(lists));
  }

  /** @throws CommandError if the text is malformed. */
  groupsByWord(): Lists {
    return (this.#groupsByWord ??= parsed(this.text));
  }

  wordsByGroup(): Lists {
    if (this.#wordsByGroup !== undefined) return this.#wordsByGroup;
    const words = new Map<string, string[]>();
    for (const [word, groups] of this.groupsByWord()) for (const group of groups) addTo(words, group, word);
    return (this.#wordsByGroup = words);
  }
}

/** The synonyms after FT.SYNUPDATE, which only adds. */
export function withGroup(
  synonyms: Synonyms | undefined,
  group: string,
  words: readonly string[],
): Synonyms | undefined {
  const groupsByWord = new Map(synonyms?.groupsByWord());
  for (const word of new Set(words.map(lowerCaseOf))) {
    noteWork();
    const groups = groupsByWord.get(word) ?? [];
    if (!groups.includes(group)) groupsByWord.set(word, [...groups, group]);
  }
  return Synonyms.of(groupsByWord);
}

/** Equal synonyms have the same sorted form, in whatever order they were added. */
export const sortedSynonyms = (synonyms: Synonyms | undefined): Synonyms | undefined =>
  Synonyms.of(
    [...(synonyms?.groupsByWord() ?? [])]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([word, groups]) => [word, groups.toSorted()]),
  );

const isBinary = (text: unknown): text is string => typeof text === 'string' && !/[\u0100-\uffff]/.test(text);

const isEntry = (list: unknown): list is readonly [string, ...string[]] =>
  Array.isArray(list) && list.length > 1 && list.every(isBinary);

function parsed(text: string): Lists {
  const lists = jsonIn(text);
  if (!Array.isArray(lists) || !lists.every(isEntry)) throw MALFORMED;
  return new Map(lists.map(([word, ...groups]) => [word, [...new Set(groups)]]));
}

function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    if (error instanceof SyntaxError) throw MALFORMED;
    throw error;
  }
}
