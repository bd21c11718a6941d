/** The message schema of a cluster's slot rules. */
import { DATABASES_MAX } from '../ids.ts';
import { PATTERN_LENGTH_MAX, RULES_MAX, type SlotRules } from '../slot-rules.ts';
import { integer, list, optional, record, text } from '../wire/shape.ts';

export const together = optional(
  record<SlotRules>({
    patterns: list(text(PATTERN_LENGTH_MAX), RULES_MAX),
    databases: list(integer(0, DATABASES_MAX - 1), RULES_MAX),
  }),
);
