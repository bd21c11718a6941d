/** The files for systemd in deploy/systemd. */
import { readdirSync, readFileSync } from 'node:fs';

const FOLDER = 'deploy/systemd';

export interface UnitFile {
  /** Without its folder. */
  readonly name: string;
  readonly text: string;
}

export const unitFiles: readonly UnitFile[] = readdirSync(FOLDER)
  .sort()
  .map((name) => ({ name, text: readFileSync(`${FOLDER}/${name}`, 'utf8') }));

/** What stands behind `name=`, once for each such line. */
export const valuesOf = ({ text }: UnitFile, name: string): readonly string[] =>
  [...text.matchAll(new RegExp(`^${name}=(.*)$`, 'gm'))].map(([, value = '']) => value);
