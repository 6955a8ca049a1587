import { isDatedAhead } from '../facts/time/wall-clock.ts';

/** 950 → `950 B`, 1234567 → `1.2 MB`. */
export function formatBytes(bytes: number): string {
  if (bytes < 1000) return `${bytes} B`;
  const names = ['kB', 'MB', 'GB', 'TB'];
  let value = bytes;
  let name = '';
  for (const next of names) {
    if (value < 1000) break;
    value /= 1000;
    name = next;
  }
  return `${value < 10 ? value.toFixed(1) : Math.round(value)} ${name}`;
}

/** 0.0123 → `12 ms`, 3.21 → `3.2 s`, 125 → `2 min 5 s`, 90000 → `1 d 1 h`. */
export function formatSeconds(seconds: number): string {
  if (seconds < 1) return `${Math.round(seconds * 1000)} ms`;
  if (seconds < 10) return `${seconds.toFixed(1)} s`;
  if (seconds < 60) return `${Math.round(seconds)} s`;
  const units: readonly (readonly [number, string])[] = [
    [86_400, 'd'],
    [3_600, 'h'],
    [60, 'min'],
    [1, 's'],
  ];
  const first = units.findIndex(([size]) => seconds >= size);
  let remainder = Math.round(seconds);
  const words = units.slice(first, first + 2).map(([size, name]) => {
    const count = Math.floor(remainder / size);
    remainder -= count * size;
    return count === 0 ? '' : `${count} ${name}`;
  });
  return words.filter((word) => word !== '').join(' ');
}

/** `2026-11-22 03:11:07Z` */
export function formatTime(rfc3339: string): string {
  return rfc3339.replace('T', ' ').replace(/\.\d+(?=Z)/, '');
}

/** Formats the time since `rfc3339` and appends `suffix`. Returns `ifAhead` for a future date. `now` is in Unix ms. */
export function formatAge(rfc3339: string, now: number, ifAhead = 'an unknown time', suffix = ''): string {
  if (isDatedAhead(rfc3339, now)) return ifAhead;
  return `${formatSeconds(Math.max(0, now - Date.parse(rfc3339)) / 1000)}${suffix}`;
}

export const formatAgo = (time: string, now: number): string => formatAge(time, now, 'in the future', ' ago');

/** 1234567 → `1,234,567` */
export function formatCount(count: number): string {
  return String(count).replace(/\B(?=(\d{3})+$)/g, ',');
}
