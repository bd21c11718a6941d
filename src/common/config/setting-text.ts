/** Describes a setting in words, for `--help` and docs/settings.md. */
import { unreachable } from '../invariant.ts';
import { type Derived, isRequired, type Setting } from './setting.ts';
import { listed } from './value.ts';

/** A setting's help text: its description, then "(required)" or its choices, then its alias. */
export const described = (setting: Setting): string =>
  withValues(setting) + (setting.alias === undefined ? '' : ` (also --${setting.alias})`);

function withValues(setting: Setting): string {
  if (isRequired(setting)) return `${setting.what} (required)`;
  if (setting.kind !== 'choice') return setting.what;
  return `${setting.what}: ${listed(setting.choices)}`;
}

export const NO_DEFAULT = 'none';

/** The default as users see it: `7000`, `port + 10000`, `./piazza-data/ID`. */
export function presetText({ preset, ...setting }: Setting): string {
  if (preset === undefined) return setting.shownPreset ?? NO_DEFAULT;
  if (typeof preset !== 'object') return `${preset}${unitOf(setting)}`;
  return isDerived(preset) ? derivedText(preset) : preset.join(', ') || NO_DEFAULT;
}

const isDerived = (preset: Derived | readonly string[]): preset is Derived => 'derive' in preset;

const unitOf = (setting: object): string =>
  'unit' in setting && typeof setting.unit === 'string' ? ` ${setting.unit}` : '';

function derivedText(preset: Derived): string {
  switch (preset.derive) {
    case 'sum':
      return `${preset.of} + ${preset.plus}`;
    case 'same':
      return `same as --${preset.of}`;
    case 'below':
      return `${preset.folder}/${preset.of.toUpperCase()}`;
    case 'by':
      return [
        preset.otherwise,
        ...Object.entries(preset.values).map(([of, value]) => `${value} with --${preset.of} ${of}`),
      ].join(', ');
    default:
      return unreachable(preset);
  }
}
