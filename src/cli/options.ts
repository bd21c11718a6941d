/** The yargs definitions of the options shared by all commands of `piazza-client`. */
import { clientSettings } from '../common/config/client-settings.ts';
import { type Setting, variableOf } from '../common/config/setting.ts';
import { presetText } from '../common/config/setting-text.ts';

/** The short aliases are the same as in redis-cli. */
export const OPTIONS = {
  connect: { array: true, ...valued(clientSettings.connect) },
  url: { alias: 'u', ...valued('redis://[[USER:]PASSWORD@]HOST[:PORT][/DATABASE], or rediss:// for TLS') },
  host: { alias: 'h', ...valued('the host of the server; without -p, its port 7000 or else 6379') },
  port: { alias: 'p', ...valued('the port of the server') },
  database: { alias: 'n', ...valued(clientSettings.database) },
  timeout: valued(clientSettings.timeoutMs),
  user: valued(clientSettings.user),
  password: { alias: 'a', ...valued(clientSettings.password) },
  'password-file': valued(clientSettings.passwordFile),
  tls: { type: 'boolean', ...describedBy(clientSettings.tls) },
  'tls-ca': valued(clientSettings.tlsCa),
  'tls-cert': valued(clientSettings.tlsCert),
  'tls-key': valued(clientSettings.tlsKey),
  json: { type: 'boolean', ...describedBy(clientSettings.json) },
  config: valued('a JSON file of settings: { "connect": ["db1:7000"], "timeout": 2000 }'),
} as const;

function describedBy(setting: Setting): { readonly describe: string; readonly defaultDescription: string } {
  return { describe: `${setting.what} (${variableOf(setting)})`, defaultDescription: presetText(setting) };
}

export function valued(what: Setting | string) {
  const description = typeof what === 'string' ? { describe: what } : describedBy(what);
  return { type: 'string', requiresArg: true, ...description } as const;
}
