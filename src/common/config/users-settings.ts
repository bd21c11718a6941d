/** Who may connect as a client. Only the coordination server has these settings; slaves learn the users from it. */
import type { Settings } from './setting.ts';

export const usersSettings = {
  password: {
    kind: 'text',
    form: 'password',
    isOptional: true,
    option: 'password',
    group: 'Security',
    what: 'the password of clients; better set as PIAZZA_PASSWORD or with --password-file',
    why: 'On the command line, every user of the machine can read it.',
  },
  passwordFile: {
    kind: 'text',
    form: 'path',
    isOptional: true,
    option: 'password-file',
    group: 'Security',
    what: 'file with the password of clients; if it has several lines, each is a valid password',
    why: 'It is the password of the user `default`, reloaded when the file changes. It stays when the option is removed.',
  },
  usersFile: {
    kind: 'text',
    form: 'path',
    isOptional: true,
    option: 'users-file',
    group: 'Security',
    what: 'ACL file, in the format of Redis',
    why: 'It is read at the start and on `ACL LOAD`, and replaces all users. Without it, users of `ACL SETUSER` are kept.',
  },
} as const satisfies Settings;
