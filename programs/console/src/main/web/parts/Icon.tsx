/** A line drawing beside a text that says the same. */
export function Icon(props: { path: string }) {
  return <svg class="icon" viewBox="0 0 16 16" aria-hidden="true"><path d={props.path} /></svg>;
}
