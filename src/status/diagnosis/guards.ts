/** Findings about security: missing passwords, and expiring certificates. */
import { counted } from '../../common/text/amounts.ts';
import { type Finding, type Impact, listed } from './finding.ts';
import { nameOf, type Observations, type NamedReport, namedReportsOf } from './observations.ts';

const DAY_MS = 86_400_000;

/** How early an expiry is reported: in time to order another certificate, even by hand. */
const NOTICE_MS = 30 * DAY_MS;

const EXPIRED: Impact = { condition: 'degraded', effect: 'clients that check certificates cannot connect' };

const SET_PASSWORD = 'start the servers with --password-file (or requirepass) and a --secret-file';

export function guardFindings({ status, now }: Observations): readonly Finding[] {
  const living = namedReportsOf(status).filter(({ isAlive }) => isAlive);
  return [...passwords(living), ...living.flatMap((report) => certificate(report, now))];
}

function passwords(living: readonly NamedReport[]): readonly Finding[] {
  const namesOf = (isProtected: boolean): string =>
    listed(
      living
        .filter(({ usage }) => usage?.guards.isExposed === true && !usage.guards.needsLogin)
        .filter(({ usage }) => usage?.guards.isProtected === isProtected)
        .map(nameOf),
    );
  const open = namesOf(false);
  const protectedOnly = namesOf(true);
  if (open !== '') {
    const text = `no password is set and protected mode is off: whoever reaches ${open} can read and change all data`;
    const advice = `${SET_PASSWORD}, or listen only on 127.0.0.1`;
    return [{ level: 'warning', check: 'password', text, advice }];
  }
  if (protectedOnly === '') return [];
  const text = `no password is set, so protected mode refuses clients from other machines at ${protectedOnly}`;
  return [{ level: 'note', check: 'password', text, advice: `to let them in, ${SET_PASSWORD}` }];
}

function certificate(report: NamedReport, now: number): readonly Finding[] {
  const expiresAt = report.usage?.guards.certificateExpiresAt;
  if (expiresAt === undefined || expiresAt - now > NOTICE_MS) return [];
  const isOver = expiresAt <= now;
  const days = counted(Math.ceil((expiresAt - now) / DAY_MS), 'day', 'days');
  const when = isOver ? 'has expired' : `expires within ${days}`;
  return [
    {
      level: isOver ? 'error' : 'warning',
      check: 'certificates',
      text: `the certificate of ${nameOf(report)} ${when}`,
      advice:
        'replace the files of its certificate and key, or clients refuse to connect. It needs no restart',
      machine: report.machine,
      ...(isOver && { impact: EXPIRED }),
    },
  ];
}
