import { expect } from 'chai';

import type { IndexReport } from '../../../src/common/index-report.ts';
import { indexesText } from '../../../src/status/text/indexes-text.ts';
import { summaryOf } from '../../support/fakes/index-summaries.ts';
import { linesOf, type Scene, statusOf } from './scenes.ts';

const having = (index: Partial<IndexReport>) => ({ slave: { indexes: summaryOf(index) } });
const said = (scene: Scene): string => linesOf(scene).join('\n');

describe('a search index', () => {
  it('is no finding while it is ready', () => {
    expect(said({ a: having({}) })).to.equal('');
  });

  it('is an error wherever it has outgrown its memory', () => {
    const full = having({ state: 'over-limit' });
    expect(said({ a: full })).to.match(
      /^error indexes: machine a:6379 .* jobs, whose searches fail.*--index-memory/,
    );
    expect(said({ b: full })).to.match(/^error indexes: machine b:6379 .* would fail after a failover/);
  });

  it('calls for a failover if only the master lacks it', () => {
    const full = having({ state: 'over-limit' });
    expect(said({ a: full, b: having({}) })).to.match(/a:6379 is the master.* b:6379.*SENTINEL FAILOVER/);
    expect(said({ a: full, b: full })).not.to.include('FAILOVER');
  });

  it('is an error after an internal error', () => {
    expect(said({ a: having({ state: 'failed' }) })).to.match(
      /^error indexes: .* internal error in index jobs/,
    );
  });

  it('says what to delete after a crash in one of its documents', () => {
    expect(said({ a: having({ state: 'failed', isQuarantined: true }) })).to.match(
      /^error indexes: .* crashed while indexing a document of index jobs.*delete the key that FT.INFO[^\n]*$/,
    );
  });

  it('is one warning, with the cure, while a document makes its searches fail', () => {
    const blocked = having({ failures: 1, hasOmissions: true });
    expect(said({ a: blocked, b: blocked })).to.match(
      /^warning indexes: index jobs .* searches fail.*change or delete[^\n]*$/,
    );
  });

  it('has its failures noted once for all members', () => {
    const failing = having({ failures: 3, lastFailure: 'Invalid geo string' });
    expect(said({ a: failing, b: failing })).to.match(
      /^note indexes: .* jobs \(3, last: Invalid geo string\).*$/,
    );
  });

  it("has the master's figures in the status, and the progress of a member that builds it", () => {
    const scene = { a: having({}), b: having({ state: 'building', progress: 0.999, documents: 2 }) };
    expect(said(scene)).to.match(/^note indexes: machine b:6379 is building index jobs \(99%/);
    expect(indexesText(statusOf(scene), (text) => text)).to.match(
      /\njobs +7 +900 \w+ +0 +99% built at b:6379\n$/,
    );
  });
});
