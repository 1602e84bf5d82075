// The geometry of a chart, in pixels.

export interface Scale {
  left: number;
  right: number;
  top: number;
  bottom: number;
  /** The width that each time has. */
  slot: number;
  ticks: number[];
  x: (index: number) => number;
  y: (value: number) => number;
}

/** The smallest of 1, 2, 5, 10, 20, … that is at least `value`. */
function roundUp(value: number): number {
  const power = 10 ** Math.floor(Math.log10(value));
  return power * ([1, 2, 5].find((factor) => factor * power >= value) ?? 10);
}

/** Two to six round values around `lowest` and `highest`, never less than 1 apart. */
export function ticksUpTo(highest: number, lowest = 0): number[] {
  const step = roundUp(Math.max((highest - lowest) / 4, 1));
  const first = Math.floor(lowest / step);
  const count = Math.max(Math.ceil(highest / step) - first, 1);
  return Array.from({ length: count + 1 }, (_, index) => (first + index) * step);
}

/** In minutes: distances between labels that a clock or a calendar makes round. */
const LABEL_DISTANCES = [1, 2, 5, 10, 15, 30, 60, 120, 180, 360, 720, 1440, 2880, 7200, 20_160];

/** The round times among `times`, at least `places` apart. */
export function labelledTimes(times: readonly number[], places: number): number[] {
  const [first = 0, second = first] = times;
  const least = ((second - first) * Math.max(places, 1)) / 60;
  const minutes = LABEL_DISTANCES.find((distance) => distance >= least) ?? least;
  const zone = new Date(first * 1000).getTimezoneOffset();
  const period = (at: number): number => Math.floor((at / 60 - zone) / minutes);
  return times.filter((at) => period(at) !== period(at - (second - first)));
}

export interface Size {
  width: number;
  height: number;
}

export function scaleOf(size: Size, count: number, ticks: number[], labelLength: number): Scale {
  // The chart is 11 rem high, and margins grow with the text on a wall screen.
  const rem = size.height / 11;
  const left = (labelLength * 0.45 + 0.75) * rem;
  const top = 0.6 * rem;
  const bottom = size.height - 1.5 * rem;
  const slot = Math.max(size.width - left, 0) / Math.max(count, 1);
  const [lowest, highest] = [Math.min(...ticks), Math.max(...ticks)];
  return {
    left,
    right: size.width,
    top,
    bottom,
    slot,
    ticks,
    x: (index) => left + (index + 0.5) * slot,
    y: (value) => bottom - ((value - lowest) / (highest - lowest)) * (bottom - top),
  };
}
