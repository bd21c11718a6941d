/** Writes the tree of a query as the text of FT.EXPLAIN, with one line or one pair of braces for each node. */
import { general } from '../../../common/libc/numbers.ts';
import { draw } from '../../../common/memory/drawing.ts';
import { searchLimit } from '../errors.ts';
import { expandsBy, type MatchOptions } from '../matching/options.ts';
import type { NodeOptions, Query, Tags } from '../query/query.ts';
import type { QueryRequest } from '../results/query-options.ts';
import { isPhonetic, type TextField } from '../schema/index-schema.ts';
import { CHINESE } from '../schema/languages.ts';
import { lowerCaseOf } from '../text/case.ts';
import { soundOf } from '../text/sounds.ts';
import { type Stemmer, stemmerOf } from '../text/stemmer.ts';
import { leafTextOf, vectorTextOf } from './leaf-text.ts';

/** The text is written without a pause, and each line repeats its indentation and its fields, so it needs a limit. */
export const TEXT_MIB_MAX = 1;

const TOO_LONG = searchLimit(`the explanation of a query has at most ${TEXT_MIB_MAX} MiB`);

const HEADS = { intersection: 'INTERSECT {', phrase: 'EXACT {', union: 'UNION {' } as const;

/** What a node takes from its ancestors. */
interface Position {
  readonly depth: number;
  /** Undefined if the node is not restricted to some text fields. */
  readonly fields: readonly TextField[] | undefined;
  readonly isVerbatim: boolean;
  readonly isPhonetic: boolean;
}

/** The lines are binary (latin1) strings, and may contain line breaks of the query. */
export function planLinesOf({ query, matchOptions }: QueryRequest): readonly string[] {
  const writer = new PlanWriter(matchOptions);
  writer.write(query, { depth: 0, fields: undefined, isVerbatim: matchOptions.isVerbatim, isPhonetic: true });
  return writer.lines;
}

class PlanWriter {
  readonly lines: string[] = [];
  readonly #stem: Stemmer;
  readonly #options: MatchOptions;
  #bytes = 0;

  constructor(options: MatchOptions) {
    this.#stem = stemmerOf(options.language);
    this.#options = options;
  }

  write(node: Query, outer: Position): void {
    const position = positionOf(node, outer);
    const end = `}${attributesOf(node)}`;
    if (node.kind === 'not' && node.child.kind === 'not') this.write(node.child.child, position);
    else if (node.kind === 'term') this.#term(node.text, node, position);
    else if (node.kind === 'tags') this.#tags(node, position, end);
    else if ('children' in node) this.#group([HEADS[node.kind], end], node.children, position);
    else if ('child' in node) this.#group([`${node.kind.toUpperCase()}{`, end], [node.child], position);
    else if (node.kind === 'nearest' && node.filter.kind !== 'all')
      this.#group(['VECTOR {', `} => {${vectorTextOf(node)}${end}`], [node.filter], position);
    else this.#line(leafTextOf(node) + attributesOf(node), position, showsFields(node));
  }

  #group([head, end]: readonly [string, string], children: readonly Query[], position: Position): void {
    this.#line(head, position);
    for (const child of children) this.write(child, below(position));
    this.#line(end, position, false);
  }

  /** A word that is expanded becomes a union of the word and its expansions. */
  #term(text: string, { weight = 1 }: NodeOptions, position: Position): void {
    const word = (text === '' ? '""' : text) + (weight === 1 ? '' : ` => {$weight: ${general(weight, 6)};}`);
    const stemmed = position.fields?.filter(({ flags }) => !flags.has('NOSTEM'));
    if (position.isVerbatim || text === '' || stemmed?.length === 0) return this.#line(word, position);
    const similar = [...this.#groupsOf(text), ...this.#soundsOf(text, position)];
    const stems = this.#stemsOf(text);
    if (similar.length + stems.length === 0) return this.#line(word, position);
    this.#line(HEADS.union, position);
    this.#line(word, below(position));
    for (const term of similar) this.#line(`${term}(expanded)`, below(position));
    for (const term of stems) this.#line(`${term}(expanded)`, { ...below(position), fields: stemmed });
    this.#line('}', position, false);
  }

  /** The word's groups of synonyms, each with the prefix `~`. */
  #groupsOf(text: string): readonly string[] {
    if (!expandsBy(this.#options, 'SYNONYM')) return [];
    return (this.#options.synonyms?.groupsByWord().get(text) ?? []).map((group) => `~${group}`);
  }

  #soundsOf(text: string, position: Position): readonly string[] {
    const isWanted =
      position.isPhonetic && (position.fields?.some(isPhonetic) ?? this.#options.hasSounds === true);
    const sound = isWanted && expandsBy(this.#options, 'PHONETIC') ? soundOf(text) : undefined;
    return sound === undefined ? [] : [sound];
  }

  /** The word's stem with the prefix `+`, and its stem as a word. */
  #stemsOf(text: string): readonly string[] {
    if (!expandsBy(this.#options, 'SBSTEM') || this.#options.language === CHINESE) return [];
    const stem = this.#stem(text);
    return stem === text ? [`+${stem}`] : [`+${stem}`, stem];
  }

  #tags({ field, patterns }: Tags, position: Position, end: string): void {
    const cased = (text: string): string => (field.flags.has('CASESENSITIVE') ? text : lowerCaseOf(text));
    const children = patterns.map(({ kind, text }): Query => {
      draw(0, text.length);
      return { kind, text: cased(text) };
    });
    this.#group([`TAG:@${field.name} {`, end], children, { ...position, isVerbatim: true });
  }

  #line(text: string, { depth, fields }: Position, hasFields = true): void {
    const line = '  '.repeat(depth) + (hasFields ? prefixOf(fields) : '') + text;
    draw(0, line.length);
    this.#bytes += line.length + 1;
    if (this.#bytes > TEXT_MIB_MAX << 20) throw TOO_LONG;
    this.lines.push(line);
  }
}

function positionOf(node: NodeOptions, outer: Position): Position {
  const fields = node.textFields
    ?.filter((field) => outer.fields?.includes(field) ?? true)
    .sort((one, other) => one.place - other.place);
  return {
    depth: outer.depth,
    fields: fields ?? outer.fields,
    isVerbatim: node.isVerbatim === true || outer.isVerbatim,
    isPhonetic: node.isPhonetic ?? outer.isPhonetic,
  };
}

const below = (position: Position): Position => ({ ...position, depth: position.depth + 1 });

const showsFields = ({ kind }: Query): boolean => kind !== 'numeric' && kind !== 'geo' && kind !== 'keys';

function prefixOf(fields: Position['fields']): string {
  if (fields === undefined) return '';
  return fields.length === 0 ? '@NULL:' : `@${fields.map(({ name }) => name).join('|')}:`;
}

function attributesOf({ weight = 1, slop, isInOrder = false }: NodeOptions): string {
  const attributes = [
    weight === 1 ? '' : ` $weight: ${general(weight, 6)};`,
    slop === undefined ? '' : ` $slop: ${slop};`,
    isInOrder || slop !== undefined ? ` $inorder: ${isInOrder};` : '',
  ].join('');
  return attributes === '' ? '' : ` => {${attributes} }`;
}
