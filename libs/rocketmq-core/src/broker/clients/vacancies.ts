import type { SubscriptionData } from '../../protocol/index.js';
import { SubscriptionParties, type Party, type Release } from './subscription-parties.js';

/** The members of a saved party that have not reconnected yet. They keep their party even if its other members return and then leave. */
interface Absentees {
  readonly subscriptions: readonly SubscriptionData[];
  readonly clientIds: Set<string>;
  release: Release | undefined;
}

/** Remembers the subscriptions of members that are expected to return, so that their messages are not skipped in the meantime. */
export class Vacancies {
  /** The vacant parties of the groups that have no member. Any other group has them in its `SubscriptionParties`. */
  private readonly ofEmptyGroups = new Map<string, Map<string, Party>>();
  private readonly absentees = new Map<string, Set<Absentees>>();

  /** The groups that have vacant parties but no member. */
  groupNames(): string[] {
    return [...this.ofEmptyGroups.keys()];
  }

  /** Empty for a group that has a member. */
  partiesOf(groupName: string): Party[] {
    return [...(this.ofEmptyGroups.get(groupName)?.values() ?? [])];
  }

  /** Before the first connection: members with these subscriptions were connected when the broker last ran. */
  expect(groupName: string, subscriptions: readonly SubscriptionData[], clientIds: readonly string[]): Release {
    const parties = new SubscriptionParties(this.ofEmptyGroups.get(groupName));
    this.ofEmptyGroups.set(groupName, parties.vacant);
    const absent = { subscriptions, clientIds: new Set(clientIds), release: parties.expect(subscriptions) };
    const all = this.absentees.get(groupName) ?? new Set();
    this.absentees.set(groupName, all.add(absent));
    return () => {
      if (all.delete(absent) && all.size === 0) this.absentees.delete(groupName);
      return absent.release?.() === true;
    };
  }

  /** Hands the vacant parties over to a group that gets its first member. */
  take(groupName: string): Map<string, Party> | undefined {
    const vacant = this.ofEmptyGroups.get(groupName);
    this.ofEmptyGroups.delete(groupName);
    return vacant;
  }

  /** Takes the vacant parties over from a group that has lost its last member. */
  keep(groupName: string, { vacant }: SubscriptionParties): void {
    if (vacant.size > 0) this.ofEmptyGroups.set(groupName, vacant);
  }

  memberJoined(groupName: string, clientId: string): void {
    for (const { clientIds } of this.absentees.get(groupName) ?? []) clientIds.delete(clientId);
  }

  /** The member may have been the last connected one of a party that still has absentees. */
  memberLeft(groupName: string, parties: SubscriptionParties): void {
    for (const absent of this.absentees.get(groupName) ?? [])
      if (absent.clientIds.size > 0) absent.release = parties.expect(absent.subscriptions) ?? absent.release;
  }

  partyReleased(groupName: string): void {
    if (this.ofEmptyGroups.get(groupName)?.size === 0) this.ofEmptyGroups.delete(groupName);
  }
}
