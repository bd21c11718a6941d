/**
 * Decides a cluster's slot rules (`common/slot-rules.ts`).
 *
 *     the options ─► provisional ─┬─ the feature version rises before the founding ─► journaled, for good
 *                                 └─ a server of an earlier version is seen ────────► none, for good
 *
 * Provisional rules are in the view, since gateways route the commands that wait for the founding. They are not in the
 * journal, where an earlier version would keep them without following them.
 *
 * Invariant: all announced views of a founded cluster have the same rules.
 */
import { DEFAULT_PATTERN, NO_PATTERN } from '../../common/config/division-settings.ts';
import type { CoordinationConfig } from '../../common/config/schema.ts';
import { versionHas } from '../../common/feature-version.ts';
import { type SlotRules, slotRulesText } from '../../common/slot-rules.ts';
import { isFounded, withSlotRules } from '../../common/view.ts';
import type { Journal } from '../journal.ts';
import { note, type State } from '../state.ts';

type Options = Pick<CoordinationConfig, 'together' | 'togetherDatabase'>;

/** The rules with which a server begins to lead. `journal` is the stored one, or that of a new cluster. */
export function slotRulesOfStart(
  journal: Journal,
  options: Options,
  warn: (text: string) => void,
): SlotRules | undefined {
  const { partitions, together } = journal.settings;
  if (partitions === 1) return undefined;
  const isFixed =
    versionHas(journal.level, 'slot-rules') || isFounded(journal) || journal.intentions.length > 0;
  if (!isFixed) return rulesBy(options, { patterns: [DEFAULT_PATTERN], databases: [] });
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

/** Gives up provisional rules, because the cluster is founded without the feature `slot-rules`. */
export function dropProvisionalRules(state: State): void {
  const { settings } = state.view;
  if (settings.together === undefined || versionHas(state.level, 'slot-rules')) return;
  state.view = { ...state.view, settings: withSlotRules(settings, undefined) };
  const text = `this cluster is created without ${slotRulesText(settings.together)}, because one of its servers has an earlier version`;
  note(state, 'slot-rules', text, { level: 'warn' });
}
