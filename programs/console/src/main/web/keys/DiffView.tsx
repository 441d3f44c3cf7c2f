import { t } from '../text';
import { diff, type Line } from './diff';

const AROUND = 3;
const SIGNS = { same: ' ', added: '+', removed: '−' } as const;

/** The changed lines with some context; null marks omitted lines. */
function shortened(lines: readonly Line[]): (Line | null)[] {
  const near = new Uint8Array(lines.length);
  lines.forEach((line, i) => {
    if (line.kind !== 'same') near.fill(1, Math.max(0, i - AROUND), i + AROUND + 1);
  });
  const shown: (Line | null)[] = [];
  lines.forEach((line, i) => {
    if (near[i]) shown.push(line);
    else if (shown.length === 0 || shown.at(-1) !== null) shown.push(null);
  });
  return shown;
}

export function DiffView(props: { before: string; after: string }) {
  if (props.before === props.after) return <p class="quiet">{t('diff.same')}</p>;
  // A value that was created or deleted has no empty line on its other side.
  const lines = diff(props.before, props.after)
    .filter(({ kind }) => !(kind === 'removed' && !props.before) && !(kind === 'added' && !props.after));
  return (
    <pre class="diff">
      {shortened(lines).map((line, i) =>
        line === null ? (
          <span key={i} class="skipped">{'⋯\n'}</span>
        ) : (
          <span key={i} class={line.kind}>{`${SIGNS[line.kind]} ${line.text}\n`}</span>
        ),
      )}
    </pre>
  );
}
