import { patternOf } from './letter-filter.js';

it.each([
  ['threw: order 4711 was declined.', 'threw: order * was declined.'],
  ['no user 3f2b8c1e-aaaa-4bbb-cccc-ddddeeeeffff (ann@example.com)', 'no user * (*)'],
  ['connect ECONNREFUSED 10.0.0.7:5432', 'connect ECONNREFUSED *'],
  ['GET /orders/ord_9xK failed with status code 503', 'GET /orders/* failed with status code 503'],
  ['订单20260301不存在', '订单*不存在'],
])('the pattern of %j is %j', (reason, pattern) => expect(patternOf(reason)).toBe(pattern));
