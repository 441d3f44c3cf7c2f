import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { reason } from '../api/gateway';
import { Dialog } from '../parts/Dialog';
import { t } from '../text';

/** A dialog that creates a key. */
export function NewKey(props: {
  prefix: string;
  label: string;
  /** Returns false if the key exists. */
  create: (name: string, value: string) => Promise<boolean>;
  close: () => void;
  /** Further fields. */
  children?: ComponentChildren;
}) {
  const [name, setName] = useState(props.prefix);
  const [value, setValue] = useState('');
  const [failure, setFailure] = useState('');
  async function make(event: Event): Promise<void> {
    event.preventDefault();
    try {
      if (await props.create(name, value)) props.close();
      else setFailure(t('new.exists'));
    } catch (error) {
      setFailure(reason(error));
    }
  }
  return (
    <Dialog title={t('new.title')} close={props.close}>
      <form onSubmit={(event) => void make(event)}>
        <label>
          {props.label}
          <input
            class="mono"
            value={name}
            required
            spellcheck={false}
            onInput={(event) => setName(event.currentTarget.value)}
          />
        </label>
        <label>
          {t('entry.value')}
          <textarea class="mono" rows={8} value={value} onInput={(event) => setValue(event.currentTarget.value)} />
        </label>
        {props.children}
        {failure && <p class="failure" role="alert">{failure}</p>}
        <div class="buttons">
          <button type="button" onClick={props.close}>{t('cancel')}</button>
          <button type="submit" class="primary">{t('new.action')}</button>
        </div>
      </form>
    </Dialog>
  );
}
