import dayjs from 'dayjs';
import { useEffect, useRef, useState } from 'react';
import uPlot from 'uplot';
import 'uplot/dist/uPlot.min.css';
import { useI18n } from '../i18n/index.js';

// Readable on the light and the dark background, so a change of theme needs no new plot.
const colors = { blue: '#6470f0', green: '#14a385', orange: '#e08419' };
const axis: uPlot.Axis = { stroke: '#7b869b', ticks: { show: false }, grid: { stroke: '#7b869b22', width: 1 } };
const height = 190;
const minSpanMs = 60_000;

function timeRange({ data: [times] }: uPlot): uPlot.Range.MinMax {
  const last = times[times.length - 1] ?? Date.now();
  return [Math.min(times[0] ?? last, last - minSpanMs), last];
}

function timeLabels(_plot: uPlot, times: number[]): string[] {
  const pattern = times.every((time) => time % 60_000 === 0) ? 'HH:mm' : 'HH:mm:ss';
  return times.map((time) => dayjs(time).format(pattern));
}

interface TimeChartProps {
  readonly label: string;
  readonly color: keyof typeof colors;
  /** Oldest first. A point without a value is a gap. */
  readonly points: readonly (readonly [timeMs: number, value: number | undefined])[];
}

export function TimeChart({ label, color, points }: TimeChartProps) {
  const { t, format } = useI18n();
  const container = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>(null);
  const [hoveredIndex, setHoveredIndex] = useState(-1);

  useEffect(() => {
    const element = container.current!;
    const font = `11px ${getComputedStyle(element).fontFamily}`;
    const options: uPlot.Options = {
      width: element.clientWidth,
      height,
      ms: 1,
      legend: { show: false },
      cursor: { y: false, drag: { x: false } },
      scales: {
        x: { range: timeRange },
        y: { range: (_plot, _min, max) => [0, Math.max(1, max * 1.15)] },
      },
      axes: [
        { ...axis, font, size: 30, space: 90, grid: { show: false }, values: timeLabels },
        { ...axis, font, values: (_plot, values) => values.map(format.compact) },
      ],
      series: [{}, { stroke: colors[color], fill: `${colors[color]}22`, width: 2, points: { show: false } }],
      hooks: { setCursor: [({ cursor }) => setHoveredIndex(cursor.idx ?? -1)] },
    };
    const created = new uPlot(options, [[], []], element);
    plot.current = created;
    const observer = new ResizeObserver(() => created.setSize({ width: element.clientWidth, height }));
    observer.observe(element);
    return () => {
      observer.disconnect();
      created.destroy();
    };
  }, [color, format]);

  // `color` and `format` create a new plot, which needs the data too.
  useEffect(() => {
    plot.current?.setData([points.map(([time]) => time), points.map(([, value]) => value ?? null)]);
  }, [points, color, format]);

  const hovered = points[hoveredIndex];
  return (
    <div className="chart">
      <div ref={container} role="img" aria-label={`${label}: ${format.number(points.at(-1)?.[1])}`} style={{ height }} />
      {points.filter(([, value]) => value !== undefined).length < 2 && <span className="chart-note">{t.common.collecting}</span>}
      {hovered && (
        <span className="chart-value">
          {format.time(hovered[0])} <strong>{format.number(hovered[1])}</strong>
        </span>
      )}
    </div>
  );
}
