import { expect } from 'chai';

import { decodeReply } from '../../../../src/redis/resp/decoder.ts';
import { encodeReply } from '../../../../src/redis/resp/writer.ts';
import { searchModel } from '../model.ts';

function modelWith(overrides = {}) {
  const model = Object.assign(searchModel(), overrides);
  return (line: string) =>
    decodeReply(encodeReply(model.answer(line.split(' ').map((arg) => Buffer.from(arg, 'latin1'))), 2));
}

describe('the vector fields of Redis 8', () => {
  for (const [type, metric, distance] of [
    ['INT8', 'L2', 6 ** 2 + 4 ** 2],
    ['UINT8', 'L2', 250 ** 2 + 4 ** 2],
    ['INT8', 'IP', 1 + 9],
    ['INT8', 'COSINE', 1 + 3 / 5],
  ] as const)
    it(`measure ${type} by ${metric}`, () => {
      const ask = modelWith();
      ask(`FT.CREATE i SCHEMA v VECTOR HNSW 6 TYPE ${type} DIM 2 DISTANCE_METRIC ${metric}`);
      ask('HSET d v \xfd\x04');
      const reply = ask('FT.SEARCH i *=>[KNN\t1\t@v\t$q\tAS\td] RETURN 1 d PARAMS 2 q \x03\x00 DIALECT 2');
      expect(Number(reply[2][1])).to.be.closeTo(distance, 1e-6);
    });

  it('take only integers of their range from JSON', () => {
    const ask = modelWith();
    ask('FT.CREATE i ON JSON SCHEMA $.v AS v VECTOR FLAT 6 TYPE INT8 DIM 2 DISTANCE_METRIC L2');
    ask('JSON.MSET whole $ {"v":[-1,2]} broken $ {"v":[0.5,0.9]} large $ {"v":[0,128]}');
    expect(ask('FT.SEARCH i * NOCONTENT').join()).to.equal('1,whole');
  });

  it('may ask for the compression of an HNSW graph, which is not kept', () => {
    const ask = modelWith();
    const create = (more: string) =>
      ask(`FT.CREATE i SCHEMA v VECTOR HNSW 10 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2 ${more}`);
    expect(create('COMPRESSION LVQ8 M 8').text).to.include('COMPRESSION');
    create('COMPRESSION SQ8 TRAINING_THRESHOLD 0');
    expect(ask('FT._CATALOG').join()).to.include('HNSW').and.not.include('SQ8');
  });

  const VAMANA = 'FT.CREATE i SCHEMA v VECTOR SVS-VAMANA 10 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2';

  it('keep the shape of an SVS-VAMANA graph, and take its query options', () => {
    const ask = modelWith();
    ask(`${VAMANA} COMPRESSION LeanVec4x8 GRAPH_MAX_DEGREE 41`);
    expect(ask('FT._CATALOG').join()).to.include('GRAPH_MAX_DEGREE,41,CONSTRUCTION_WINDOW_SIZE,200');
    const search = (option: string) =>
      ask(`FT.SEARCH i *=>[KNN\t1\t@v\t$q\t${option}\t9] PARAMS 2 q AAAA DIALECT 2`);
    expect(search('SEARCH_WINDOW_SIZE')).to.deep.equal([0]);
    expect(search('EF_RUNTIME').text).to.include('Invalid option');
  });
});
