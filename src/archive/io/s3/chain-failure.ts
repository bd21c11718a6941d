/**
 * Explains why the AWS SDK's provider chain found no credentials. The SDK gives the reason only in its debug log. Those
 * lines may contain the command and output of a `credential_process`, including secrets, so they are matched but never
 * printed.
 */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { ClientRequest, IncomingMessage } from 'node:http';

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

const RESPONSES = 'http.client.response.finish';

export interface Clues {
  processFault?: string | undefined;
  /** The last HTTP status of the endpoint that gives a task or pod its role. */
  containerStatus?: number | undefined;
}

/** The SDK prefers the relative address. */
const CONTAINER_VARIABLES = ['AWS_CONTAINER_CREDENTIALS_RELATIVE_URI', 'AWS_CONTAINER_CREDENTIALS_FULL_URI'];

const containerEndpointIn = (env: Env): string | undefined =>
  variableIn(env, ...CONTAINER_VARIABLES)?.replace(/[?#].*/, '');

/** Notes the answers of the container's endpoint during `work`, since the SDK does not even log them. */
export async function watchingContainer<Result>(
  env: Env,
  clues: Clues,
  work: () => Promise<Result>,
): Promise<Result> {
  const endpoint = containerEndpointIn(env);
  if (endpoint === undefined) return work();
  const note = (message: unknown): void => {
    const { request, response } = message as { request: ClientRequest; response: IncomingMessage }; // By Node's manual.
    if (endpoint.endsWith(request.path.replace(/\?.*/, ''))) clues.containerStatus = response.statusCode;
  };
  subscribe(RESPONSES, note);
  return work().finally(() => unsubscribe(RESPONSES, note));
}

export function whyNoneFound(env: Env, { processFault, containerStatus }: Clues): string {
  // The address itself may hold a secret.
  const variable = CONTAINER_VARIABLES.find((name) => variableIn(env, name) !== undefined);
  const profile = variableIn(env, 'AWS_PROFILE');
  if (processFault !== undefined)
    return `the credential_process for the profile "${profile ?? 'default'}" ${processFault}: run it by hand, as this user. Its output may hold a secret, and is not shown`;
  if (profile !== undefined)
    return `the profile "${profile}" of AWS_PROFILE is missing or gives none: check it in ~/.aws/config and ~/.aws/credentials of this user, or in AWS_CONFIG_FILE`;
  if (variable !== undefined)
    return `the endpoint in ${variable} ${containerStatus === undefined ? 'was not reached' : `gave none, with the HTTP status ${containerStatus}`}: check the role of this task or pod`;
  return 'give this machine, task or pod a role, or set AWS_PROFILE, or AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY';
}
