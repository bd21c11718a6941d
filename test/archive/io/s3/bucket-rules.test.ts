import { expect } from 'chai';

import { type BucketRules, troublesOf } from '../../../../src/archive/io/s3/bucket-rules.ts';

const NEEDS = { prefix: 'shop/', neededMs: 8 * 86_400_000 };

const rule = (action: string, filter = '', status = 'Enabled'): Partial<BucketRules> => ({
  lifecycle: `<Rule><Filter>${filter}</Filter><Status>${status}</Status>${action}</Rule>`,
});

const transition = (days: number, storageClass: string): string =>
  `<Transition><Days>${days}</Days><StorageClass>${storageClass}</StorageClass></Transition>`;

const EXPIRATION = '<Expiration><Days>30</Days></Expiration>';
const FREES =
  '<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration>' +
  '<Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>';

describe("a bucket's settings", () => {
  const troubles = (rules: Partial<BucketRules>) => troublesOf({ isVersioned: false, ...rules }, NEEDS);

  for (const [what, rules, line] of [
    ['expire objects', rule(EXPIRATION), 'remove its Expiration'],
    ['expire the log', rule(EXPIRATION, '<Prefix>shop/log/</Prefix>'), 'remove its Expiration'],
    ['freeze objects that are needed', rule(transition(1, 'GLACIER')), 'moves objects to GLACIER'],
    ['keep versions for ever', { isVersioned: true }, 'NoncurrentVersionExpiration'],
    ['lock objects beyond the retention', { lock: '<Years>1</Years>' }, 'for 365 days'],
  ] as const)
    it(`are named if they ${what}`, () => {
      expect(troubles(rules)).to.have.length(1);
      expect(troubles(rules)[0]).to.include(line);
    });

  for (const [what, rules] of [
    ['are for another prefix', rule(EXPIRATION, '<Prefix>other/</Prefix>')],
    ['are for tagged objects', rule(EXPIRATION, '<Tag><Key>a</Key></Tag>')],
    ['are disabled', rule(EXPIRATION, '', 'Disabled')],
    ['freeze objects after the retention', rule(transition(30, 'DEEP_ARCHIVE'))],
    ['move objects to a class that can be read at once', rule(transition(1, 'GLACIER_IR'))],
    ['expire old versions and markers', { isVersioned: true, ...rule(FREES) }],
    ['lock objects within the retention', { lock: '<Days>7</Days>' }],
  ] as const)
    it(`do no harm if they ${what}`, () => expect(troubles(rules)).to.deep.equal([]));
});
