export const credentials = { accessKey: 'operator', secretKey: 'secret-of-the-operator' };
export const conf = {
  authenticationEnabled: true,
  authorizationEnabled: true,
  initAuthenticationUser: JSON.stringify({ username: credentials.accessKey, password: credentials.secretKey }),
  innerClientAuthenticationCredentials: JSON.stringify(credentials),
  updateBrokerConfigEnable: true,
  traceTopicEnable: true,
  transactionTimeOut: 500,
  transactionCheckInterval: 500,
  transactionCheckMax: 2,
};
export const apacheConf = {
  ...conf,
  authenticationMetadataProvider: 'org.apache.rocketmq.auth.authentication.provider.LocalAuthenticationMetadataProvider',
  authorizationMetadataProvider: 'org.apache.rocketmq.auth.authorization.provider.LocalAuthorizationMetadataProvider',
};
