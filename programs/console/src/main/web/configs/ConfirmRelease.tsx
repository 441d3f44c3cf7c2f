import { useEffect, useState } from 'preact/hooks';
import { api, type ConfigFile, type ConfigNamespace } from '#api';
import { reason } from '../api/gateway';
import { DiffView } from '../keys/DiffView';
import { Dialog } from '../parts/Dialog';
import { t } from '../text';

/** A change of what clients receive, which waits for the user's confirmation. */
export interface PendingRelease {
  readonly title: string;
  /** The file that clients will receive. */
  readonly file: ConfigFile;
  /** Sends the request. It must report its own failure. */
  readonly send: () => void;
}

/**
 * Shows the difference to the current release and any syntax error, and asks for confirmation. A file with an error can
 * still be released, because some applications fill in a template before they parse it. The user must mark that first.
 */
export function ConfirmRelease(props: {
  namespace: ConfigNamespace;
  currentText: string;
  of: PendingRelease;
  close: () => void;
}) {
  const { namespace, of } = props;
  // Null while the check runs, and empty if it has found no problem.
  const [problem, setProblem] = useState<string | null>(null);
  const [isAccepted, setAccepted] = useState(false);
  useEffect(() => {
    api.configs.check({ namespace, file: of.file })
      .then((result) => setProblem(result.problem && t('import.malformed', { problem: result.problem })))
      .catch((error: unknown) => setProblem(t('configs.notChecked', { reason: reason(error) })));
  }, []);
  function confirm(): void {
    props.close();
    of.send();
  }
  return (
    <Dialog title={of.title} close={props.close} wide>
      <DiffView before={props.currentText} after={of.file.text} />
      {problem && (
        <>
          <p class="failure" role="alert">{problem}</p>
          <label class="check">
            <input
              type="checkbox"
              checked={isAccepted}
              onChange={(event) => setAccepted(event.currentTarget.checked)}
            />
            {t('configs.releaseAnyway')}
          </label>
        </>
      )}
      <div class="buttons">
        <button type="button" onClick={props.close}>{t('cancel')}</button>
        <button type="button" class="primary" disabled={problem !== '' && !isAccepted} onClick={confirm}>
          {t('configs.confirm')}
        </button>
      </div>
    </Dialog>
  );
}
