import { useEffect, useState } from 'preact/hooks';
import { api, type BranchDescription, type TransactionDescription } from '#api';
import { visible } from '../api/bytes';
import { ValueView } from '../keys/ValueView';
import { FormDialog } from '../parts/FormDialog';
import { useLoaded } from '../parts/useLoaded';
import { dateTime, t } from '../text';

interface DataProps {
  readonly id: string;
  readonly of: BranchDescription;
  readonly part: 'input' | 'result';
}

/** The input or the result of a branch. The description of a large transaction lacks both, so they are loaded. */
function Data({ id, of, part }: DataProps) {
  const branch = of.spec.name;
  const { value, failure } = useLoaded(async () => (of.shortened
    ? (await api.transactions.get({ id, branch })).branches.find((each) => each.spec.name === branch)
    : of), branch);
  if (!value) return <p class={failure ? 'failure' : 'quiet'}>{failure || t('loading')}</p>;
  return <ValueView value={part === 'input' ? value.spec.input : value.result} />;
}

/** Shows the input or the result of a branch after a click. */
export function BranchData(props: DataProps & { title: string }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <details onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{props.title}</summary>
      {isOpen && <Data {...props} />}
    </details>
  );
}

/** Shows what the participant of a branch would receive, so that a person can do its work. */
export function ResolveDialog(props: {
  transaction: TransactionDescription;
  of: BranchDescription;
  run: (reason: string) => Promise<void>;
  close: () => void;
}) {
  const { summary: { id, state, kind, deadlineMillis }, branches } = props.transaction;
  const { spec } = props.of;
  const [reason, setReason] = useState('');
  const done = branches.filter((each) => each.result.length > 0 || (each.shortened && each.state === 'BRANCH_DONE'));
  const isBackward = state === 'ROLLING_BACK';
  const [wasBackward] = useState(isBackward);
  // A reason for doing the work must not confirm that it was undone.
  useEffect(() => void (isBackward !== wasBackward && setReason('')), [isBackward]);
  const call = isBackward && spec.backward.target ? spec.backward : spec.forward;
  return (
    <FormDialog
      title={t('transactions.resolve')}
      body={t('transactions.resolveBody')}
      action={t('transactions.resolve')}
      run={() => props.run(reason)}
      close={props.close}
    >
      <p>
        <strong>{t(isBackward ? 'resolve.undo' : 'resolve.do', { branch: visible(spec.name) })}</strong>{' '}
        <bdi class="mono">{visible(`${call.target} ${call.action}`)}</bdi>
      </p>
      {isBackward && props.of.state === 'BRANCH_PENDING' && <p class="warn">{t('resolve.unsure')}</p>}
      {isBackward && !wasBackward && <p class="failure" role="alert">{t('resolve.turned')}</p>}
      {!isBackward && kind === 'SAGA' && deadlineMillis > 0 && (
        <p class="warn">{t('resolve.deadline', { time: dateTime(deadlineMillis) })}</p>
      )}
      <h3>{t('resolve.input')}</h3>
      <Data id={id} of={props.of} part="input" />
      {done.map((each) => (
        <BranchData
          key={each.spec.name}
          title={t('resolve.result', { branch: visible(each.spec.name) })}
          id={id}
          of={each}
          part="result"
        />
      ))}
      {!isBackward && branches.some((each) => each.spec.after.includes(spec.name)) && <p>{t('resolve.noResult')}</p>}
      <label>
        {t('transactions.reason')}
        <input required autocomplete="off" value={reason} onInput={(event) => setReason(event.currentTarget.value)} />
      </label>
    </FormDialog>
  );
}
