import { expect } from 'chai';

import { resolve } from '../../../src/common/config/resolve.ts';
import { FEATURE_VERSION } from '../../../src/common/feature-version.ts';
import { changeBetween, changeView, isFounded } from '../../../src/common/view.ts';
import { PROTOCOL } from '../../../src/common/wire/protocol.ts';
import { journalOfStart } from '../../../src/coordination/io/journal-store.ts';
import type { Journal } from '../../../src/coordination/journal.ts';
import { CoordinatorBench, obey } from '../../support/fakes/coordinator-bench.ts';

const DEFAULT = { patterns: ['bull:*:'], databases: [] };

function start(known: Journal | undefined, commandLine = {}) {
  const { config } = resolve('coordination-server', {
    commandLine: { partitions: '2', ...commandLine },
    env: {},
  });
  const warnings: string[] = [];
  const deps = { areOptionsNew: true, isForced: false, warn: (text: string) => warnings.push(text) };
  const { settings } = journalOfStart(known, config, deps);
  return { settings, rules: settings.together, warnings };
}

/** A ring with the default rules is founded by two slaves, of which the second has this feature version. */
function foundedWith(level: number) {
  const { settings } = start(undefined);
  const bench = new CoordinatorBench({ settings });
  expect(bench.journal.settings, 'provisional rules').not.to.have.property('together');
  const first = { ...bench.state.view, settings };
  Object.assign(bench.state, { view: first, announced: first });
  for (const [name, one] of Object.entries({ a: FEATURE_VERSION, b: level })) {
    bench.register(name, { program: { version: 'any', protocol: PROTOCOL, level: one } });
    bench.beating.add(name);
    bench.persist();
  }
  obey(bench);
  expect(isFounded(bench.journal)).to.equal(true);
  const { journal, state } = bench;
  const atSlave = bench.sent('a', 'view').reduce(changeView, first);
  const atStandby = changeView(first, changeBetween(first, state.view));
  return { journal, rules: [journal, state.view, atSlave, atStandby].map((one) => one.settings.together) };
}

describe('the slot rules of a cluster', () => {
  it('come from the options of its founder', () => {
    const given = { together: ['b:', 'a:'], 'together-database': ['3', '1'] };
    expect(start(undefined, given).rules).to.deep.equal({ patterns: ['b:', 'a:'], databases: [1, 3] });
    expect(start(undefined, { together: 'none' }).rules).to.equal(undefined);
    expect(start(undefined, { partitions: '1' }).rules).to.equal(undefined);
  });

  it('are the same everywhere, and outlast other options', () => {
    const { journal, rules } = foundedWith(FEATURE_VERSION);
    expect(rules).to.deep.equal([DEFAULT, DEFAULT, DEFAULT, DEFAULT]);
    expect(start(journal)).to.deep.include({ rules: DEFAULT, warnings: [] });
    const changed = start(journal, { together: 'none' });
    expect(changed.rules).to.deep.equal(DEFAULT);
    expect(changed.warnings.join()).to.include(
      "'bull:*:', which cannot be changed: --together none is ignored",
    );
  });

  it('are none if an earlier version helps to found it, also after the upgrade', () => {
    const { journal, rules } = foundedWith(13);
    expect(rules).to.deep.equal([undefined, undefined, undefined, undefined]);
    for (const known of [journal, { ...journal, level: FEATURE_VERSION }]) {
      expect(start(known)).to.deep.include({ rules: undefined, warnings: [] });
      expect(start(known, { together: 'bull:*:' }).warnings).to.have.length(1);
    }
  });
});
