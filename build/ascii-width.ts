/**
 * Gives the package `string-width` a fast path for printable ASCII, and loads the package only for other text.
 *
 * yargs lays out the help of every subcommand that it runs, although nobody reads it. To measure that text by Unicode's
 * rules would take a good part of the time of a short command.
 */
import type { Plugin } from 'esbuild';

const NAME = 'ascii-width';

const WRAPPER = `export default (text, options) =>
  typeof text === 'string' && /^[ -~]*$/.test(text) ? text.length : require('string-width').default(text, options);`;

export const asciiWidth: Plugin = {
  name: NAME,
  setup(bundler) {
    bundler.onResolve({ filter: /^string-width$/, namespace: 'file' }, ({ path }) => ({
      path,
      namespace: NAME,
    }));
    bundler.onLoad({ filter: /^/, namespace: NAME }, () => ({ contents: WRAPPER, resolveDir: '.' }));
  },
};
