import { signal } from '../signals';
import { dateTime, duration, t } from '../text';

/** The current time, updated once a second, for all components that show an age. */
export const second = signal(Date.now());
window.setInterval(() => {
  if (!document.hidden) second.value = Date.now();
}, 1_000);

/** A moment in the console's one format. Its tooltip has the time in UTC, as logs have it. */
export function Time(props: { millis: number }) {
  return <time title={new Date(props.millis).toISOString()}>{dateTime(props.millis)}</time>;
}

/** A moment of the past, and how long ago it was. */
export function Age(props: { millis: number }) {
  const seconds = Math.max(0, Math.floor((second.value - props.millis) / 1_000));
  return <><Time millis={props.millis} /> <small class="age">{t('ago', { time: duration(seconds) })}</small></>;
}
