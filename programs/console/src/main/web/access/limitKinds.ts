import { count, size, t } from '../text';

/** The names of the limits in the native API. */
export const KINDS = ['requests-per-second', 'bytes-per-second', 'stored-bytes', 'connections', 'watches'] as const;
export type Kind = (typeof KINDS)[number];

export function amount(kind: Kind, value: number): string {
  if (value < 0) return t('limits.unlimited');
  return kind.includes('bytes') ? size(value) : count(value);
}
