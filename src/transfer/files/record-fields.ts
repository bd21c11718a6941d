/**
 * The fields that each kind of line in a file to import may have. Any other field is refused, since it may say something
 * that the key would lose, such as when it expires.
 */
import { type KnownFields, type UnknownField, unknownFieldsIn } from '../../common/util/json-fields.ts';
import { isCollectionType, typeNamed } from '../../redis/datatypes/table.ts';

const OF_KEY: KnownFields = { key: true, keyEncoding: true, type: true, expiresAt: true, db: true };

const FIELDS = {
  records: { value: true, encoding: true, fieldsExpireAt: true, ...OF_KEY },
  part: { part: true, record: true, goesOn: true, ...OF_KEY },
  library: { library: true, encoding: true },
  search: { search: true, encoding: true },
  mark: { export: true, lines: true, redisVersion: true },
} as const satisfies Record<string, KnownFields>;

/** The names under which other tools note how large a value is. */
const SIZES: ReadonlySet<string> = new Set(['size', 'memory', 'memoryUsage']);

const NAME_LENGTH_MAX = 60;

/** Whether a key is the same without the field. A `ttl` of -1 is Redis' way to say that a key does not expire. */
const isNeedless = ({ path, value }: UnknownField): boolean =>
  path === 'ttl' ? value === -1 : SIZES.has(path) && typeof value === 'number';

/** The complaint about the first unknown field of a line that is valid otherwise, unless its path is in `skipped`. */
export function unknownFieldText(
  content: object,
  kind: keyof typeof FIELDS,
  skipped: readonly string[],
): string | undefined {
  const type = kind === 'records' && 'type' in content ? content.type : undefined;
  const value = isCollectionType(type) ? typeNamed(type).json?.fields : undefined;
  const known = value === undefined ? FIELDS[kind] : { ...FIELDS[kind], value };
  for (const field of unknownFieldsIn(content, known))
    if (!isNeedless(field) && !skipped.includes(field.path)) return complaintAbout(field.path);
  return undefined;
}

function complaintAbout(path: string): string {
  const name = JSON.stringify(path.slice(0, NAME_LENGTH_MAX));
  const advice = /ttl|expir/i.test(path) ? 'give the instant at which a key expires as "expiresAt", or ' : '';
  return `has the unknown field ${name}: ${advice}leave it out with --skip-field ${name}`;
}
