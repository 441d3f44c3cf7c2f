import { useEffect, useRef, useState } from 'preact/hooks';
import {
  api, type BranchDescription, type BranchState, type TransactionDescription, type TransactionSummary,
} from '#api';
import { textOrHex, visible } from '../api/bytes';
import { reason } from '../api/gateway';
import { Age, second } from '../parts/Age';
import { InputDialog } from '../parts/InputDialog';
import { useRefresh } from '../parts/useRefresh';
import { count, dateTime, duration, t } from '../text';
import { BranchData, ResolveDialog } from './ResolveDialog';
import { Timeline } from './Timeline';

const FOLLOW_MILLIS = 1_000;

const COLOURS: Record<BranchState, string> = {
  BRANCH_PENDING: '', BRANCH_DONE: 'good', BRANCH_REFUSED: 'bad', BRANCH_UNDONE: 'warn', BRANCH_SKIPPED: 'quiet',
  BRANCH_RESOLVED: 'warn',
};

/** What an operator is about to do. */
type Action = 'commit' | 'rollback' | { readonly branch: string };

function isOver(of: TransactionSummary): boolean {
  return of.endedMillis > 0;
}

function NextCall(props: { of: BranchDescription }) {
  const { dueMillis } = props.of;
  if (dueMillis === 0) return <>–</>;
  const seconds = (dueMillis - second.value) / 1_000;
  return <>{seconds > 0 ? t('transactions.in', { time: duration(seconds) }) : t('transactions.now')}</>;
}

function BranchRow(props: { id: string; of: BranchDescription; isBackward: boolean; finish: () => void }) {
  const { of } = props;
  const { spec } = of;
  const call = props.isBackward && spec.backward.target ? spec.backward : spec.forward;
  return (
    <tr data-branch={spec.name}>
      <td class="mono">
        <bdi>{visible(spec.name)}</bdi>
        {spec.after.length > 0 && (
          <small class="quiet"> {t('transactions.after', { names: spec.after.map(visible).join(', ') })}</small>
        )}
      </td>
      <td>
        <span class={of.stuck ? 'bad' : COLOURS[of.state]}>
          {t(`branch.${of.state}`)}{of.stuck && `, ${t('transactions.stuck')}`}
        </span>
      </td>
      <td class="mono">
        <bdi>{visible(call.target) || '–'}</bdi>
        {call.action && <small class="quiet"> {visible(call.action)}</small>}
        {(spec.input.length > 0 || of.shortened) && (
          <BranchData title={t('resolve.input')} id={props.id} of={of} part="input" />
        )}
      </td>
      <td class="number">{count(of.failures)}</td>
      <td><NextCall of={of} /></td>
      <td>
        <bdi>{visible(of.answer)}</bdi>
        <div class="quiet mono"><bdi>{visible(textOrHex(of.result).slice(0, 200))}</bdi></div>
        {of.locks.length > 0 && (
          <div class="quiet">{t('transactions.locks', { names: of.locks.map(visible).join(', ') })}</div>
        )}
      </td>
      <td class="actions">
        {of.dueMillis > 0 && (
          <button type="button" class="danger" onClick={props.finish}>{t('transactions.resolve')}</button>
        )}
      </td>
    </tr>
  );
}

/** When it began, what was decided, and when it ended. */
function Course(props: { of: TransactionSummary }) {
  const { of } = props;
  return (
    <ol data-test="course">
      <li>
        {t('transactions.began')} <Age millis={of.beganMillis} />{' '}
        {of.user && <bdi>{t('configs.by', { user: visible(of.user) })}</bdi>}
      </li>
      {of.checks > 0 && (
        <li>{t('transactions.checked', { target: visible(of.check.target), count: count(of.checks) })}</li>
      )}
      <li>
        {t(`transaction.${of.state}`)}{' '}
        {of.reason && <bdi>({visible(of.reason)})</bdi>}{' '}
        {isOver(of) && <Age millis={of.endedMillis} />}
      </li>
      {!isOver(of) && of.deadlineMillis > 0 && (
        <li>{t('transactions.deadline', { time: dateTime(of.deadlineMillis) })}</li>
      )}
    </ol>
  );
}

/** One transaction with its branches, updated live, and what an operator can do. */
export function TransactionView(props: { id: string; close: () => void }) {
  const { id } = props;
  const [found, setFound] = useState<TransactionDescription | null>(null);
  const [failure, setFailure] = useState('');
  const [action, setAction] = useState<Action | null>(null);

  async function load(isStopped: () => boolean): Promise<void> {
    try {
      const fresh = await api.transactions.get({ id });
      if (isStopped()) return;
      setFound(fresh);
      setFailure('');
    } catch (error) {
      if (!isStopped()) setFailure(reason(error));
    }
  }
  useRefresh(load, FOLLOW_MILLIS, [id]);
  const panel = useRef<HTMLElement>(null);
  useEffect(() => void panel.current?.scrollIntoView({ block: 'nearest' }), [found === null]);

  async function run(why: string): Promise<void> {
    if (action === null) return;
    const undo = found?.summary.state === 'ROLLING_BACK';
    await (typeof action === 'string'
      ? api.transactions.decide({ id, commit: action === 'commit', reason: why, byHand: true })
      : api.transactions.resolve({ id, branch: action.branch, reason: why, undo }));
    await load(() => false);
  }

  function retry(): void {
    api.transactions.retry({ id }).catch((error: unknown) => setFailure(reason(error)));
  }

  const of = found?.summary;
  const canRollBack = of && (of.state === 'ACTIVE' || (of.state === 'COMMITTING' && of.kind?.endsWith('SAGA')));
  const resolved = typeof action === 'object' && found?.branches.find((each) => each.spec.name === action?.branch);
  return (
    <section ref={panel} class="panel" data-test="transaction">
      <h2>
        {of?.kind && t(`transaction.${of.kind}`)} <bdi class="mono key-name">{visible(id)}</bdi>
        <button type="button" class="aside" onClick={props.close}>{t('close')}</button>
      </h2>
      {failure && <p class="failure" role="alert">{failure}</p>}
      {of && <Course of={of} />}
      {of && !isOver(of) && (
        <p class="quiet">
          {t('transactions.policy', {
            first: duration(of.retry.firstDelayMillis / 1_000),
            most: duration(of.retry.maxDelayMillis / 1_000),
            count: count(of.retry.stuckAfter),
          })}
        </p>
      )}
      {of && !isOver(of) && (
        <div class="actions">
          <button type="button" onClick={retry}>{t('transactions.retry')}</button>
          {of.state === 'ACTIVE' && (
            <button type="button" class="danger" onClick={() => setAction('commit')}>{t('transactions.commit')}</button>
          )}
          {canRollBack && (
            <button type="button" class="danger" onClick={() => setAction('rollback')}>
              {t('transactions.rollback')}
            </button>
          )}
        </div>
      )}
      {found && found.branches.length > 0 && <Timeline of={found} />}
      {found && found.branches.length > 0 && (
        <div class="wide-table">
          <table data-test="branches">
            <thead>
              <tr>
                <th>{t('transactions.branch')}</th>
                <th>{t('transactions.state')}</th>
                <th>{t('transactions.participant')}</th>
                <th class="number">{t('transactions.failures')}</th>
                <th>{t('transactions.next')}</th>
                <th>{t('transactions.answer')}</th>
                <th />
              </tr>
            </thead>
            <tbody>
              {found.branches.map((each) => (
                <BranchRow
                  key={each.spec.name}
                  id={id}
                  of={each}
                  isBackward={found.summary.state === 'ROLLING_BACK' || found.summary.state === 'ROLLED_BACK'}
                  finish={() => setAction({ branch: each.spec.name })}
                />
              ))}
            </tbody>
          </table>
        </div>
      )}
      {found && resolved && <ResolveDialog transaction={found} of={resolved} run={run} close={() => setAction(null)} />}
      {typeof action === 'string' && (
        <InputDialog
          title={t(`transactions.${action}`)}
          body={t('transactions.decideBody')}
          fields={[{ name: 'reason', label: t('transactions.reason') }]}
          action={t(`transactions.${action}`)}
          run={(values) => run(values['reason'] ?? '')}
          close={() => setAction(null)}
        />
      )}
    </section>
  );
}
