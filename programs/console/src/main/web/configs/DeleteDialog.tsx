import { useState } from 'preact/hooks';
import { api, type ListedNamespace } from '#api';
import { reason } from '../api/gateway';
import { Dialog } from '../parts/Dialog';
import { count, t } from '../text';
import { RecentUse } from '../use/Use';
import { Buttons, CheckField, submitting, TextField } from './fields';
import { pathOf } from './path';
import { Address } from './PlaceFields';
import { useAction } from './useAction';

/** A dialog that removes the files of namespaces, unless they were released again after it was opened. */
export function DeleteDialog(props: { of: readonly ListedNamespace[]; done: () => void; close: () => void }) {
  const [left, setLeft] = useState(props.of);
  const [why, setWhy] = useState('');
  const [isAccepted, setAccepted] = useState(false);
  const [isChecked, setChecked] = useState(false);
  const action = useAction();
  const isUsed = left.some((each) => each.clients > 0);

  async function remove(): Promise<void> {
    for (const [i, { namespace, release }] of left.entries()) {
      try {
        await api.configs.remove({ namespace, ifRelease: release, reason: why });
      } catch (error) {
        setLeft(left.slice(i));
        throw new Error(t('delete.failed', { count: i, path: pathOf(namespace), reason: reason(error) }));
      }
    }
    props.done();
    props.close();
  }
  return (
    <Dialog title={t('delete.files', { count: left.length })} close={props.close}>
      <form class="config-form" onSubmit={submitting(action, remove)}>
        <ul class="previews short">
          {left.map((each) => (
            <li key={pathOf(each.namespace)}>
              <Address of={each.namespace} />
              {each.clients > 0 && (
                <span class="mark bad">{t('configs.clientCount', { count: count(each.clients) })}</span>
              )}
            </li>
          ))}
        </ul>
        <p>{t('delete.effect')}</p>
        <RecentUse
          of={props.of.map((each) => ({ kind: 'config', name: pathOf(each.namespace) }))}
          checked={() => setChecked(true)}
        />
        {isUsed && <CheckField label={t('delete.used')} value={isAccepted} change={setAccepted} />}
        <TextField label={t('configs.reason')} value={why} change={setWhy} />
        <Buttons
          action={action}
          label={t('delete.open')}
          close={props.close}
          isReady={isChecked && (!isUsed || isAccepted)}
          isDangerous
        />
      </form>
    </Dialog>
  );
}
