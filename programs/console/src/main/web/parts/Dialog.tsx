import type { ComponentChildren } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { reason } from '../api/gateway';
import { t } from '../text';
import { RecentUse, type Subject } from '../use/Use';

/** A modal dialog; Escape closes it. */
export function Dialog(props: { title: string; close: () => void; wide?: boolean; children: ComponentChildren }) {
  const element = useRef<HTMLDialogElement>(null);
  useEffect(() => {
    const dialog = element.current;
    dialog?.showModal();
    return () => dialog?.close();
  }, []);
  return (
    <dialog
      ref={element}
      class={props.wide ? 'wide' : ''}
      aria-label={props.title}
      onCancel={(event) => {
        event.preventDefault();
        props.close();
      }}
    >
      <h2>{props.title}</h2>
      {props.children}
    </dialog>
  );
}

/**
 * Asks for confirmation of an action that cannot be undone.
 *
 * @param word must be typed first, if given
 * @param deleted the names that the action deletes. The dialog first checks whether they were used recently
 */
export function Confirm(props: {
  title: string;
  body: string;
  action: string;
  word?: string;
  deleted?: readonly Subject[];
  run: () => Promise<void>;
  close: () => void;
}) {
  const [typed, setTyped] = useState('');
  const [failure, setFailure] = useState('');
  const [isBusy, setBusy] = useState(false);
  const [isChecked, setChecked] = useState(!props.deleted?.length);
  const isReady = isChecked && (!props.word || typed === props.word);
  async function run(event: Event): Promise<void> {
    event.preventDefault();
    if (!isReady || isBusy) return;
    setBusy(true);
    setFailure('');
    try {
      await props.run();
      props.close();
    } catch (error) {
      setFailure(reason(error));
      setBusy(false);
    }
  }
  return (
    <Dialog title={props.title} close={props.close}>
      <form onSubmit={(event) => void run(event)}>
        <p>{props.body}</p>
        {!!props.deleted?.length && <RecentUse of={props.deleted} checked={() => setChecked(true)} />}
        {props.word && (
          <label>
            {t('confirm.type', { word: props.word })}
            <input value={typed} onInput={(event) => setTyped(event.currentTarget.value)} autocomplete="off" />
          </label>
        )}
        {failure && <p class="failure" role="alert">{failure}</p>}
        <div class="buttons">
          <button type="button" onClick={props.close}>{t('cancel')}</button>
          <button type="submit" class="danger" disabled={!isReady || isBusy}>{props.action}</button>
        </div>
      </form>
    </Dialog>
  );
}
