/** The diagnosis: what clients notice, the cause, and what to do. */
import type { Diagnosis } from '../../status/diagnosis/diagnosis.ts';
import { type Finding, isProblem } from '../../status/diagnosis/finding.ts';
import { amount, sentence } from '../state-text.ts';

interface BannerProps {
  readonly diagnosis: Diagnosis;
  /** Whether mere warnings are shown. They may last for weeks, so only the overview shows them. */
  readonly hasWarnings: boolean;
}

/** A banner with the most urgent problem. Renders nothing if there are no problems. */
export function Banner({ diagnosis: { headline, findings }, hasWarnings }: BannerProps) {
  const [first, ...others] = findings.filter(isProblem);
  if (first === undefined) return undefined;
  if (first.level !== 'error' && first.impact === undefined && !hasWarnings) return undefined;
  return (
    <section class={`notice banner ${headline.tone}`} role="alert">
      <b>{sentence(headline.effect)}</b>
      <p>{sentence(first.text)}</p>
      <p>
        {sentence(first.advice)}{' '}
        {others.length > 0 && (
          <a href="./#machines">{amount(others.length, 'more finding', 'more findings')}</a>
        )}
      </p>
    </section>
  );
}

export const Findings = ({ findings }: { readonly findings: readonly Finding[] }) => (
  <section class="findings" aria-label="Findings">
    <h2>
      Findings <small>piazza-client doctor also checks that the ports are reachable</small>
    </h2>
    {findings.length === 0 && <p class="soft">No problems found.</p>}
    <ul>
      {findings.map(({ level, text, advice }) => (
        <li key={text} class={level}>
          <b>{level}</b>
          <p>{sentence(text)}</p>
          <p class="soft">{sentence(advice)}</p>
        </li>
      ))}
    </ul>
  </section>
);
