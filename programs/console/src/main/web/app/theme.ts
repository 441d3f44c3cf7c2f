import { effect, signal } from '../signals';

/** The colour theme, stored in the browser. */
export type Theme = 'system' | 'light' | 'dark';

const KEPT = 'althing.theme';
const kept = localStorage.getItem(KEPT);

export const theme = signal<Theme>(kept === 'light' || kept === 'dark' ? kept : 'system');

/** Counts the changes of the theme, for components that draw on a canvas. */
export const redraw = signal(0);

effect(() => {
  if (theme.value === 'system') {
    document.documentElement.removeAttribute('data-theme');
  } else {
    document.documentElement.dataset['theme'] = theme.value;
  }
  localStorage.setItem(KEPT, theme.value);
  redraw.value = redraw.peek() + 1;
});

export function nextTheme(): void {
  theme.value = theme.value === 'system' ? 'light' : theme.value === 'light' ? 'dark' : 'system';
}
