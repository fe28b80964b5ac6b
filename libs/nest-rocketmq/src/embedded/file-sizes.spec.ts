import { smallFileSizes } from 'rocketmq-core/internal/base';
import { MemoryFileSystem } from 'rocketmq-core/internal/testing';
import { fileSizesFor } from './file-sizes.js';

class DenseDisk extends MemoryFileSystem {
  override statSync(path: string) {
    const status = super.statSync(path);
    return status && { ...status, allocated: status.size };
  }
}

describe('the file sizes of an embedded broker', () => {
  it("are Apache's on a disk with sparse files", () => {
    const files = new MemoryFileSystem();
    expect(fileSizesFor('/data', files)).toEqual({});
    expect(files.listSync('/data')).toEqual([]);
  });

  it('are small on other disks, also after a move to one with sparse files', () => {
    const files = new DenseDisk();
    expect(fileSizesFor('/data', files)).toEqual(smallFileSizes);
    files.makeFolderSync('/data/store');
    expect(fileSizesFor('/data', files.restart())).toEqual(smallFileSizes);
  });

  it('do not change for an existing store', () => {
    const files = new DenseDisk();
    files.makeFolderSync('/data/store');
    expect(fileSizesFor('/data', files)).toEqual({});
  });
});
