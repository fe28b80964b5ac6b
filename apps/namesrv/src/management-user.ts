import { createHash, timingSafeEqual } from 'node:crypto';
import { namesrvSettings } from 'rocketmq-core/internal/namesrv';

interface Login {
  readonly username: string;
  readonly password: string;
}

/** A name server does not know the users of the brokers, and its own users are super users, whose passwords a monitoring system should not have. */
export const managementUser = {
  ...namesrvSettings.initAuthenticationUser,
  doc: 'A further login for the management port, such as that of Prometheus. It permits no other request. Apache RocketMQ does not have this setting.',
};

const digestOf = ({ username, password }: Login): Buffer =>
  createHash('sha256')
    .update(JSON.stringify([username, password]))
    .digest();

/** @param setting a valid value of `managementUser` */
export const isManagementUser = (login: Login, setting: string): boolean =>
  setting !== '' && timingSafeEqual(digestOf(login), digestOf(JSON.parse(setting) as Login));
