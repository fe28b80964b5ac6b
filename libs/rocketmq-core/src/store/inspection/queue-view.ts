import { unescapeName, type FileSystem } from '../../runtime/index.js';
import type { FileReader } from './file-reader.js';
import type { Report } from './finding.js';
import { SegmentsView } from './segments-view.js';

export interface QueueView {
  readonly topic: string;
  readonly queueId: number;
  readonly segments: SegmentsView;
}

/** Finds all consume queues in a folder. */
export function* queueViews(reader: FileReader, folder: string, report?: Report): Generator<QueueView> {
  for (const topic of foldersIn(reader.files, folder)) {
    for (const name of foldersIn(reader.files, `${folder}/${topic}`)) {
      if (/^\d{1,10}$/.test(name)) {
        yield {
          topic: unescapeName(topic),
          queueId: Number(name),
          segments: new SegmentsView(reader, `${folder}/${topic}/${name}`, report),
        };
      }
    }
  }
}

function foldersIn(files: FileSystem, folder: string): string[] {
  return files.listSync(folder).filter((name) => files.statSync(`${folder}/${name}`)?.isDirectory === true);
}
