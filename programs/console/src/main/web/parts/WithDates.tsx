import { withDates } from '../text';

/** A text of a member. Its dates are shown in the console's format, and never break across lines. */
export function WithDates(props: { text: string }) {
  const parts = props.text.split(/(\b\d{4}-\d\d-\d\dT[\d:.]+Z)/);
  return <>{parts.map((part, i) => (i % 2 ? <time key={i}>{withDates(part)}</time> : part))}</>;
}
