// Numbers, sizes and times as text.

export const NONE = '–';
const RANGES_SHOWN = 12;

export const number = value =>
  (Number.isFinite(value) ? value.toLocaleString('en', {maximumFractionDigits: value < 10 ? 1 : 0}) : NONE);

export const millis = micros => (Number.isFinite(micros) ? `${number(micros / 1000)} ms` : NONE);

export function bytes(value) {
  if (!Number.isFinite(value)) {
    return NONE;
  }
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, value)) / 10));
  return `${number(value / 1024 ** power)} ${units[power]}`;
}

export function duration(seconds) {
  const [size, unit] = [[86400, 'd'], [3600, 'h'], [60, 'min']].find(([s]) => seconds >= 2 * s) ?? [1, 's'];
  return `${Math.max(0, Math.floor(seconds / size))} ${unit}`;
}

/** An ISO time in UTC, in a form that `quorate restore --at` accepts. */
export const time = iso => (iso ? iso.replace(/\.\d+Z$/, 'Z') : NONE);

export const age = iso => duration((Date.now() - Date.parse(iso)) / 1000);

/** An ISO duration such as `PT1H30M` as `1h30m`. */
export const interval = iso => iso.replace(/[PT]/g, '').toLowerCase();

/** Numbers as `1-4, 9`; of many, only the first. */
export function ranges(numbers) {
  const runs = [];
  for (const one of numbers.toSorted((a, b) => a - b)) {
    if (runs.at(-1)?.[1] === one - 1) {
      runs.at(-1)[1] = one;
    } else {
      runs.push([one, one]);
    }
  }
  const texts = runs.map(([first, last]) => (first === last ? `${first}` : `${first}-${last}`));
  return texts.slice(0, RANGES_SHOWN).join(', ') + (texts.length > RANGES_SHOWN ? `, … ${texts.at(-1)}` : '');
}
