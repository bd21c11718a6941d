/**
 * Cleans up the text of an option, a variable or a value in a file, and recognizes variables that the platform has set.
 *
 *     PIAZZA_HTTP_PORT=' 7080 '               7080
 *     PIAZZA_ID="s1"                          s1: docker run --env-file keeps quotes, and a CR at the end
 *     PIAZZA_PORT=tcp://10.96.0.12:7000       nothing: Kubernetes sets it for a Service named piazza
 *
 * A password is used verbatim, except for a trailing line break. A path is used verbatim if a file or directory has
 * exactly that name. An empty value does not select the default: it often comes from a script that failed to look up a
 * password or a directory, and then the default would be wrong.
 */
import type { Setting } from './setting.ts';

export type Exists = (path: string) => boolean;

export function meant(setting: Setting, text: string, exists: Exists): string {
  const form = setting.kind === 'text' ? setting.form : undefined;
  if (form === 'password') return text.replace(/[\r\n]+$/, '');
  const plain = withoutQuotes(text.trim());
  return form === 'path' && plain !== text && exists(text) ? text : plain;
}

const withoutQuotes = (text: string): string => /^(["'])(.*)\1$/.exec(text)?.[2]?.trim() ?? text;

/** Whether Kubernetes or Docker has set this variable, to describe a service or a linked container. */
export const isFromPlatform = (name: string, value: string): boolean =>
  PLATFORM_NAMES.test(name) ||
  (name.endsWith('_PORT') && PLATFORM_ADDRESS.test(value)) ||
  (name.endsWith('_NAME') && value.startsWith('/'));

/**
 * The names of the variables that the platforms set. See the sections "Environment variables" in Kubernetes'
 * documentation of "Service", and in Docker's of "Legacy container links".
 */
const PLATFORM_NAMES =
  /_SERVICE_HOST$|_SERVICE_PORT(_[A-Z0-9_]+)?$|_PORT_\d+_(TCP|UDP|SCTP)(_[A-Z_]+)?$|_ENV_/;

const PLATFORM_ADDRESS = /^(tcp|udp|sctp):\/\//;
