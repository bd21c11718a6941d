/** `JSON.GET` and `JSON.MGET`. Their replies are built from slices of the stored JSON text. */
import { jsonMeterOf } from './costs.ts';
import type { Meter } from '../../../common/memory/meter.ts';
import { key } from '../../../common/ids.ts';
import { Failure, PerProtocol, type Reply } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { wrongArity } from '../../resp/errors.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { argument, type Read } from '../../keyspace/data.ts';
import { ResultBudget } from '../../keyspace/result-budget.ts';
import { Document, documentAt, isDocument } from './document/document.ts';
import { textOf } from './document/node.ts';
import { detached } from './document/text.ts';
import { NO_PATH, orRefuse } from './errors.ts';
import { expanded, type Expansion, expansionIn } from './expansion.ts';
import { isLegacy, parsePath } from './path/parser.ts';
import type { Path } from './path/path.ts';
import { pathIn, targetIn } from './target.ts';
import { type Indentation, indented } from './text/indentation.ts';
import { listed, member } from './text/joining.ts';
import { quoted } from './text/strings.ts';

const noFormatInResp2 = new Failure('ERR FORMAT argument is not supported on RESP2');

interface Options {
  readonly paths: readonly Buffer[];
  readonly indentation: Indentation;
  readonly expansion: Expansion | undefined;
  /** Whether a FORMAT precedes the first path. RESP2 refuses that, but ignores a FORMAT after a path. */
  readonly needsResp3: boolean;
}

const OPTIONS = ['indent', 'newline', 'space', 'format', 'noescape'] as const;

/** Parses the arguments of `JSON.GET`. Returns undefined if an option lacks its value. */
function optionsOf(args: readonly Buffer[]): Options | undefined {
  const parser = new ArgumentParser(args, 2);
  const paths: Buffer[] = [];
  const indentation = { indent: EMPTY, newline: EMPTY, space: EMPTY };
  let expansion: Expansion | undefined;
  let needsResp3 = false;
  while (parser.hasMore) {
    const option = parser.takeOneOf(OPTIONS);
    if (option === 'noescape') continue;
    if (parser.remaining === 0) return undefined;
    if (option === undefined) paths.push(parser.bytes());
    else if (option !== 'format') indentation[option] = parser.bytes();
    else {
      needsResp3 ||= paths.length === 0;
      expansion = expansionIn(parser.bytes(), 'STRING');
    }
  }
  return { paths, indentation, expansion, needsResp3 };
}

export const get: Read = (args, data) => {
  const options = optionsOf(args);
  if (options === undefined) return wrongArity('json.get');
  const { paths, indentation, expansion, needsResp3 } = options;
  const document = documentAt(key(argument(args, 1)), data);
  const builder = new ReplyBuilder(jsonMeterOf(data));
  const asText = (): Reply => document && indented(builder.textOfAll(document, paths), indentation);
  if (expansion === undefined) return needsResp3 ? new PerProtocol(noFormatInResp2, asText()) : asText();
  const inResp3 = document && builder.expanded(document, paths, expansion, indentation);
  return new PerProtocol(needsResp3 ? noFormatInResp2 : asText(), inResp3);
};

/** `key … path`. As in RedisJSON, a key of another type, a missing path and an invalid path all give nil. */
export const mget: Read = (args, data) => {
  const path = parsePath(argument(args, args.length - 1));
  const builder = new ReplyBuilder(jsonMeterOf(data));
  return args.slice(1, -1).map((arg) => {
    const name = key(arg);
    const found = data.entry(name);
    if (!isDocument(found) || path instanceof Failure) return undefined;
    return builder.textAt(new Document(name, found, data), path, path.isLegacy);
  });
};

/** Builds a reply, and throws a `CommandError` when that takes too long or the reply becomes too large. */
class ReplyBuilder {
  readonly #meter: Meter;
  readonly #budget = new ResultBudget();

  constructor(meter: Meter) {
    this.#meter = meter;
  }

  /**
   * The reply text of `JSON.GET`. Several paths give an object with a member for each.
   */
  textOfAll(document: Document, args: readonly Buffer[]): Buffer {
    if (args.length < 2) return this.#demandedAt(document, orRefuse(pathIn(args[0])));
    const areLegacy = args.every(isLegacy);
    const members = new Map<string, Buffer>();
    for (const arg of args) {
      const path = orRefuse(parsePath(arg));
      const name = arg.toString();
      members.set(name, member(quoted(name), this.#demandedAt(document, path, areLegacy)));
    }
    return listed([...members.values()], '{}');
  }

  /**
   * The text of the first match if `isFirstWanted` (undefined if there is none), or else a JSON array of all matches.
   */
  textAt(document: Document, path: Path, isFirstWanted: boolean): Buffer | undefined {
    const texts = this.#meter.briefly(() => this.#textsAt(document, path, isFirstWanted ? 1 : Infinity));
    return isFirstWanted ? texts[0] && detached(texts[0]) : listed(texts, '[]');
  }

  expanded(
    document: Document,
    args: readonly Buffer[],
    expansion: Expansion,
    indentation: Indentation,
  ): Reply {
    const how = { expansion, indentation, budget: this.#budget };
    return (args.length === 0 ? [undefined] : args).map((arg) => {
      const path = pathIn(arg);
      if (path instanceof Failure) return [];
      return targetIn(document, path, this.#meter).matches.map((match) => expanded(match, how));
    });
  }

  #demandedAt(document: Document, path: Path, isFirstWanted = path.isLegacy): Buffer {
    const text = this.textAt(document, path, isFirstWanted);
    if (text === undefined) throw NO_PATH;
    return text;
  }

  #textsAt(document: Document, path: Path, countMax: number): readonly Buffer[] {
    if (path.steps.length === 0) return [this.#counted(document.text())];
    const { matches } = targetIn(document, path, this.#meter);
    return matches.slice(0, countMax).map((match) => this.#counted(textOf(match)));
  }

  #counted(text: Buffer): Buffer {
    this.#budget.add(text.length, 1);
    return text;
  }
}
