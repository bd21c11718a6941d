/** Where a server listens: the setting is the same for both servers. */
export const hostSetting = {
  kind: 'text',
  form: 'host',
  option: 'host',
  group: 'Network',
  preset: '127.0.0.1',
  what: 'address to listen on',
  why: 'Only this machine can connect by default. With another address the server needs a --secret-file, and clients of other machines a password: see --protected-mode.',
} as const;
