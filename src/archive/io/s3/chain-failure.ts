/**
 * Explains why the AWS SDK's provider chain found no credentials. The SDK gives the reason only in its debug log. Those
 * lines may contain the command and output of a `credential_process`, including secrets, so they are matched but never
 * printed.
 */
import { type Env, variableIn } from './profile.ts';

const PROCESS_FAULTS: readonly (readonly [RegExp, string])[] = [
  [/^\S+ \S+ Command failed: /, 'has failed, or cannot be started'],
  [/credential_process returned invalid JSON|reading 'Version'/, 'prints no valid JSON object'],
  [/credential_process did not return Version 1/, 'prints JSON without "Version": 1'],
  [/credential_process returned invalid credentials/, 'prints JSON without AccessKeyId or SecretAccessKey'],
  [/credential_process returned expired credentials/, 'prints credentials that have expired'],
  [/maxBuffer length exceeded/, 'prints too much'],
];

/** Describes the `credential_process` failure that a debug log line reports. Undefined for other lines. */
export const processFaultIn = (line: string): string | undefined =>
  PROCESS_FAULTS.find(([pattern]) => pattern.test(line))?.[1];

export function whyNoneFound(env: Env, processFault: string | undefined): string {
  const profile = variableIn(env, 'AWS_PROFILE');
  if (processFault !== undefined)
    return `the credential_process for the profile "${profile ?? 'default'}" ${processFault}: run it by hand, as this user. Its output may hold a secret, and is not shown`;
  if (profile !== undefined)
    return `the profile "${profile}" of AWS_PROFILE is missing or gives none: check it in ~/.aws/config and ~/.aws/credentials of this user, or in AWS_CONFIG_FILE`;
  return 'give this machine, task or pod a role, or set AWS_PROFILE, or AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY';
}
