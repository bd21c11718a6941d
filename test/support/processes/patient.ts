/**
 * Timeouts that outlast the stalls of a machine on which clients, servers and tests share two processors: a slave whose
 * leases have run out refuses, and not every client asks again. Requests wait longer than a failover then takes.
 */
export const PATIENT = ['--failure-timeout', '3000', '--lease', '2500', '--request-timeout', '10000'];
