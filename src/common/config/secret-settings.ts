/** The settings that control who may join the cluster, shared by all server programs. */
import type { Settings } from './setting.ts';

export const secretSettings = {
  secretFile: {
    kind: 'text',
    form: 'path',
    isOptional: true,
    option: 'secret-file',
    group: 'Security',
    what: 'file with the secret that all servers of a cluster share; it authenticates and encrypts their connections',
    why: 'docs/security.md shows how to create and rotate it.',
  },
  protectedMode: {
    kind: 'choice',
    option: 'protected-mode',
    group: 'Security',
    choices: ['yes', 'no'],
    preset: 'yes',
    what: 'whether to refuse a non-loopback address without --secret-file, and remote clients without a password',
    why: 'Otherwise anyone who reaches the ports can join the cluster, or read and change its data.',
  },
} as const satisfies Settings;
