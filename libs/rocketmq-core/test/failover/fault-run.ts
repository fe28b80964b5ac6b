import { messageOf } from '../../src/base/index.js';
import { Machines, type Machine, type MachinesOptions } from './machines.js';
import { SetWatch, until } from './set-watch.js';

/** Clients that keep sending and consuming. */
export interface Load {
  start(watch: SetWatch): Promise<void>;
  /** Whether every sender has an acknowledgement for a send that began after this value of `performance.now()`. */
  goesOnSince(timeMs: number): boolean;
  /** Ends the sending and checks what has arrived. @returns the number of acknowledged messages */
  verify(brokers: readonly string[]): Promise<number>;
  stop(): Promise<void>;
}

/** Several loads as one. Sends go on when they do for all. */
export function together(loads: readonly Load[]): Load {
  return {
    async start(watch) {
      for (const load of loads) await load.start(watch);
    },
    goesOnSince: (timeMs) => loads.every((load) => load.goesOnSince(timeMs)),
    async verify(brokers) {
      const counts = await Promise.all(loads.map((load) => load.verify(brokers)));
      return counts.reduce((sum, count) => sum + count);
    },
    async stop() {
      await Promise.all(loads.map((load) => load.stop()));
    },
  };
}

export interface Fault {
  readonly name: string;
  begin(machine: Machine): unknown;
  heal(machine: Machine): unknown;
}

export type Step = readonly [fault: Fault, victims: 'master' | 'slave' | 'all'];

export const kill: Fault = { name: 'kill', begin: (machine) => machine.end(), heal: (machine) => machine.start() };
export const stop: Fault = { ...kill, name: 'stop', begin: (machine) => machine.end('SIGTERM') };
export const freeze: Fault = {
  name: 'freeze',
  begin: (machine) => machine.signal('SIGSTOP'),
  heal: (machine) => machine.signal('SIGCONT'),
};
/** Clients still reach the machine, so an old master has every chance to acknowledge. */
export const cutOff: Fault = { name: 'cut off', begin: ({ network }) => network.cut(), heal: ({ network }) => network.heal() };
/** The syncs of the broker's files hang, while its process and its network keep running. */
export const stallDisk: Fault = {
  name: 'stall the disk of',
  begin: (machine) => machine.signal('SIGUSR2'),
  heal: (machine) => machine.signal('SIGUSR2'),
};

export const repeated = (times: number, steps: readonly Step[]): Step[] => Array.from({ length: times }, () => steps).flat();

export interface FaultRunOptions extends MachinesOptions {
  readonly steps: readonly Step[];
  readonly newLoad: (namesrvAddr: string) => Load;
}

export interface FaultReport {
  readonly acknowledged: number;
  /** For each kind of step: the times from the fault until every sender went on. */
  readonly outagesMs: Record<string, number[]>;
}

/** Applies one fault after the other under load. The fault of one machine is healed only after the other two have gone on without it. */
export async function runFaults(options: FaultRunOptions): Promise<FaultReport> {
  const machines = new Machines(options);
  const running: { stop(): Promise<void> }[] = [machines];
  try {
    await machines.start();
    const watch = await SetWatch.start(machines.addresses);
    const load = options.newLoad(machines.addresses.namesrvAddr);
    running.unshift(load, watch);
    await watch.inSync(machines.all.length);
    await load.start(watch);
    const outagesMs: FaultReport['outagesMs'] = {};
    for (const step of options.steps) (outagesMs[`${step[0].name} ${step[1]}`] ??= []).push(await apply(step, machines, watch, load));
    const acknowledged = await load.verify(machines.all.map(({ address }) => address));
    await watch.equalLogs(machines.all.map(({ store }) => store));
    return { acknowledged, outagesMs };
  } catch (error) {
    throw new Error(`${messageOf(error)}\n${machines.log.join('\n')}`, { cause: error });
  } finally {
    for (const one of running) await one.stop();
  }
}

async function apply([fault, whom]: Step, machines: Machines, watch: SetWatch, load: Load): Promise<number> {
  const goesOn = (sinceMs = performance.now()) => until('sends go on', () => load.goesOnSince(sinceMs), Boolean);
  await goesOn();
  const { masterAddress, masterEpoch } = await watch.inSync(machines.all.length);
  const ofRole = machines.all.filter(({ address }) => (address === masterAddress) === (whom === 'master'));
  const victims = whom === 'all' ? machines.all : ofRole.slice(-1);
  const heal = () => Promise.all(victims.map((machine) => fault.heal(machine)));
  machines.note(`FAULT ${fault.name} ${whom} ${victims.map(({ name }) => name).join()}`);
  const beganMs = performance.now();
  await Promise.all(victims.map((machine) => fault.begin(machine)));
  if (whom === 'all') await heal();
  await goesOn();
  const outageMs = Math.round(performance.now() - beganMs);
  machines.note(`sends go on after ${outageMs} ms`);
  if (whom !== 'all') await heal();
  const healed = await watch.inSync(machines.all.length);
  // A cut that lets packets through would pass every other check.
  if (fault === cutOff && whom === 'master') expect(healed.masterEpoch).toBeGreaterThan(masterEpoch);
  return outageMs;
}
