/** package.json names the packages that the source uses, and users get each of them: installed by npm, or bundled. */
import { expect } from 'chai';

import { LAZY_PACKAGES } from '../build/packages.ts';
import packageLock from '../package-lock.json' with { type: 'json' };
import packageJson from '../package.json' with { type: 'json' };
import { filesBelow, packagesOf, textOf } from './support/source-tree.ts';

const sources = [...filesBelow('src', '.ts'), ...filesBelow('src', '.tsx')];
const installed = { ...packageJson.dependencies, ...packageJson.optionalDependencies };

const imported = sources.flatMap(packagesOf).filter((name) => !name.startsWith('node:'));

/** The packages that are loaded through `createRequire`, which the bundler does not follow. */
const required = sources
  .map(textOf)
  .filter((text) => text.includes('createRequire('))
  .flatMap((text) =>
    [...text.matchAll(/(?:\bload|\brequire|\.url\)(?:\.resolve)?)\(\s*'([^']+)'/g)].map(([, name]) => name),
  );

describe('packages', () => {
  it('that the source uses are named in package.json', () => {
    const named = Object.keys({ ...installed, ...packageJson.devDependencies });
    expect(named).to.include.members([...imported, ...required]);
  });

  it('that npm installs for users are used by the source', () => {
    // msgpackr-extract is the native part of msgpackr, which would accept an untested version of it.
    expect([...imported, ...required, 'msgpackr-extract']).to.include.members(Object.keys(installed));
  });

  // npm ignores the lock file of a package that it installs.
  it('that npm installs for users are pinned to the tested versions', () => {
    const locked: Readonly<Record<string, { readonly version: string }>> = packageLock.packages;
    for (const [name, version] of Object.entries(installed))
      expect(version, name).to.equal(locked[`node_modules/${name}`]?.version);
  });

  it('that are loaded on demand are installed, or have a bundle', () => {
    const others = new Set(required.filter((name = '') => !(name in installed)));
    expect([...others]).to.have.members(LAZY_PACKAGES.map((entry) => entry.in));
  });

  it('are locked without the address of a registry', () => {
    expect(textOf('package-lock.json')).not.to.include('"resolved"');
  });
});
