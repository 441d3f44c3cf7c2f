import { withDates } from '../text';

/** A text of a member, which marks commands with backticks. */
export function WithCode(props: { text: string }) {
  return <>{props.text.split('`').map((part, i) => (i % 2 ? <code key={i}>{part}</code> : withDates(part)))}</>;
}
