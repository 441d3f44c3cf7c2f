import { useEffect, useState } from 'preact/hooks';
import { api, type ConfigNamespace, type ConfigRelease } from '#api';
import { reason } from '../api/gateway';
import { DiffView } from '../keys/DiffView';
import { t } from '../text';
import type { PendingRelease } from './ConfirmRelease';
import { NoteLine } from './NoteLine';

const SHOWN = 20;

/** The last releases. Each can be compared with the one before it, and released again. */
export function ReleaseHistory(props: {
  namespace: ConfigNamespace;
  current: ConfigRelease;
  confirm: (release: PendingRelease) => void;
  change: (request: Promise<unknown>) => void;
}) {
  const { namespace, current } = props;
  const [releases, setReleases] = useState<readonly ConfigRelease[]>([]);
  const [compared, setCompared] = useState(0);
  const [failure, setFailure] = useState('');
  useEffect(() => {
    let over = false;
    api.configs.history({ namespace, limit: SHOWN + 1 })
      .then((found) => !over && setReleases(found.releases))
      .catch((error: unknown) => !over && setFailure(reason(error)));
    return () => {
      over = true;
    };
  }, [current.release]);
  const rollBack = ({ release, file }: ConfigRelease): void => props.confirm({
    title: t('configs.confirmRollback', { release }),
    file,
    send: () => props.change(api.configs.rollback({ configs: [{ namespace, release }] })),
  });
  return (
    <div data-test="releases">
      <h3>{t('configs.history')}</h3>
      {failure && <p class="failure" role="alert">{failure}</p>}
      {releases.slice(0, SHOWN).map((each, i) => (
        <div key={each.release} data-release={each.release}>
          <strong>{each.release}</strong> {t(`release.${each.kind}`)} <NoteLine of={each.note} />{' '}
          <button type="button" class="link" onClick={() => setCompared(compared === each.release ? 0 : each.release)}>
            {t('configs.compare')}
          </button>{' '}
          {each.release !== current.release && each.kind !== 'CANARY' && each.kind !== 'REMOVAL' && (
            <button type="button" class="link" onClick={() => rollBack(each)}>
              {t('configs.rollback')}
            </button>
          )}
          {compared === each.release && (
            <DiffView before={releases[i + 1]?.file.text ?? ''} after={each.file.text} />
          )}
        </div>
      ))}
    </div>
  );
}
