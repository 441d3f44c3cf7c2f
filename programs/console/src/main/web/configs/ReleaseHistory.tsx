import { Fragment } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { api, type ConfigNamespace, type ConfigRelease, type NamespaceDescription } from '#api';
import { visible } from '../api/bytes';
import { reason } from '../api/gateway';
import { DiffView } from '../keys/DiffView';
import { dateTime, t } from '../text';
import { ConfirmRelease } from './ConfirmRelease';
import { Failure } from './fields';
import { FileView } from './FileView';
import { useAction } from './useAction';

const STEP = 20;
const SHOWN = ['changes', 'sinceThen', 'file'] as const;

/** Returns the newest releases before a release; 0 stands for no limit. A response can end early if files are long. */
async function releasesBefore(namespace: ConfigNamespace, before: number): Promise<ConfigRelease[]> {
  const found: ConfigRelease[] = [];
  for (;;) {
    const limit = STEP + 1 - found.length;
    const { releases } = await api.configs.history({ namespace, before: found.at(-1)?.release ?? before, limit });
    found.push(...releases);
    if (releases.length === 0 || found.length > STEP) return found;
  }
}

/** The releases, page by page. Each can be compared with its predecessor or the current release, and released again. */
export function ReleaseHistory(props: {
  namespace: ConfigNamespace;
  description: NamespaceDescription;
  reload: () => Promise<void>;
}) {
  const { namespace } = props;
  const { release: current, canaries } = props.description;
  const [releases, setReleases] = useState<readonly ConfigRelease[] | null>(null);
  const [limit, setLimit] = useState(STEP);
  const [opened, setOpened] = useState<{ release: number; shown: (typeof SHOWN)[number] } | null>(null);
  const [restored, setRestored] = useState<ConfigRelease | null>(null);
  const [failure, setFailure] = useState('');
  const action = useAction();
  useEffect(() => {
    let isOver = false;
    releasesBefore(namespace, 0)
      .then((found) => {
        if (isOver) return;
        setReleases(found);
        setLimit(STEP);
        setFailure('');
      })
      .catch((error: unknown) => isOver || setFailure(reason(error)));
    return () => {
      isOver = true;
    };
  }, [current?.release, canaries.map((each) => each.release.release).join()]);
  if (!releases)
    return failure ? (
      <Failure of={failure} />
    ) : (
      <p class="quiet" aria-busy="true">
        {t('loading')}
      </p>
    );

  const more = async (): Promise<void> => {
    setReleases([...releases, ...(await releasesBefore(namespace, releases.at(-1)?.release ?? 0))]);
    setLimit(releases.length + STEP);
  };
  function detail(of: ConfigRelease, shown: (typeof SHOWN)[number]) {
    if (shown === 'file') return <FileView of={of.file} />;
    if (shown === 'sinceThen') return <DiffView before={of.file.text} after={current?.file.text ?? ''} />;
    // Most clients never got a canary, so the change is the difference to the previous release for all clients.
    const previous = releases?.find((each) => each.release < of.release && each.kind !== 'CANARY');
    return <DiffView before={previous?.file.text ?? ''} after={of.file.text} />;
  }
  return (
    <div class="wide-table" data-test="releases">
      <Failure of={failure || action.failure} />
      <table>
        <thead>
          <tr>
            <th>{t('configs.release')}</th>
            <th>{t('history.time')}</th>
            <th>{t('history.user')}</th>
            <th>{t('configs.reason')}</th>
            <th />
          </tr>
        </thead>
        <tbody>
          {releases.slice(0, limit).map((each) => (
            <Fragment key={each.release}>
              <tr data-release={each.release}>
                <td>
                  <strong>{each.release}</strong> <span class="quiet">{t(`release.${each.kind}`)}</span>
                  {each.release === current?.release && <span class="mark good">{t('history.current')}</span>}
                </td>
                <td>
                  <time>{dateTime(each.note.millis)}</time>
                </td>
                <td>
                  <bdi>{visible(each.note.user)}</bdi>
                </td>
                <td>
                  <bdi>{visible(each.note.reason)}</bdi>
                </td>
                <td class="number">
                  {each.release !== current?.release && each.kind !== 'CANARY' && each.kind !== 'REMOVAL' && (
                    <button type="button" class="link" onClick={() => setRestored(each)}>
                      {t('configs.rollback')}
                    </button>
                  )}
                  <button
                    type="button"
                    class="link"
                    aria-expanded={opened?.release === each.release}
                    onClick={() =>
                      setOpened(opened?.release === each.release ? null : { release: each.release, shown: 'changes' })
                    }
                  >
                    {t('configs.compare')}
                  </button>
                </td>
              </tr>
              {opened?.release === each.release && (
                <tr>
                  <td colSpan={5}>
                    <div class="bar">
                      {SHOWN.map((shown) => (
                        <button
                          key={shown}
                          type="button"
                          aria-pressed={opened.shown === shown}
                          onClick={() => setOpened({ ...opened, shown })}
                        >
                          {t(`history.${shown}`)}
                        </button>
                      ))}
                    </div>
                    {detail(each, opened.shown)}
                  </td>
                </tr>
              )}
            </Fragment>
          ))}
        </tbody>
      </table>
      {releases.length > limit && (
        <button type="button" onClick={() => action.run(more)}>
          {t('leases.show', { count: STEP })}
        </button>
      )}
      {restored && (
        <ConfirmRelease
          title={t('configs.confirmRollback', { release: restored.release })}
          namespace={namespace}
          current={current?.file}
          file={restored.file}
          send={(why) =>
            api.configs
              .rollback({
                configs: [{ namespace, release: restored.release, ifRelease: current?.release ?? 0 }],
                reason: why,
              })
              .then(props.reload)
          }
          close={() => setRestored(null)}
        />
      )}
    </div>
  );
}
