import { computed, effect, signal } from '../signals';
import { en } from './en';
import { zh } from './zh';

/** The texts of the console, by language. */
export type Text = keyof typeof en;
export type Language = 'en' | 'zh';

const KEPT = 'althing.language';
const kept = localStorage.getItem(KEPT);

export const language = signal<Language>(
  kept === 'en' || kept === 'zh' ? kept : navigator.language.startsWith('zh') ? 'zh' : 'en',
);

const words = computed<Record<Text, string>>(() => (language.value === 'zh' ? zh : en));

effect(() => {
  document.documentElement.lang = language.value === 'zh' ? 'zh-CN' : 'en';
  localStorage.setItem(KEPT, language.value);
});

const PLACEHOLDER = /\{(\w+)(?:\|([^|}]*)\|([^|}]*))?\}/g;

/**
 * @param values replace the placeholders, such as `{name}`. A placeholder such as `{count|key|keys}` becomes its first
 *     wording if the value is 1, and otherwise its second.
 */
export function t(text: Text, values: Record<string, string | number> = {}): string {
  return words.value[text].replace(PLACEHOLDER, (all, name: string, one?: string, many = '') => {
    if (!(name in values)) return all;
    const value = String(values[name]);
    return one === undefined ? value : value === '1' ? one : String(many);
  });
}

export function count(value: number): string {
  return value.toLocaleString(language.value === 'zh' ? 'zh-CN' : 'en-US');
}

/** Formats a number of events per second. */
export function rate(value: number): string {
  if (value > 0 && value < 0.05) return '< 0.1';
  return value < 10 && value > 0 ? value.toFixed(1) : count(Math.round(value));
}

const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];

export function size(bytes: number): string {
  let value = bytes;
  let unit = 0;
  while (value >= 1024 && unit < UNITS.length - 1) {
    value /= 1024;
    unit++;
  }
  return `${unit === 0 ? value : value.toFixed(1)} ${UNITS[unit] ?? ''}`;
}

/** Formats seconds in a suitable unit. */
export function duration(seconds: number): string {
  if (!Number.isFinite(seconds)) return '–';
  const [s, min, h, d] = language.value === 'zh' ? ['秒', '分钟', '小时', '天'] : ['s', 'min', 'h', 'd'];
  if (seconds === 0) return `0 ${s}`;
  if (seconds < 0.001) return `${(seconds * 1e6).toFixed(0)} µs`;
  if (seconds < 1) return `${(seconds * 1e3).toFixed(seconds < 0.01 ? 2 : 0)} ms`;
  if (seconds < 60) return `${Number(seconds.toFixed(seconds < 10 ? 1 : 0))} ${s}`;
  if (seconds < 3600) return inTwoUnits(seconds, 60, min, s);
  return seconds < 86_400 ? inTwoUnits(seconds / 60, 60, h, min) : inTwoUnits(seconds / 3600, 24, d, h);
}

/** Formats an amount of a small unit, of which `ratio` make a large one: `2 h 5 min`, or `2 h` if that is exact. */
function inTwoUnits(amount: number, ratio: number, large: string, small: string): string {
  const whole = `${Math.floor(amount / ratio)} ${large}`;
  return amount % ratio === 0 ? whole : `${whole} ${Math.floor(amount % ratio)} ${small}`;
}

/** The console's one format of a moment, in both languages: `2027-01-04 21:19:14`, in the browser's time zone. */
export function dateTime(millis: number): string {
  return new Date(millis).toLocaleString('sv-SE');
}

/** Shows the dates in a text of a member, which are in ISO 8601, in the console's format. */
export function withDates(text: string): string {
  return text.replace(/\b\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z/g, (iso) => dateTime(Date.parse(iso)));
}

/** The time of day of `dateTime`, for the axes of charts. */
export function clockTime(millis: number): string {
  return dateTime(millis).slice(-'00:00:00'.length);
}
