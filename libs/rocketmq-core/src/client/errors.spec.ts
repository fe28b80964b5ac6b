import { OperationFailed } from '../base/index.js';
import { CallRefused, isNoPermission, levelOfRepeated, SendFailed } from './errors.js';

const refused = (code: number, remark?: string) => new CallRefused('GET_ROUTEINFO_BY_TOPIC', 'h:1', { code, remark });

describe('CallRefused', () => {
  it.each([
    [1, 'name server not ready', true],
    [1, 'another error', false],
    [2, 'busy', true],
    [14, 'closing', true],
    [16, 'no permission', false],
    [1500, 'please go away', true],
  ])('with code %d and remark %s may succeed later: %s', (code, remark, retriable) => {
    expect(refused(code, remark).retriable).toBe(retriable);
  });
});

describe('isNoPermission', () => {
  it('knows the refusal of Apache 5.x and that of 4.9, which has another code', () => {
    const answer4 =
      'org.apache.rocketmq.acl.common.AclException: Check signature failed for accessKey=shop, org.apache.rocketmq.acl.plain.PlainPermissionManager.validate(PlainPermissionManager.java:683)';
    const errors = [refused(16, 'check signature failed.'), refused(1, answer4)];
    expect(errors.map(isNoPermission)).toEqual([true, true]);
    expect(errors[1]).toMatchObject({ responseCode: 16, remark: 'Check signature failed for accessKey=shop' });
  });

  it('also knows a refused message, and no other failure', () => {
    const failed = (responseCode: number) => new SendFailed('', { reason: 'refused', outcome: 'failed', attempts: 1, responseCode });
    expect([failed(16), failed(1), refused(1, 'java.lang.Exception: x'), new Error('x')].map(isNoPermission)).toEqual([
      true,
      false,
      false,
      false,
    ]);
  });
});

describe('levelOfRepeated', () => {
  it('warns of refusals, and not of each request to a broker that does not answer', () => {
    const errors = [refused(16), new OperationFailed('connection', 'lost'), new OperationFailed('timeout', 'late'), new Error('bug')];
    expect(errors.map(levelOfRepeated)).toEqual(['warn', 'debug', 'debug', 'warn']);
  });

  it.each([
    [1, 'java.lang.RuntimeException: message body size exceeded, org.apache.rocketmq.store.MessageExtEncoder.encode', 13, 'maxMessageSize'],
    [13, 'the message is illegal, maybe msg body or properties length not matched. msg body length limit 4194304B', 13, 'maxMessageSize'],
    [3, ' request type 105 not supported', 3, 'set namesrvAddr'],
    [3, ' request type 202 not supported', 3, 'instead of a proxy'],
    [16, 'authorization context is empty.', 3, 'authorization context'],
    [501, 'T-1 does not exit in request process of current broker b', 501, 'static'],
  ])('explain the answer %i "%s" of Apache', (code, remark, responseCode, cause) => {
    expect(new CallRefused('R', 'h:1', { code, remark })).toMatchObject({
      responseCode,
      message: expect.stringContaining(cause) as unknown,
    });
  });
});
