import { useState } from 'preact/hooks';
import { visible } from '../api/bytes';
import { reason } from '../api/gateway';
import { decide, describe, resolve, retry, type Branch, type BranchState, type Transaction } from '../api/transactions';
import { Age, second } from '../parts/Age';
import { InputDialog } from '../parts/InputDialog';
import { useRefresh } from '../parts/useRefresh';
import { count, duration, t } from '../text';

const FOLLOW_MILLIS = 1_000;

const COLOURS: Record<BranchState, string> = {
  PENDING: '', DONE: 'good', REFUSED: 'bad', UNDONE: 'warn', SKIPPED: 'quiet', RESOLVED: 'warn',
};

/** What an operator is about to do. */
type Action = 'commit' | 'rollback' | { readonly branch: string };

function isOver(of: Transaction): boolean {
  return of.endedMillis > 0;
}

function NextCall(props: { of: Branch }) {
  const { dueMillis } = props.of;
  if (dueMillis === 0) return <>–</>;
  const seconds = (dueMillis - second.value) / 1_000;
  return <>{seconds > 0 ? t('transactions.in', { time: duration(seconds) }) : t('transactions.now')}</>;
}

function BranchRow(props: { of: Branch; isBackward: boolean; finish: () => void }) {
  const { of } = props;
  return (
    <tr data-branch={of.name}>
      <td class="mono">
        <bdi>{visible(of.name)}</bdi>
        {of.after.length > 0 && (
          <small class="quiet"> {t('transactions.after', { names: of.after.map(visible).join(', ') })}</small>
        )}
      </td>
      <td>
        <span class={of.isStuck ? 'bad' : COLOURS[of.state]}>
          {t(`branch.${of.state}`)}{of.isStuck && `, ${t('transactions.stuck')}`}
        </span>
      </td>
      <td class="mono"><bdi>{visible(props.isBackward && of.backward ? of.backward : of.forward) || '–'}</bdi></td>
      <td class="number">{count(of.failures)}</td>
      <td><NextCall of={of} /></td>
      <td>
        <bdi>{visible(of.answer)}</bdi>
        {of.result && <div class="quiet mono"><bdi>{visible(of.result.slice(0, 200))}</bdi></div>}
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
function Course(props: { of: Transaction }) {
  const { of } = props;
  return (
    <ol data-test="course">
      <li>
        {t('transactions.began')} <Age millis={of.beganMillis} />{' '}
        {of.user && <bdi>{t('configs.by', { user: visible(of.user) })}</bdi>}
      </li>
      {of.checks > 0 && <li>{t('transactions.checked', { target: visible(of.check), count: count(of.checks) })}</li>}
      <li>
        {t(`transaction.${of.state}`)}{' '}
        {of.reason && <bdi>({visible(of.reason)})</bdi>}{' '}
        {isOver(of) && <Age millis={of.endedMillis} />}
      </li>
      {!isOver(of) && of.deadlineMillis > 0 && (
        <li>{t('transactions.deadline', { time: new Date(of.deadlineMillis).toISOString() })}</li>
      )}
    </ol>
  );
}

/** One transaction with its branches, updated live, and what an operator can do. */
export function TransactionView(props: { id: string }) {
  const { id } = props;
  const [found, setFound] = useState<{ of: Transaction; branches: readonly Branch[] } | null>(null);
  const [failure, setFailure] = useState('');
  const [action, setAction] = useState<Action | null>(null);

  async function load(isStopped: () => boolean): Promise<void> {
    try {
      const fresh = await describe(id);
      if (isStopped()) return;
      setFound(fresh);
      setFailure('');
    } catch (error) {
      if (!isStopped()) setFailure(reason(error));
    }
  }
  useRefresh(load, FOLLOW_MILLIS, [id]);

  async function run(why: string): Promise<void> {
    if (action === null) return;
    await (typeof action === 'string' ? decide(id, action === 'commit', why) : resolve(id, action.branch, why));
    await load(() => false);
  }

  const of = found?.of;
  const canRollBack = of && (of.state === 'ACTIVE' || (of.state === 'COMMITTING' && of.kind.endsWith('SAGA')));
  const title = t(typeof action === 'string' ? `transactions.${action}` : 'transactions.resolve');
  return (
    <section class="panel" data-test="transaction">
      <h2>
        {of && t(`transaction.${of.kind}`)} <bdi class="mono key-name">{visible(id)}</bdi>
      </h2>
      {failure && <p class="failure" role="alert">{failure}</p>}
      {of && <Course of={of} />}
      {of && !isOver(of) && (
        <div class="actions">
          <button type="button" onClick={() => void retry(id).catch((error: unknown) => setFailure(reason(error)))}>
            {t('transactions.retry')}
          </button>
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
                  key={each.name}
                  of={each}
                  isBackward={found.of.state === 'ROLLING_BACK' || found.of.state === 'ROLLED_BACK'}
                  finish={() => setAction({ branch: each.name })}
                />
              ))}
            </tbody>
          </table>
        </div>
      )}
      {action !== null && (
        <InputDialog
          title={title}
          body={t(typeof action === 'string' ? 'transactions.decideBody' : 'transactions.resolveBody')}
          fields={[{ name: 'reason', label: t('transactions.reason') }]}
          action={title}
          run={(values) => run(values['reason'] ?? '')}
          close={() => setAction(null)}
        />
      )}
    </section>
  );
}
