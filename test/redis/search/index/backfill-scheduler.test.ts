import { expect } from 'chai';

import { documents, SearchingSlave } from '../../../slave/serving/search/searching-slave.ts';

const create = (name: string, prefix: string): string =>
  `FT.CREATE ${name} PREFIX 1 ${prefix} SCHEMA n NUMERIC`;

describe('the builds of several indexes', () => {
  it('run side by side once the first has proved long, at most four of them, and all end', () => {
    const slave = new SearchingSlave({ sliceSteps: 200 });
    const names = ['a', 'b', 'c', 'd', 'e'];
    slave.write(...documents(8_000));
    for (const name of names) {
      slave.write(create(name, 'd:'));
      while (slave.indexNamed(name).segment.end < 1_000) slave.turn();
      expect(slave.indexNamed('a').segment.isFilled).to.equal(name === 'e');
    }
    for (const name of names) expect(slave.say(`FT.SEARCH ${name} * LIMIT 0 0`)).to.deep.equal(['*1 :8000']);
  });

  it('share one scan if they have waited for a short one', () => {
    const slave = new SearchingSlave({ sliceSteps: 10 });
    slave.write(...documents(200));
    for (const name of ['a', 'b', 'c']) {
      slave.write(create(name, 'd:'));
      slave.turn();
    }
    expect(slave.say('FT.SEARCH b * LIMIT 0 0')).to.deep.equal(['*1 :200']);
    expect(slave.indexNamed('c').segment.isFilled).to.equal(true);
  });
});

describe('a small index that is built together with a large one', () => {
  it('answers long before the large one, which still gets each document once', () => {
    const slave = new SearchingSlave({ sliceSteps: 200 });
    slave.write(...documents(4_000), ...documents(3, 's:'), create('large', 'd:'), create('small', 's:'));
    while (!slave.state.replicas[0].table.search || !slave.indexNamed('small').isCurrent) {
      slave.turn();
      slave.state.replicas[0].table.search.indexManager.catchUp(slave.indexNamed('small'), () => false);
    }
    expect(slave.indexNamed('large').segment.end).to.be.below(1_500);
    expect(slave.say('FT.SEARCH large * LIMIT 0 0', 'FT.SEARCH small * LIMIT 0 0').join()).to.equal(
      '*1 :4000,*1 :3',
    );
    expect(slave.indexNamed('large').segment.end).to.equal(4_000);
  });
});
