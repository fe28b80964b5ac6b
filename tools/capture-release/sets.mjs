// Has three brokers and three controllers of a release write a replica set through several changes of master, once stopped and once killed.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { controllerSettings, PATIENT_REPLICA, ReplicaSet, ROOT, SET, startClient } from './cluster.mjs';
import { fillStore, fillUsers } from './fill.mjs';
import { observeSet } from './observe-set.mjs';
import { coreOf, startProgram } from './programs.mjs';
import { BROKER, imagesOf, SAVED_AFTER_MS } from './stores.mjs';

/** A reopened set calls the addresses that its controllers have saved. The tests listen on 127.0.0.1, so no server of theirs gets these calls. */
const BROKER_HOST = '127.0.0.2';
/** Since format 4, the manual sets up a replica set with property checksums. Only a replica with ASYNC_FLUSH writes the file `replicaBootId`. */
const SET_CONFIG = { enabledAppendPropCRC: true, flushDiskType: 'ASYNC_FLUSH' };
const QUEUE = { topic: 'epochs', brokerName: SET.brokerName, queueId: 0 };

class RunningSet {
  brokers = [];

  constructor(clone, core, folder) {
    Object.assign(this, { clone, core, folder });
  }

  async start() {
    const addresses = [];
    while (addresses.length < 3) addresses.push(`127.0.0.1:${await this.core.testing.freeListenPort()}`);
    const settings = controllerSettings(addresses, (at) => join(this.folder, `namesrv-${at}`));
    this.nameServers = await Promise.all(settings.map((one) => startProgram(this.clone, 'namesrv', { ...one, managementPort: -1 })));
    this.connection = { namesrvAddr: this.nameServers.map(({ address }) => address).join(';'), credentials: ROOT };
    this.instance = await startClient(this.core, this.connection);
    this.set = new ReplicaSet(this.core, this.instance, addresses.join(';'));
    // One after the other, so that `broker-0` has id 1, and so on.
    for (const at of [0, 1, 2]) await this.startBroker(at);
    await this.elect(0);
  }

  async startBroker(at) {
    const cluster = { namesrvAddr: this.connection.namesrvAddr, controllerAddr: this.set.controllerAddr };
    const place = { bindAddress: BROKER_HOST, storePathRootDir: join(this.folder, `broker-${at}`) };
    this.brokers[at] = await startProgram(this.clone, 'broker', { ...BROKER, ...PATIENT_REPLICA, ...SET_CONFIG, ...cluster, ...place });
    await this.set.idOf(this.brokers[at].address);
  }

  inSync(places = [0, 1, 2]) {
    return this.set.inSync(places.map((at) => this.brokers[at].address));
  }

  async elect(at) {
    await this.set.elect(this.brokers[at].address);
    await this.inSync();
  }

  /** Sends with a new client, whose route has the present master. @returns a function that sends another message with it */
  async send(body) {
    await this.sender?.shutdown(0);
    this.sender = await startClient(this.core, this.connection);
    const producer = this.sender.producer({ group: 'shop', sendMsgTimeoutMs: 60_000, retryTimesWhenSendFailed: 0 });
    await producer.start();
    const send = async (text) => {
      const { status } = await producer.send({ topic: QUEUE.topic, body: text }, { queue: QUEUE });
      if (status !== 'SEND_OK') throw new Error(`${text} was answered with ${status}`);
    };
    await send(body);
    return send;
  }

  /** Leaves `broker-1` dead with a message at the end of its log that no slave has. Only the epochs tell where it must cut that log. */
  async loseMaster(send) {
    const [first, master, third] = this.brokers;
    const endOfLog = async () => (await this.instance.admin().replication.epochs(master.address)).maxOffset;
    const before = await endOfLog();
    for (const slave of [first, third]) slave.freeze();
    const failed = send('never-acknowledged').catch(() => undefined);
    await this.set.eventually('the master has written the message', endOfLog, (end) => end > before);
    for (const broker of [master, first, third]) await broker.end('SIGKILL');
    await Promise.all([this.sender.shutdown(0), failed]);
    for (const at of [0, 2]) await this.startBroker(at);
    await this.inSync([0, 2]);
  }

  async end(signal) {
    await Promise.all([this.instance.shutdown(0), this.sender.shutdown(0)]);
    for (const servers of [this.brokers, this.nameServers]) await Promise.all(servers.map((server) => server.end(signal)));
  }
}

/** @returns the text or bytes of each file to keep, by its name */
export async function setsOf(clone) {
  const core = await coreOf(clone);
  const write = async (folder, signal) => {
    const running = new RunningSet(clone, core, folder);
    await running.start();
    const admin = running.instance.admin();
    await admin.topics.createOrUpdate({ topic: QUEUE.topic, readQueueNums: 1, writeQueueNums: 1 });
    await running.send('of-the-first-master');
    await fillStore(core, running.connection);
    await fillUsers(admin);
    await sleep(SAVED_AFTER_MS);
    await running.elect(1);
    const send = await running.send('of-the-second-master');
    await (signal === 'SIGKILL' ? running.loseMaster(send) : running.elect(2));
    await running.send('of-the-third-master');
    await sleep(SAVED_AFTER_MS);
    const { masterEpoch } = await running.set.state();
    const bootId = readFileSync(join(folder, 'broker-0/replicaBootId'), 'utf8');
    await running.end(signal);
    return { masterEpoch, bootId, config: SET_CONFIG };
  };
  return imagesOf(core, write, observeSet);
}
