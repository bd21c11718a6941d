/** HIGHLIGHT and SUMMARIZE. The index keeps no byte offsets, so the matching words are found by tokenizing the text again. */
import type { Reply } from '../../../common/reply.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import { bytesOfText } from '../../../common/util/short-copy.ts';
import type { TextField } from '../schema/index-schema.ts';
import { languageNamed } from '../schema/languages.ts';
import { searchLimit } from '../errors.ts';
import type { Snapshot } from '../index/snapshot.ts';
import type { Matches } from '../matching/matches.ts';
import { STEMMED_LENGTH_MIN } from '../text/stemmer.ts';
import { tokenizerOf } from '../text/chinese.ts';
import { SOUNDED_LENGTH_MIN, soundOf } from '../text/sounds.ts';
import type { Work } from '../work.ts';
import { type Hit, styledText } from './fragments.ts';
import type { FieldStyle } from './highlight-options.ts';
import { loaderOf } from './loading.ts';
import { weightOf } from '../../resp/writer.ts';

const WORDS_PER_STEP = 128;

/** The estimated memory per hit, including its fragment and its pieces of the new text. */
const HIT_BYTES = 256;

/**
 * The size limit of a highlighted text, which is copied a few times without a pause. Long tags could also exceed V8's
 * maximum string length.
 */
const STYLED_BYTES_MAX = 64 << 20;

interface Source {
  readonly snapshot: Snapshot;
  readonly matches: Matches;
  readonly docId: number;
}

/** Finds the terms of the query in one document. */
interface TermFinder {
  readonly language: string;
  termOf(word: string, field: TextField): Hit['term'] | undefined;
}

/** Applies the styles to a result's attributes. Both input and output are alternating names and values. */
export function* highlighted(
  attributes: readonly Reply[],
  styles: KeyMap<FieldStyle, string>,
  source: Source,
): Work<readonly Reply[]> {
  // Copy the values, because the document's buffers are invalid after a yield. Originals and copies both stay in memory.
  let bytes = 2 * weightOf(attributes);
  source.snapshot.memory.take(bytes);
  const result = attributes.map((reply): Reply => (Buffer.isBuffer(reply) ? Buffer.from(reply) : reply));
  const finder = yield* termFinderOf(source);
  for (let at = 0; at < result.length; at += 2) {
    const [name, text] = result.slice(at, at + 2);
    const style = Buffer.isBuffer(name) ? styles.get(name.toString('latin1')) : undefined;
    if (style !== undefined && Buffer.isBuffer(text)) {
      const shown = yield* styled(text, style, finder, source.snapshot);
      result[at + 1] = shown;
      bytes += shown.length;
    }
    yield;
  }
  source.snapshot.memory.release(bytes);
  return result;
}

function* styled(text: Buffer, style: FieldStyle, finder: TermFinder, snapshot: Snapshot): Work<Buffer> {
  const { field, tags: [open, close] = ['', ''], summary } = style;
  const hits = field.flags.has('NOINDEX') ? [] : yield* hitsIn(text, field, finder, snapshot);
  const bytes = text.length + hits.length * (open.length + close.length + (summary?.separator.length ?? 0));
  if (bytes > STYLED_BYTES_MAX)
    throw searchLimit(`a highlighted text has at most ${STYLED_BYTES_MAX >> 20} MiB`);
  snapshot.memory.take(bytes);
  const result = yield* styledText(text.toString('latin1'), hits, style, snapshot.memory);
  snapshot.memory.release(hits.length * HIT_BYTES + bytes);
  snapshot.memory.take(result.length);
  return bytesOfText(result);
}

function* hitsIn(
  text: Buffer,
  field: TextField,
  finder: TermFinder,
  { schema, memory }: Snapshot,
): Work<readonly Hit[]> {
  const hits: Hit[] = [];
  const tokenizer = tokenizerOf(text, finder.language);
  for (let count = 1, position = 0; tokenizer.next(); count += 1) {
    if (count % WORDS_PER_STEP === 0) yield;
    const { word, from, to } = tokenizer;
    if (schema.stopwords.has(word)) continue;
    position += 1;
    const term = finder.termOf(word, field);
    if (term === undefined) continue;
    memory.take(HIT_BYTES);
    hits.push({ from, to, position, term });
  }
  return hits;
}

function* termFinderOf({ snapshot, matches, docId }: Source): Work<TermFinder> {
  const words = new KeyMap<Hit['term'], string>();
  const stems = new KeyMap<Hit['term'], string>();
  for (const term of yield* matches.termsOf(docId)) (term.isStem ? stems : words).set(term.text, term);
  const language = languageOf(docId, snapshot);
  const byStem: TermFinder['termOf'] = (word, { flags }) =>
    stems.size === 0 || flags.has('NOSTEM') || word.length < STEMMED_LENGTH_MIN
      ? undefined
      : stems.get(snapshot.fields.text.vocabulary.stemOf(word, language));
  const bySound: TermFinder['termOf'] = (word, { isPhonetic }) => {
    const sound = isPhonetic === true && word.length >= SOUNDED_LENGTH_MIN ? soundOf(word) : undefined;
    return sound === undefined ? undefined : words.get(sound);
  };
  return {
    language,
    termOf: (word, field) => words.get(word) ?? byStem(word, field) ?? bySound(word, field),
  };
}

function languageOf(docId: number, snapshot: Snapshot): string {
  const { language, languageField } = snapshot.schema;
  if (languageField === undefined) return language;
  const value = loaderOf(languageField, snapshot, false)(snapshot.documentOf(docId), docId);
  return (typeof value === 'string' ? languageNamed(value) : undefined) ?? language;
}
