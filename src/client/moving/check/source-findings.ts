/** Findings about how one source is set up. */
import { VERBATIM_SCRIPTS } from '../apply/stream-reader.ts';
import { type CheckFinding, keyCountsOf, type SourceFacts } from './finding.ts';

/** `databases`: how many the cluster has. */
export function sourceFindings(source: SourceFacts, databases: number): CheckFinding[] {
  const { name, info, modules, sendsScripts } = source;
  const findings: CheckFinding[] = [];
  if (info.has('piazza_version'))
    findings.push({ severity: 'obstacle', text: `${name} is a Piazza: run move-out there instead` });
  const highest = Math.max(0, ...keyCountsOf(source).keys());
  if (highest >= databases) {
    const text = `${name} has keys in database ${highest}, and Piazza has only 0 to ${databases - 1}: raise --databases`;
    findings.push({ severity: 'warning', text });
  }
  if (sendsScripts && (info.has('cmdstat_eval') || info.has('cmdstat_evalsha')))
    findings.push({ severity: 'warning', text: VERBATIM_SCRIPTS });
  if (modules.length > 0) {
    const text = `${name} has modules, whose commands and keys Piazza lacks: ${modules.join(', ')}`;
    findings.push({ severity: 'note', text });
  }
  return findings;
}
