/** Decides a cluster's slot rules (`common/slot-rules.ts`). A new ring takes them from the options, and keeps them. */
import { DEFAULT_PATTERN, NO_PATTERN } from '../../common/config/division-settings.ts';
import type { CoordinationConfig } from '../../common/config/schema.ts';
import { type SlotRules, slotRulesText } from '../../common/slot-rules.ts';
import type { ClusterSettings } from '../../common/view.ts';

type Options = Pick<CoordinationConfig, 'partitions' | 'together' | 'togetherDatabase'>;

/** The rules with which a server begins to lead. `stored` is undefined for a new cluster. */
export function slotRulesOfStart(
  stored: ClusterSettings | undefined,
  options: Options,
  warn: (text: string) => void,
): SlotRules | undefined {
  if ((stored ?? options).partitions === 1) return undefined;
  if (stored === undefined) return rulesBy(options, { patterns: [DEFAULT_PATTERN], databases: [] });
  const { together } = stored;
  const fixed = slotRulesText(together);
  const given = slotRulesText(rulesBy(options, together ?? { patterns: [], databases: [] }));
  if (given !== fixed)
    warn(
      `this cluster was created with ${fixed}, which cannot be changed: ${given} is ignored. ` +
        'For other rules, move the data into a new cluster',
    );
  return together;
}

/** `defaults` stands in for an option that is not given. */
function rulesBy({ together, togetherDatabase }: Options, defaults: SlotRules): SlotRules | undefined {
  const patterns = [...new Set(together ?? defaults.patterns)].filter((pattern) => pattern !== NO_PATTERN);
  const databases = [...new Set(togetherDatabase?.map(Number) ?? defaults.databases)].sort((a, b) => a - b);
  return patterns.length + databases.length === 0 ? undefined : { patterns, databases };
}
