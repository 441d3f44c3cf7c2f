import { signal } from '../signals';
import { clockTime, duration } from '../text';

/** The current time, updated once a second, for all components that show an age. */
export const second = signal(Date.now());
window.setInterval(() => {
  if (!document.hidden) second.value = Date.now();
}, 1_000);

export function Age(props: { millis: number }) {
  const age = Math.max(0, (second.value - props.millis) / 1_000);
  return <time title={new Date(props.millis).toISOString()}>{`${clockTime(props.millis)} (${duration(age)})`}</time>;
}
