import { useState } from 'preact/hooks';
import { api, ConfigFormat } from '#api';
import { reason } from '../api/gateway';
import { Dialog } from '../parts/Dialog';
import { t } from '../text';
import { examine, formatOf } from './files';
import { placeBeside, PlaceFields, type DialogProps } from './PlaceFields';

/** A dialog that makes the first release of a namespace. */
export function NewNamespace(props: DialogProps) {
  const [place, setPlace] = useState(placeBeside(props.beside));
  const [name, setName] = useState('application');
  const [chosenFormat, setFormat] = useState<ConfigFormat | null>(null);
  const [text, setText] = useState('');
  const [failure, setFailure] = useState('');
  const [isBusy, setBusy] = useState(false);
  const format = chosenFormat ?? formatOf(name) ?? 'PROPERTIES';

  async function create(event: Event): Promise<void> {
    event.preventDefault();
    setBusy(true);
    try {
      const namespace = { ...place, name };
      const file = { format, text, labels: {} };
      if (await examine(namespace, file)) throw new Error(t('configs.exists'));
      await api.configs.publish({ configs: [{ namespace, file, ifRelease: 0 }] });
      props.released(namespace);
    } catch (error) {
      setFailure(reason(error));
      setBusy(false);
    }
  }
  return (
    <Dialog title={t('configs.newTitle')} close={props.close} wide>
      <form onSubmit={(event) => void create(event)}>
        <PlaceFields value={place} change={setPlace} />
        <div class="fields">
          <label>
            {t('configs.namespace')}
            <input required spellcheck={false} value={name} onInput={(event) => setName(event.currentTarget.value)} />
          </label>
          <label>
            {t('configs.format')}
            <select value={format} onChange={(event) => setFormat(event.currentTarget.value as ConfigFormat)}>
              {ConfigFormat.map((each) => <option key={each} value={each}>{each.toLowerCase()}</option>)}
            </select>
          </label>
        </div>
        <p class="quiet"><small>{t('configs.names')}</small></p>
        <label>
          {t('configs.text')}
          <textarea
            class="mono"
            rows={10}
            spellcheck={false}
            value={text}
            onInput={(event) => setText(event.currentTarget.value)}
          />
        </label>
        {failure && <p class="failure" role="alert">{failure}</p>}
        <div class="buttons">
          <button type="button" onClick={props.close}>{t('cancel')}</button>
          <button type="submit" class="primary" disabled={isBusy}>{t('configs.publish')}</button>
        </div>
      </form>
    </Dialog>
  );
}
