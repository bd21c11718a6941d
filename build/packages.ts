/**
 * How packages from npm get to users. npm installs the `dependencies` of package.json, mostly for their native code. All
 * others are bundled, in the versions of the lock file.
 */
import { dirname, relative } from 'node:path';

import packageJson from '../package.json' with { type: 'json' };

/** The packages that stay outside the bundles. `debug` uses `supports-color` only if it happens to be installed. */
export const EXTERNAL = [
  ...Object.keys({ ...packageJson.dependencies, ...packageJson.optionalDependencies }),
  'supports-color',
];

/** The source loads these packages on demand, by `createRequire`. Each has its own bundle, which a start does not read. */
export const LAZY_PACKAGES = [
  { in: '@aws-sdk/credential-provider-node', out: 'packages/aws-credentials' },
  { in: 'prom-client', out: 'packages/prom-client' },
  { in: 're2js', out: 'packages/re2js' },
  { in: 'snowball-stemmers', out: 'packages/snowball-stemmers' },
];

/** Makes the calls that load a lazy package name its bundle. `file` is the module's path below `src`. */
export const withLazyBundles = (text: string, file: string): string =>
  text.replace(/(?<=\(\s*)'([\w@/-]+)'/g, (literal, name) => {
    const bundle = LAZY_PACKAGES.find((entry) => entry.in === name);
    return bundle === undefined ? literal : `'${relative(dirname(file), bundle.out)}.cjs'`;
  });
