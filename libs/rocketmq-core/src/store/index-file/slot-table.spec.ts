import { PAGE_SIZE } from '../../base/index.js';
import { fc } from '../../../test/kit/fast-check.js';
import { INDEX_SLOT_SIZE, slotPosition } from './index-layout.js';
import { SlotTable } from './slot-table.js';

describe('SlotTable', () => {
  const SIZE = 256 * PAGE_SIZE - 100;
  const runSizesAfterChanging = (pages: readonly number[]) => {
    const table = new SlotTable(Buffer.alloc(SIZE));
    for (const page of pages) table.set((page * PAGE_SIZE) / INDEX_SLOT_SIZE, 1);
    return Array.from(table.takeDirty(), ({ bytes }) => bytes.length / PAGE_SIZE);
  };

  it('joins scattered pages into few writes', () => {
    expect(runSizesAfterChanging(Array.from({ length: 128 }, (_, at) => 2 * at))).toEqual([63, 63, 63, 63]);
  });

  it('writes pages that are far apart without those between them', () => {
    expect(runSizesAfterChanging([3, 40, 200])).toEqual([1, 1, 1]);
  });

  it('yields every change, and only once', async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat(SIZE / INDEX_SLOT_SIZE - 1), { maxLength: 60, size: 'max' }), (slots) => {
        const [memory, file] = [Buffer.alloc(SIZE, 1), Buffer.alloc(SIZE, 1)];
        const table = new SlotTable(memory);
        for (const slot of slots) table.set(slot, slot);
        for (const { position, bytes } of table.takeDirty()) bytes.copy(file, position - slotPosition(0));
        expect(file.equals(memory)).toBe(true);
        expect([...table.takeDirty()]).toEqual([]);
      }),
    );
  });
});
