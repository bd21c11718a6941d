/**
 * Later releases, built from the present sources (`earlier-builds.ts` has the real earlier one). Such a release has grown
 * wherever a protocol may: there are more fields at the end, and kinds of messages that nobody knows yet.
 */
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

import { buildPrograms } from '../../../build/programs.ts';
import { controlFrameOf } from '../../../src/common/message/control-frame.ts';
import { type Edit, planted } from '../../planted/bug.ts';

const laterKind = (type: number): string =>
  `Buffer.from('${controlFrameOf(type, { kind: 'later' }).toString('hex')}', 'hex')`;

const LONGER = 'return Buffer.concat([writer.take(), Buffer.of(7)]);';

/** In each file, what follows on what. */
const additions = (ahead: number): readonly (readonly [file: string, after: string, added: string])[] => [
  ['common/wire/protocol.ts', 'export const PROTOCOL = ', `${ahead} + `],
  ['common/wire/hello.ts', 'writer.proof(proof);', LONGER],
  ['common/wire/datagram.ts', 'const isLate = ', 'true || '],
  ['common/wire/datagram.ts', 'writer.u32(suspect);', LONGER],
  ['common/wire/datagram.ts', 'writer.u48(sequence);', LONGER],
  [
    'common/message/control-codec.ts',
    'export function encodeControl(message: FromSlave | ToSlave | FromServer | ToServer): Buffer {',
    'message = { later: 7, ...message };',
  ],
  ['slave/io/control-link.ts', 'this.#isRegistered = true;', `this.#link.send(${laterKind(32)});`],
  [
    'coordination/io/control-links.ts',
    'known.link.send(encodeControl({ ...message, heartbeatKey }));',
    `known.link.send(${laterKind(33)});`,
  ],
];

/** Makes it in `dir`, so many protocols `ahead`. Resolves with the place of its programs, as `TEST_DIST` names it. */
export const laterRelease = (dir: string, ahead: number): Promise<string> =>
  release(
    dir,
    `later-${ahead}`,
    additions(ahead).map(([name, find, added]) => ({
      file: `src/${name}`,
      find,
      replace: `${find} ${added}`,
    })),
  );

async function release(dir: string, version: string, edits: readonly Edit[]): Promise<string> {
  const dist = join(dir, 'dist');
  await buildPrograms(
    dist,
    planted({ edits }, (file) => readFileSync(file, 'utf8')),
  );
  cpSync('dist/dashboard', join(dist, 'dashboard'), { recursive: true });
  symlinkSync(resolve('node_modules'), join(dir, 'node_modules'));
  writeFileSync(join(dir, 'package.json'), JSON.stringify({ type: 'module', version }));
  return dist;
}
