/**
 * Cleans up the text of an option, a variable or a value in a file, and recognizes variables that the platform has set.
 *
 *     PIAZZA_HTTP_PORT=' 7080 '               7080
 *     PIAZZA_ID="s1"                          s1: docker run --env-file keeps quotes, and a CR at the end
 *     PIAZZA_PORT=tcp://10.96.0.12:7000       nothing: Kubernetes sets it for a Service named piazza
 *
 * A password is taken as it is, except for a line break at its end. A path is taken as it is if a file or a directory
 * has exactly this name. An empty text does not select the default: it often comes from a script that has failed to
 * find a password or a directory, and then the default would be wrong.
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
 * Kubernetes documentation, "Service", section "Environment variables"; Docker documentation, "Legacy container links", section
 * "Environment variables".
 */
const PLATFORM_NAMES =
  /_SERVICE_HOST$|_SERVICE_PORT(_[A-Z0-9_]+)?$|_PORT_\d+_(TCP|UDP|SCTP)(_[A-Z_]+)?$|_ENV_/;

const PLATFORM_ADDRESS = /^(tcp|udp|sctp):\/\//;
