import { useState } from 'preact/hooks';
import {
  api, readConfigFile, type ConfigChangeResponse, type ConfigNamespace, type NamespaceDescription,
  type SaveDraftResponse,
} from '#api';
import { reason } from '../api/gateway';
import { t } from '../text';
import type { PendingRelease } from './ConfirmRelease';

const PERCENT = 10;

/** Edits the file of a namespace, and releases it or saves it as a draft. */
export function FileEditor(props: {
  namespace: ConfigNamespace;
  description: NamespaceDescription;
  confirm: (release: PendingRelease) => void;
  done: () => void;
  cancel: () => void;
}) {
  const { namespace } = props;
  // Later releases do not replace what is being edited.
  const [begin] = useState(props.description);
  const before = begin.draft?.file ?? begin.release?.file ?? readConfigFile();
  const [original, setOriginal] = useState(before.text);
  const [text, setText] = useState(before.text);
  const [why, setWhy] = useState('');
  const [percent, setPercent] = useState(PERCENT);
  const [merged, setMerged] = useState<SaveDraftResponse | null>(null);
  const [failure, setFailure] = useState('');
  // A text area ends all lines with \n.
  const hasCrLf = before.text.includes('\r\n') && !/(^|[^\r])\n/.test(before.text);
  const file = { ...before, text: hasCrLf ? text.replace(/\r?\n/g, '\r\n') : text };
  // The release that the text was made from: a draft lacks later ones until it is merged with them.
  const base = begin.draft && original !== begin.release?.file.text ? begin.draft.base : begin.release?.release ?? 0;

  const saveDraft = () => api.configs.saveDraft({ namespace, file, original, reason: why });
  const publish = () => api.configs.publish({ configs: [{ namespace, file, ifRelease: base }], reason: why });
  const startCanary = () =>
    api.configs.startCanary({ namespace, file, rule: { percent }, haltAfterFailures: 1, reason: why });

  async function run(request: Promise<SaveDraftResponse | ConfigChangeResponse>): Promise<void> {
    setFailure('');
    try {
      const result = await request;
      // A draft is not saved if another editor has changed it meanwhile: the response has both changes then.
      if (!('merged' in result) || result.draft > 0) {
        props.done();
        return;
      }
      setText(result.merged);
      setOriginal(result.current);
      setMerged(result);
    } catch (error) {
      setFailure(reason(error));
    }
  }
  const confirm = (title: string, request: () => Promise<ConfigChangeResponse>): void =>
    props.confirm({ title, file, send: () => void run(request()) });
  return (
    <form onSubmit={(event) => event.preventDefault()} data-test="config-editor">
      {merged && (
        <p class="warn" role="alert">
          {t('configs.merged', { user: merged.changedBy || t('unknown'), count: merged.conflicts })}
        </p>
      )}
      <textarea
        class="mono"
        rows={16}
        spellcheck={false}
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
      />
      <label>
        {t('configs.reason')}
        <input value={why} onInput={(event) => setWhy(event.currentTarget.value)} />
      </label>
      {failure && <p class="failure" role="alert">{failure}</p>}
      <div class="buttons">
        <button type="button" onClick={props.cancel}>{t('cancel')}</button>
        <button type="button" onClick={() => void run(saveDraft())}>
          {t('configs.saveDraft')}
        </button>
        <button type="button" onClick={() => confirm(t('configs.confirmAll'), publish)}>
          {t('configs.publish')}
        </button>
      </div>
      <div class="bar">
        <label>
          {t('configs.percent')}
          <input
            type="number"
            min={1}
            max={100}
            value={percent}
            onInput={(event) => setPercent(event.currentTarget.valueAsNumber)}
          />
        </label>
        <button type="button" onClick={() => confirm(t('configs.confirmShare', { percent }), startCanary)}>
          {t('configs.startCanary')}
        </button>
      </div>
    </form>
  );
}
