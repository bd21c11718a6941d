/** The arguments of HIGHLIGHT and SUMMARIZE, and what they mean for each field. */
import { KeyMap } from '../../../common/util/key-map.ts';
import { type IndexSchema, fieldNamed, type TextField } from '../schema/index-schema.ts';
import { searchError } from '../errors.ts';
import type { Arguments } from './arguments.ts';
import type { Property } from './loading.ts';

export interface Summary {
  readonly fragmentsMax: number;
  /** The number of context words around the matches of a fragment (LEN). */
  readonly contextWords: number;
  readonly separator: string;
}

export interface Style {
  readonly tags?: readonly [open: string, close: string];
  readonly summary?: Summary;
}

export interface StyleOption {
  /** The fields to which the style applies. If empty, the style is the default style. */
  readonly names: readonly string[];
  readonly style: Style;
}

export interface FieldStyle extends Style {
  readonly field: TextField;
  /** The field's name in the reply. */
  readonly name: string;
}

export function readHighlight(args: Arguments): StyleOption {
  const names = readNames(args, 'HIGHLIGHT');
  let tags: Style['tags'] = ['<b>', '</b>'];
  while (args.accept('TAGS')) tags = [readText(args, 'HIGHLIGHT'), readText(args, 'HIGHLIGHT')];
  return { names, style: { tags } };
}

export function readSummarize(args: Arguments): StyleOption {
  const names = readNames(args, 'SUMMARIZE');
  const summary = { fragmentsMax: 3, contextWords: 20, separator: '... ' };
  while (true) {
    if (args.accept('FRAGS')) summary.fragmentsMax = args.acceptCount() ?? refuse('SUMMARIZE');
    else if (args.accept('LEN')) summary.contextWords = args.acceptCount() ?? refuse('SUMMARIZE');
    else if (args.accept('SEPARATOR')) summary.separator = readText(args, 'SUMMARIZE');
    else return { names, style: { summary } };
  }
}

function readNames(args: Arguments, option: string): readonly string[] {
  const length = args.accept('FIELDS') ? args.acceptCount() : 0;
  if (length === undefined || length > args.remaining) return refuse(option);
  return Array.from({ length }, () => args.text(option));
}

const readText = (args: Arguments, option: string): string =>
  args.remaining > 0 ? args.text(option) : refuse(option);

function refuse(option: string): never {
  throw searchError(`Bad arguments for ${option}`);
}

/**
 * Resolves the style of each field. The default style applies to the fields of RETURN; without RETURN, to the fields
 * that any option names; if none are named, to all fields.
 */
export function fieldStylesOf(
  options: readonly StyleOption[],
  returned: readonly Property[] | undefined,
  schema: IndexSchema,
): readonly FieldStyle[] {
  if (schema.options.has('NOHL') || schema.options.has('NOOFFSETS'))
    throw searchError('Cannot use highlight/summarize because NOOFSETS was specified at index level');
  let preset: Style | undefined;
  const named = new KeyMap<Style, string>();
  for (const { names, style } of options) {
    if (names.length === 0) preset = { ...preset, ...style };
    for (const name of names) named.set(name, { ...named.get(name), ...style });
  }
  const names = named.size > 0 ? [...named.keys()] : schema.fields.map(({ name }) => name);
  return (returned ?? names.map((name) => ({ source: name, name }))).flatMap(({ source, name }) => {
    if (preset === undefined && !named.has(name)) return [];
    const field = fieldNamed(schema, source) ?? fieldNamed(schema, name);
    const isLoaded = returned !== undefined || schema.keyType === 'HASH';
    if (field === undefined || (!isLoaded && named.has(name)))
      throw searchError(returned ? `Property \`${name}\` is not in schema` : `No such property \`${name}\``);
    return field.kind === 'TEXT' ? [{ field, name, ...preset, ...named.get(name) }] : [];
  });
}
