import { useState } from 'preact/hooks';
import { api, type ConfigDraft, type ConfigNamespace, type NamespaceDescription } from '#api';
import { user } from '../api/gateway';
import { DiffView } from '../keys/DiffView';
import { Confirm } from '../parts/Dialog';
import { dateTime, t } from '../text';
import { ConfirmRelease } from './ConfirmRelease';
import { Failure, TextField } from './fields';
import { NoteLine } from './NoteLine';
import { useAction } from './useAction';

/** The draft of a namespace, compared with the current release, and what reviewers decided. */
export function DraftView(props: {
  namespace: ConfigNamespace;
  of: ConfigDraft;
  description: NamespaceDescription;
  reload: () => Promise<void>;
}) {
  const { namespace, of, reload } = props;
  const { release, settings } = props.description;
  const { draft } = of;
  const [comment, setComment] = useState('');
  const [time, setTime] = useState('');
  const [dialog, setDialog] = useState<'release' | 'discard' | null>(null);
  const action = useAction();
  const close = (): void => setDialog(null);
  const review = (approve: boolean): void =>
    action.run(async () => {
      await api.configs.reviewDraft({ namespace, draft, approve, comment });
      setComment('');
      await reload();
    });
  async function send(reason: string): Promise<void> {
    const atMillis = time ? new Date(time).getTime() : 0;
    if (time && atMillis <= Date.now()) throw new Error(t('draft.past'));
    await api.configs.releaseDraft({ namespace, draft, atMillis, reason }).then(reload);
  }
  const approvals = of.reviews.filter((each) => each.approved).length;
  const isOwn = of.authors.includes(user.value);
  return (
    <div class="card" data-test="draft">
      <h3>
        {t('configs.draftOf')} <NoteLine of={of.note} />
        {settings.approvals > 0 && (
          <span class={`mark aside ${approvals >= settings.approvals ? 'good' : 'warn'}`}>
            {t('draft.approvals', { count: approvals, needed: settings.approvals })}
          </span>
        )}
      </h3>
      <DiffView before={release?.file.text ?? ''} after={of.file.text} />
      {of.base !== (release?.release ?? 0) && <p class="warn">{t('draft.outdated')}</p>}
      {of.problem && <p class="bad">{t('configs.problem', { reason: of.problem })}</p>}
      {of.releaseAtMillis > 0 && (
        <p class="warn">{t('configs.scheduled', { time: dateTime(of.releaseAtMillis) })}</p>
      )}
      {of.reviews.map((each) => (
        <p key={each.note.user}>
          <span class={each.approved ? 'good' : 'bad'}>
            {t(each.approved ? 'configs.approved' : 'configs.rejected')}
          </span>{' '}
          <NoteLine of={each.note} />
        </p>
      ))}
      <Failure of={action.failure} />
      <div class="buttons">
        {!user.value || isOwn ? (
          <small class="quiet">{t(isOwn ? 'draft.own' : 'draft.noUser')}</small>
        ) : (
          <>
            <div class="grow">
              <TextField label={t('draft.comment')} value={comment} change={setComment} />
            </div>
            <button type="button" onClick={() => review(true)}>
              {t('configs.approve')}
            </button>
            <button type="button" onClick={() => review(false)}>
              {t('configs.reject')}
            </button>
          </>
        )}
        <button type="button" class="danger" onClick={() => setDialog('discard')}>
          {t('draft.discard')}
        </button>
        <button
          type="button"
          class="primary"
          disabled={approvals < settings.approvals}
          onClick={() => setDialog('release')}
        >
          {t('draft.release')}
        </button>
      </div>
      {dialog === 'release' && (
        <ConfirmRelease
          title={t('configs.confirmAll')}
          namespace={namespace}
          current={release?.file}
          file={of.file}
          reason={of.note.reason}
          send={send}
          close={close}
        >
          <label>
            {t('draft.time')}
            <input type="datetime-local" value={time} onInput={(event) => setTime(event.currentTarget.value)} />
          </label>
        </ConfirmRelease>
      )}
      {dialog === 'discard' && (
        <Confirm
          title={t('draft.discardTitle')}
          body={t('draft.discardBody')}
          action={t('configs.confirm')}
          run={() => api.configs.deleteDraft({ namespace, draft }).then(reload)}
          close={close}
        />
      )}
    </div>
  );
}
