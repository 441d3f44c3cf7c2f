import { useEffect, useState } from 'preact/hooks';
import {
  api, type CanaryRule, type ConfigCanary, type ConfigNamespace, type ConfigReport, type ConfigStatus,
  type NamespaceDescription, type NamespaceSettings,
} from '#api';
import { visible } from '../api/bytes';
import { reason } from '../api/gateway';
import { t } from '../text';
import { ConfirmRelease, type PendingRelease } from './ConfirmRelease';
import { DraftView } from './DraftView';
import { FileEditor } from './FileEditor';
import { NoteLine } from './NoteLine';
import { PARTS, pathOf } from './path';
import { ReleaseHistory } from './ReleaseHistory';

const FOLLOW_MILLIS = 1_000;
const SHOWN = 200;

const COLOURS: Record<ConfigStatus, string> = { SENT: 'quiet', APPLIED: 'good', REFUSED: 'bad', UNHEALTHY: 'bad' };

function ruleText({ ips, labels, zones, percent }: CanaryRule): string {
  const share = percent > 0 ? [`${percent} %${zones.length > 0 ? ` (${zones.join(', ')})` : ''}`] : [];
  return [...ips, ...labels, ...share].join(', ');
}

/** The settings that differ from their defaults. */
function Settings({ of }: { of: NamespaceSettings }) {
  const lines = [
    of.description,
    of.public && t('configs.public'),
    of.parent && t('configs.parent', { path: pathOf(of.parent) }),
    of.releasesKept > 0 && t('configs.kept', { count: of.releasesKept }),
    of.schema && t('configs.schema'),
  ];
  return <>{lines.map((line, i) => line && <p key={i} class="quiet"><bdi>{visible(line)}</bdi></p>)}</>;
}

function CanaryLine(props: { of: ConfigCanary; end: (promote: boolean) => void }) {
  const { of } = props;
  const clients = visible(ruleText(of.rule));
  return (
    <div data-canary={of.name}>
      <p>{t('configs.canaryOf', { name: visible(of.name), release: of.release.release, clients })}</p>
      {!of.haltReason && of.haltAfterFailures > 0 && (
        <p class="quiet">{t('configs.haltsAfter', { count: of.haltAfterFailures })}</p>
      )}
      {!of.haltReason && of.promoteAtMillis > 0 && (
        <p class="warn">{t('configs.scheduled', { time: new Date(of.promoteAtMillis).toISOString() })}</p>
      )}
      {of.haltReason && <p class="bad">{t('configs.halted', { reason: visible(of.haltReason) })}</p>}
      <div class="actions">
        <button type="button" onClick={() => props.end(true)}>{t('configs.promote')}</button>
        <button type="button" onClick={() => props.end(false)}>{t('configs.end')}</button>
      </div>
    </div>
  );
}

/** Which client has which release, and why some have refused it. */
function Clients(props: { of: readonly ConfigReport[] }) {
  if (props.of.length === 0) return <p class="quiet">{t('configs.noClients')}</p>;
  return (
    <div class="wide-table" data-test="config-clients">
      <table>
        <thead>
          <tr>
            <th>{t('configs.client')}</th>
            <th>{t('configs.address')}</th>
            <th class="number">{t('configs.release')}</th>
            <th>{t('configs.status')}</th>
          </tr>
        </thead>
        <tbody>
          {props.of.slice(0, SHOWN).map((each) => (
            <tr key={`${each.client.id} ${each.client.ip}`}>
              <td class="mono">
                <bdi>{visible(each.client.id) || t('unknown')}</bdi>{' '}
                <small class="quiet">{visible([each.client.zone, ...each.client.labels].join(' '))}</small>
              </td>
              <td class="mono">{visible(each.client.ip)}</td>
              <td class="number">{each.release}</td>
              <td>
                <span class={COLOURS[each.status]}>{t(`config.${each.status}`)}</span>
                {each.message && <bdi> {visible(each.message)}</bdi>}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

/** One namespace, updated live: its release, canaries, draft, clients and history. */
export function NamespaceView(props: { namespace: ConfigNamespace }) {
  const { namespace } = props;
  const [found, setFound] = useState<NamespaceDescription | null>(null);
  const [failure, setFailure] = useState('');
  const [isEdited, setEdited] = useState(false);
  const [pending, setPending] = useState<PendingRelease | null>(null);

  async function load(isOver: () => boolean): Promise<void> {
    try {
      const fresh = await api.configs.describe({ namespace });
      if (isOver()) return;
      setFound(fresh);
      setFailure('');
    } catch (error) {
      if (!isOver()) setFailure(reason(error));
    }
  }
  /** Runs a change, and shows its result. */
  function change(request: Promise<unknown>): void {
    void request.then(() => load(() => false)).catch((error: unknown) => setFailure(reason(error)));
  }
  function end(canary: ConfigCanary, promote: boolean): void {
    const send = (): void => change(api.configs.endCanary({ namespace, name: canary.name, promote }));
    if (promote) setPending({ title: t('configs.confirmAll'), file: canary.release.file, send });
    else send();
  }
  useEffect(() => {
    let over = false;
    let timer = 0;
    const follow = async (): Promise<void> => {
      if (!document.hidden) await load(() => over);
      if (!over) timer = window.setTimeout(() => void follow(), FOLLOW_MILLIS);
    };
    void follow();
    return () => {
      over = true;
      window.clearTimeout(timer);
    };
  }, []);

  const release = found?.release ?? null;
  return (
    <section class="panel" data-test="namespace">
      <h2><bdi class="mono key-name">{visible(namespace.name)}</bdi></h2>
      <dl class="facts">
        {PARTS.map((each) => (
          <div key={each}><dt>{t(`configs.${each}`)}</dt><dd><bdi>{visible(namespace[each])}</bdi></dd></div>
        ))}
        {release && <div><dt>{t('configs.format')}</dt><dd>{release.file.format.toLowerCase()}</dd></div>}
      </dl>
      {failure && <p class="failure" role="alert">{failure}</p>}
      {found && <Settings of={found.settings} />}
      {found && !release && <p class="quiet">{t('configs.noRelease')}</p>}
      {release && (
        <>
          <h3>{t('configs.current', { release: release.release })}</h3>
          <NoteLine of={release.note} />
        </>
      )}
      {found && isEdited && (
        <FileEditor
          namespace={namespace}
          description={found}
          confirm={setPending}
          done={() => {
            setEdited(false);
            void load(() => false);
          }}
          cancel={() => setEdited(false)}
        />
      )}
      {found && !isEdited && (
        <>
          {release && <pre class="value" data-test="config-text">{release.file.text}</pre>}
          <button type="button" onClick={() => setEdited(true)}>{t('edit')}</button>
        </>
      )}
      {found?.draft && (
        <DraftView namespace={namespace} of={found.draft} description={found} confirm={setPending} change={change} />
      )}
      {found?.canaries.map((each) => <CanaryLine key={each.name} of={each} end={(promote) => end(each, promote)} />)}
      {found && <h3>{t('configs.clients')}</h3>}
      {found && <Clients of={found.reports} />}
      {release && <ReleaseHistory namespace={namespace} current={release} confirm={setPending} change={change} />}
      {pending && (
        <ConfirmRelease
          namespace={namespace}
          currentText={release?.file.text ?? ''}
          of={pending}
          close={() => setPending(null)}
        />
      )}
    </section>
  );
}
