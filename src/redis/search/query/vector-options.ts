/**
 * The options of KNN and VECTOR_RANGE, validated as in RediSearch. EPSILON and BATCH_SIZE have no effect, since a range
 * is always scanned, and a filtered search chooses its own batches.
 */
import type { VectorField } from '../schema/index-schema.ts';
import { searchError } from '../errors.ts';
import type { Attribute } from './attributes.ts';
import { floatOf, integerOf } from './numbers.ts';

/** A hybrid query is KNN with a filter. */
export type VectorUse = 'knn' | 'hybrid' | 'range';

interface Rule {
  /** Undefined if all algorithms take the option. */
  readonly algorithms?: readonly VectorField['algorithm'][];
  readonly uses: readonly VectorUse[];
  readonly wrongUse: string;
  readonly isValid: (value: string) => boolean;
  readonly wrongValue?: string;
}

const UNKNOWN = 'Invalid option';
const NOT_HYBRID = 'hybrid query attributes were sent for a non-hybrid query';

const isCount = (value: string): boolean => (integerOf(value) ?? 0) > 0;

const OF_VAMANA = {
  algorithms: ['SVS-VAMANA'],
  uses: ['knn', 'hybrid', 'range'],
  wrongUse: UNKNOWN,
} as const;

const RULES: ReadonlyMap<string, Rule> = new Map(
  Object.entries<Rule>({
    ef_runtime: { algorithms: ['HNSW'], uses: ['knn', 'hybrid'], wrongUse: UNKNOWN, isValid: isCount },
    search_window_size: { ...OF_VAMANA, isValid: isCount },
    search_buffer_capacity: { ...OF_VAMANA, isValid: isCount },
    use_search_history: { ...OF_VAMANA, isValid: (value) => /^(on|off|auto)$/i.test(value) },
    batch_size: { uses: ['hybrid'], wrongUse: NOT_HYBRID, isValid: isCount },
    epsilon: {
      algorithms: ['HNSW', 'SVS-VAMANA'],
      uses: ['range'],
      wrongUse: 'range query attributes were sent for a non-range query',
      isValid: (value) => (floatOf(value) ?? 0) > 0,
    },
    hybrid_policy: {
      uses: ['hybrid'],
      wrongUse: NOT_HYBRID,
      isValid: (value) => /^(batches|adhoc_bf)$/i.test(value),
      wrongValue: 'invalid hybrid policy was given',
    },
  }),
);

export const isVectorOption = (name: string): boolean => RULES.has(name.toLowerCase());

/** Validates the options, and returns a map from name to value, both in lower case. */
export function checkedOptions(
  options: readonly Attribute[],
  field: VectorField,
  use: VectorUse,
): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  for (const { name, value } of options) {
    const rule = ruleOf(name, field, use);
    if (values.has(name.toLowerCase())) refuse('Parameter was specified twice');
    if (!rule.isValid(value)) refuse(rule.wrongValue ?? 'Invalid value was given');
    values.set(name.toLowerCase(), value.toLowerCase());
  }
  if (values.get('hybrid_policy') !== 'adhoc_bf') return values;
  if (values.has('batch_size')) refuse("'batch size' is irrelevant for 'ADHOC_BF' policy");
  if (values.has('ef_runtime')) refuse("'EF_RUNTIME' is irrelevant for 'ADHOC_BF' policy");
  return values;
}

function ruleOf(name: string, field: VectorField, use: VectorUse): Rule {
  const rule = RULES.get(name.toLowerCase());
  if (rule === undefined || rule.algorithms?.includes(field.algorithm) === false) refuse(UNKNOWN);
  return rule.uses.includes(use) ? rule : refuse(rule.wrongUse);
}

function refuse(reason: string): never {
  throw searchError(`Error parsing vector similarity parameters: ${reason}`);
}
