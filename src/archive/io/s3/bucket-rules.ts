/** What the settings of a bucket mean for an archive: versioning, lifecycle rules and Object Lock. */
import { elementsOf, textOf } from './xml.ts';

const DAY_MS = 86_400_000;

/** Objects of these storage classes must be restored before they can be read, which takes up to hours. */
export const COLD_CLASSES: readonly string[] = ['GLACIER', 'DEEP_ARCHIVE'];

/** The bucket's settings as XML. A setting is undefined if the bucket has none, or does not reveal it. */
export interface BucketRules {
  readonly lifecycle?: string | undefined;
  readonly lock?: string | undefined;
  readonly isVersioned: boolean;
}

export interface ArchiveNeeds {
  readonly prefix: string;
  /** How long an object may be needed. */
  readonly neededMs: number;
}

const KEEPS_VERSIONS =
  'the bucket keeps versions, so retention frees no space unless a lifecycle rule has NoncurrentVersionExpiration and ExpiredObjectDeleteMarker';

/** One line for each setting that harms the archive, with the remedy. */
export function troublesOf(rules: BucketRules, { prefix, neededMs }: ArchiveNeeds): readonly string[] {
  const inForce = elementsOf('Rule', rules.lifecycle ?? '').filter((rule) => appliesTo(rule, prefix));
  const actions = (name: string): readonly string[] => inForce.flatMap((rule) => elementsOf(name, rule));
  const isEarly = (action: string): boolean =>
    textOf('Date', action) !== undefined || Number(textOf('Days', action)) * DAY_MS <= neededMs;
  const coldClass = actions('Transition')
    .filter(isEarly)
    .map((transition) => textOf('StorageClass', transition) ?? '')
    .find((name) => COLD_CLASSES.includes(name));
  const expires = actions('Expiration').some((action) => /<(Days|Date)>/.test(action));
  const freesVersions = actions('NoncurrentVersionExpiration').length > 0;
  return [
    expires && 'a lifecycle rule of the bucket deletes objects that the archive needs: remove its Expiration',
    coldClass !== undefined &&
      `a lifecycle rule of the bucket moves objects to ${coldClass}, from where no dump can read: remove that Transition`,
    rules.isVersioned && !freesVersions && KEEPS_VERSIONS,
    lockTrouble(rules.lock ?? '', neededMs),
  ].filter((line) => line !== false);
}

/** A rule that filters by tag never applies, since the archive's objects have no tags. */
function appliesTo(rule: string, prefix: string): boolean {
  const its = textOf('Prefix', rule) ?? '';
  const overlaps = prefix.startsWith(its) || ['log/', 'part/', 'base/'].some((one) => its === prefix + one);
  return textOf('Status', rule) === 'Enabled' && overlaps && !rule.includes('<Tag>');
}

function lockTrouble(lock: string, neededMs: number): string | false {
  const days = Number(textOf('Days', lock) ?? 0) + 365 * Number(textOf('Years', lock) ?? 0);
  return (
    days * DAY_MS > Math.max(neededMs, DAY_MS) &&
    `Object Lock holds each object for ${days} days, so no space is freed before that: raise --keep to match`
  );
}
