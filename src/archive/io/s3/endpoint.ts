/** The address of S3 at AWS, by its documents "Amazon S3 endpoints and quotas" and "Dual-stack and FIPS endpoints". */

export interface Variant {
  readonly isFips: boolean;
  readonly isDualStack: boolean;
}

/** The domains of the partitions that are not under `amazonaws.com`, by the prefix of their regions. */
const DOMAINS: readonly (readonly [prefix: string, domain: string])[] = [
  ['cn-', 'amazonaws.com.cn'],
  ['eusc-', 'amazonaws.eu'],
  ['us-iso-', 'c2s.ic.gov'],
  ['us-isob-', 'sc2s.sgov.gov'],
  ['us-isof-', 'csp.hci.ic.gov'],
  ['eu-isoe-', 'cloud.adc-e.uk'],
];

export function awsEndpointOf(
  region: string,
  { isFips = false, isDualStack = false }: Partial<Variant>,
): URL {
  const domain = DOMAINS.find(([prefix]) => region.startsWith(prefix))?.[1] ?? 'amazonaws.com';
  return new URL(
    `https://${isFips ? 's3-fips' : 's3'}${isDualStack ? '.dualstack' : ''}.${region}.${domain}`,
  );
}
