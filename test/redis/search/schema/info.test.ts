import { expect } from 'chai';

import { encodeReply } from '../../../../src/redis/resp/writer.ts';
import { infoAfter } from '../../../support/search-catalogs.ts';

const sent = (creation: string, protocol: 2 | 3): string =>
  encodeReply(infoAfter(creation), protocol)
    .toString('latin1')
    .replace(/\$\d+\r\n|\+/g, '')
    .replaceAll('\r\n', ' ');

describe('FT.INFO', () => {
  const creation = 'FT.CREATE i PREFIX 1 a: SCHEMA t TEXT NOSTEM SORTABLE';

  it('begins with the entries that clients read by position', () => {
    expect(sent(creation, 2)).to.include(
      '*68 index_name i index_options *0 index_definition *6 key_type HASH prefixes *1 a: default_score 1 ' +
        'attributes *1 *10 identifier t attribute t type TEXT WEIGHT 1 SORTABLE NOSTEM num_docs :0',
    );
  });

  it('lists the flags of a field apart in RESP3', () => {
    expect(sent(creation, 3)).to.include(
      '%5 identifier t attribute t type TEXT WEIGHT ,1 flags *2 SORTABLE NOSTEM',
    );
  });

  it('gives back any bytes of a name', () => {
    expect(encodeReply(infoAfter('FT.CREATE \xff\r\n SCHEMA t TAG'), 2).toString('latin1')).to.include(
      '$3\r\n\xff\r\n\r\n',
    );
  });
});
