import type { Metric } from 'rocketmq-core/broker';
import { joinInSlices, SystemClock } from 'rocketmq-core/internal/runtime';

type Labels = Metric['samples'][number]['labels'];

const PIECE_LENGTH = 64 * 1024;

/**
 * Prints metrics in version 0.0.4 of the text format of Prometheus. It does not use prom-client, which would pause the broker while it loads,
 * and would hash the labels of each sample only to print them again.
 */
export const metricsText = (metrics: readonly Metric[]): Promise<Buffer> => joinInSlices(new SystemClock(), piecesOf(metrics));

function* piecesOf(metrics: readonly Metric[]): Iterable<Buffer> {
  let text = '';
  for (const [index, { name, help, type, samples }] of metrics.entries()) {
    text += `${index === 0 ? '' : '\n'}# HELP ${name} ${help.replace(/[\\\n]/g, escaped)}\n# TYPE ${name} ${type}\n`;
    if (samples.length === 0) text += `${name} 0\n`;
    for (const { labels, value } of samples) {
      text += `${name}${labelsText(labels)} ${valueText(value)}\n`;
      if (text.length < PIECE_LENGTH) continue;
      yield Buffer.from(text);
      text = '';
    }
  }
  yield Buffer.from(text);
}

function labelsText(labels: Labels): string {
  let text = '';
  for (const [name, value] of labels) text += `${text === '' ? '{' : ','}${name}="${value.replace(/["\\\n]/g, escaped)}"`;
  return text === '' ? '' : `${text}}`;
}

const escaped = (character: string): string => (character === '\n' ? '\\n' : `\\${character}`);
const valueText = (value: number): string => (Math.abs(value) === Infinity ? `${value > 0 ? '+' : '-'}Inf` : String(value));
