import { useEffect, useState } from 'preact/hooks';
import type { StackRun, StackSummary } from '#api';
import { visible } from '../api/bytes';
import { reason } from '../api/gateway';
import { t } from '../text';

/** Something that the user confirms first. */
export interface Action {
  readonly title: string;
  readonly body: string;
  readonly run: () => Promise<unknown>;
}

export function isInterrupted(stack: StackSummary): boolean {
  return stack.journalRecords > 0 && !stack.lock.id;
}

/** How a client names itself, its user, and what it does. */
export function Client({ of }: { of: { who: string; user: string; operation: string } }) {
  const operation = of.operation.replace(/^OperationType/, '').toLowerCase();
  const names = [of.who, of.user].filter(Boolean).join(' · ') || '–';
  return <bdi>{visible(operation ? `${names} (${operation})` : names)}</bdi>;
}

const RUN_COLOURS = { UNKNOWN: '', RUNNING: 'warn', SUCCEEDED: 'good', FAILED: 'bad', INTERRUPTED: 'bad' };

export function RunStatus({ of }: { of: StackRun }) {
  return <span class={RUN_COLOURS[of.status]}>{t(`stacks.status.${of.status}`)}</span>;
}

function colourOf(line: string): string {
  const sign = /^\s*(\+\/-|-\/\+|[-+~]) /.exec(line)?.[1];
  return sign === undefined ? '' : sign === '+' ? 'added' : sign === '-' ? 'removed' : 'changed';
}

/** A plan or the differences of two states. It is loaded again when `version` changes. */
export function PlanText(props: { load: () => Promise<string>; version: unknown }) {
  const [text, setText] = useState<string | null>(null);
  const [failure, setFailure] = useState('');
  useEffect(() => {
    let isOver = false;
    props.load().then(
      (found) => isOver || (setText(found), setFailure('')),
      (error: unknown) => isOver || setFailure(reason(error)),
    );
    return () => void (isOver = true);
  }, [props.version]);
  if (failure) return <p class="failure" role="alert">{failure}</p>;
  if (text === null) return null;
  if (text.trim() === '') return <p class="quiet">{t('stacks.noDifference')}</p>;
  return (
    <pre class="diff plan" tabIndex={0}>
      {text.trim().split('\n').map((line, i) => <span key={i} class={colourOf(line)}>{visible(line) || ' '}</span>)}
    </pre>
  );
}
