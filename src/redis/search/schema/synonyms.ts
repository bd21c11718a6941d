/**
 * The synonyms of an index. Queries expand their words by them, so they do not change what is indexed. They are stored
 * as one argument of the index's FT.CREATE, in JSON: lists of a word and then its groups. A word may have several.
 *
 *     [["boy","young"],["child","young","family"]]
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { addTo } from '../../../common/util/add-to.ts';
import { searchError } from '../errors.ts';
import { lowerCaseOf } from '../text/case.ts';

type Lists = ReadonlyMap<string, readonly string[]>;

const MALFORMED = searchError('ERR the synonyms of the index are malformed');

/** The synonyms that were made last. The next FT.SYNUPDATE usually reads them, and then need not parse them. */
const latest: { synonyms?: Synonyms } = {};

/** The text is parsed on demand, because a ring's gateway reads the schema for each query, and needs no synonyms. */
export class Synonyms {
  readonly text: string;
  #groupsByWord: Map<string, readonly string[]> | undefined;
  #wordsByGroup: Lists | undefined;

  private constructor(text: string) {
    this.text = text;
  }

  static ofText(text: string): Synonyms {
    return latest.synonyms?.text === text ? latest.synonyms : new Synonyms(text);
  }

  /** Each word's groups must be distinct. Returns undefined if there is no word. */
  static of(groupsByWord: Iterable<readonly [string, readonly string[]]>): Synonyms | undefined {
    const lists = Array.from(groupsByWord, ([word, groups]) => [word, ...groups]);
    return lists.length === 0 ? undefined : new Synonyms(JSON.stringify(lists));
  }

  /** The synonyms after FT.SYNUPDATE, which only adds. They take over the parsed form of the old ones. */
  static withGroup(old: Synonyms | undefined, group: string, words: readonly string[]): Synonyms | undefined {
    const groupsByWord = old === undefined ? new Map<string, readonly string[]>() : old.#parsed();
    const added = [...new Set(words.map(lowerCaseOf))].filter((word) => {
      noteWork();
      return groupsByWord.get(word)?.includes(group) !== true;
    });
    if (added.length === 0) return old;
    const lists = JSON.stringify(added.map((word) => [word, group]));
    const synonyms = new Synonyms(old === undefined ? lists : `${old.text.slice(0, -1)},${lists.slice(1)}`);
    if (old !== undefined) old.#groupsByWord = undefined;
    for (const word of added) groupsByWord.set(word, [...(groupsByWord.get(word) ?? []), group]);
    synonyms.#groupsByWord = groupsByWord;
    return (latest.synonyms = synonyms);
  }

  /** The result must not be kept across a pause. @throws CommandError if the text is malformed. */
  groupsByWord(): Lists {
    return this.#parsed();
  }

  wordsByGroup(): Lists {
    if (this.#wordsByGroup !== undefined) return this.#wordsByGroup;
    const words = new Map<string, string[]>();
    for (const [word, groups] of this.groupsByWord()) for (const group of groups) addTo(words, group, word);
    return (this.#wordsByGroup = words);
  }

  #parsed(): Map<string, readonly string[]> {
    return (this.#groupsByWord ??= parsed(this.text));
  }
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

/** `withGroup` appends to the text, so it must end with the bracket of a list that is not empty. */
function parsed(text: string): Map<string, readonly string[]> {
  const lists = text.endsWith(']]') ? jsonIn(text) : undefined;
  if (!Array.isArray(lists) || !lists.every(isEntry)) throw MALFORMED;
  const all = new Map<string, string[]>();
  for (const [word, ...groups] of lists) for (const group of groups) addTo(all, word, group);
  return new Map(Array.from(all, ([word, groups]) => [word, [...new Set(groups)]]));
}

function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    if (error instanceof SyntaxError) throw MALFORMED;
    throw error;
  }
}
