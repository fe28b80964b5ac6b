/**
 * Items that come and go with each call. A Set would replace its table again and again, and V8 chains the replaced tables: once one of them is in the
 * old generation, all later items outlive the cheap collections.
 */
export class Roster<T> {
  private readonly places: (T | undefined)[] = [];
  private readonly free: number[] = [];

  get size(): number {
    return this.places.length - this.free.length;
  }

  /** @returns its place, to be given to `remove` once */
  add(item: T): number {
    const place = this.free.pop() ?? this.places.length;
    this.places[place] = item;
    return place;
  }

  remove(place: number): void {
    this.places[place] = undefined;
    this.free.push(place);
  }

  items(): T[] {
    return this.places.filter((item) => item !== undefined);
  }
}
