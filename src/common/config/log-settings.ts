/** The settings of the servers' logs; see `schema.ts`. */
export const logSettings = {
  logFormat: {
    kind: 'choice',
    option: 'log-format',
    group: 'Logs',
    choices: ['text', 'json'],
    preset: 'text',
    what: 'format of the log lines on standard error',
    why: 'text is for people; json writes one object per line, for log collectors.',
  },
  logLevel: {
    kind: 'choice',
    option: 'log-level',
    group: 'Logs',
    choices: ['debug', 'info', 'warn', 'error'],
    preset: 'info',
    what: 'lowest log level that is written',
    why: 'Default: info logs every change in the cluster, but no commands.',
  },
} as const;
