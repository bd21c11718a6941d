import { expect } from 'chai';

import { awsEndpointOf } from '../../../../src/archive/io/s3/endpoint.ts';

describe('the endpoint of S3 at AWS', () => {
  for (const [region, variant, host] of [
    ['eu-west-1', {}, 's3.eu-west-1.amazonaws.com'],
    ['cn-north-1', { isDualStack: true }, 's3.dualstack.cn-north-1.amazonaws.com.cn'],
    ['eusc-de-east-1', {}, 's3.eusc-de-east-1.amazonaws.eu'],
    ['us-gov-west-1', { isFips: true }, 's3-fips.us-gov-west-1.amazonaws.com'],
    ['us-east-2', { isFips: true, isDualStack: true }, 's3-fips.dualstack.us-east-2.amazonaws.com'],
  ] as const)
    it(`is ${host}`, () => {
      expect(awsEndpointOf(region, variant).host).to.equal(host);
    });
});
