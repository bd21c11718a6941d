/** The listen address setting, shared by `coordination-server` and `slave-server`. */
export const hostSetting = {
  kind: 'text',
  form: 'host',
  option: 'host',
  group: 'Network',
  preset: '127.0.0.1',
  what: 'address to listen on',
  why: 'Other addresses need a --secret-file, and remote clients a password: see --protected-mode.',
} as const;
