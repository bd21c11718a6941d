/**
 * Replaces the package `string-width`, with which yargs lays out the help. Each character of our help takes one column.
 *
 * The package uses `Intl.Segmenter`, which crashes a Node.js without the full data of ICU. It would also take a good
 * part of the time of a short command, since yargs lays out the help of every subcommand that it runs.
 */
import type { Plugin } from 'esbuild';

const NAME = 'ascii-width';

const STAND_IN = String.raw`export default (text) => (typeof text === 'string' ? text.replace(/[\0-\x1f]/g, '').length : 0);`;

export const asciiWidth: Plugin = {
  name: NAME,
  setup(bundler) {
    bundler.onResolve({ filter: /^string-width$/, namespace: 'file' }, ({ path }) => ({
      path,
      namespace: NAME,
    }));
    bundler.onLoad({ filter: /^/, namespace: NAME }, () => ({ contents: STAND_IN }));
  },
};
