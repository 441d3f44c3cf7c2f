import { api, type ConfigDraft, type ConfigNamespace, type NamespaceDescription } from '#api';
import { visible } from '../api/bytes';
import { DiffView } from '../keys/DiffView';
import { t } from '../text';
import type { PendingRelease } from './ConfirmRelease';
import { NoteLine } from './NoteLine';

/** The draft of a namespace, compared with the current release, and what reviewers decided. */
export function DraftView(props: {
  namespace: ConfigNamespace;
  of: ConfigDraft;
  description: NamespaceDescription;
  confirm: (release: PendingRelease) => void;
  change: (request: Promise<unknown>) => void;
}) {
  const { namespace, of, description, change } = props;
  const { draft } = of;
  const { approvals } = description.settings;
  const review = (approve: boolean): void => change(api.configs.reviewDraft({ namespace, draft, approve }));
  const release = (): void => props.confirm({
    title: t('configs.confirmAll'),
    file: of.file,
    send: () => change(api.configs.releaseDraft({ namespace, draft, reason: of.note.reason })),
  });
  const remove = (): void => change(api.configs.deleteDraft({ namespace, draft }));
  return (
    <div data-test="draft">
      <h3>{t('configs.draftOf')}</h3>
      <NoteLine of={of.note} />
      <DiffView before={description.release?.file.text ?? ''} after={of.file.text} />
      {of.problem && <p class="bad">{t('configs.problem', { reason: of.problem })}</p>}
      {of.releaseAtMillis > 0 && (
        <p class="warn">{t('configs.scheduled', { time: new Date(of.releaseAtMillis).toISOString() })}</p>
      )}
      {approvals > 0 && <p class="quiet">{t('configs.needed', { count: approvals })}</p>}
      {of.reviews.map((each) => (
        <p key={each.note.user} class={each.approved ? 'good' : 'bad'}>
          {t('configs.reviewed', {
            user: visible(each.note.user),
            decision: t(each.approved ? 'configs.approved' : 'configs.rejected'),
          })}
          {each.note.reason && <bdi> ({visible(each.note.reason)})</bdi>}
        </p>
      ))}
      <div class="actions">
        <button type="button" onClick={() => review(true)}>{t('configs.approve')}</button>
        <button type="button" onClick={() => review(false)}>{t('configs.reject')}</button>
        <button type="button" onClick={release}>{t('configs.publish')}</button>
        <button type="button" class="danger" onClick={remove}>{t('delete')}</button>
      </div>
    </div>
  );
}
