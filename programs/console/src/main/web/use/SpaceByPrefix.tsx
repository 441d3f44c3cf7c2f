import { useState } from 'preact/hooks';
import { api, type KindSpace } from '#api';
import { keyBytes, keyText } from '../api/bytes';
import { metricsOf } from '../api/cluster';
import { parse } from '../api/metrics';
import { address, parameters } from '../app/route';
import { self } from '../app/state';
import { Space } from '../health/Space';
import { useLoading } from '../parts/Loading';
import { useLoaded } from '../parts/useLoaded';
import { count, size, t } from '../text';
import { kindLabel, Name, Share, Table } from './parts';

const LIMIT_OF_ALL = 10;
const LIMIT_OF_ONE = 200;

/** The way from all kinds to a prefix, with a link for each step. */
function Path(props: { kind: string; prefix: string }) {
  const { kind } = props;
  const steps = props.prefix.split(kind === 'redis-key' ? /(?<=:)/ : /(?<=\/)/).filter(Boolean);
  return (
    <span class="path">
      <a href={address('space')}>{t('space.all')}</a> › <a href={address('space', { kind })}>{kindLabel(kind)}</a>
      {steps.length > 0 && ' › '}
      {steps.map((step, i) => (
        <a key={i} class="mono" href={address('space', { kind, prefix: steps.slice(0, i + 1).join('') })}>{step}</a>
      ))}
    </span>
  );
}

function Kind(props: { of: KindSpace; isChosen: boolean }) {
  const { kind, prefixes, bytes, isSampled, isTruncated } = props.of;
  const about = isSampled ? '≈ ' : '';
  const rows = prefixes.map((each) => {
    const prefix = keyText(each.name);
    return (
      <tr key={`${prefix} ${each.isPrefix}`}>
        <td>
          {each.isPrefix
            ? <bdi class="mono key-name"><a href={address('space', { kind, prefix })}>{prefix}…</a></bdi>
            : <Name of={{ kind, name: each.name, isPrefix: false, isSummary: false }} />}
        </td>
        <td class="number">{about}{size(each.bytes)}</td>
        <Share of={each.bytes / bytes} />
        <td class="number">{about}{count(each.count)}</td>
      </tr>
    );
  });
  return (
    <section class="panel" data-kind={kind}>
      <h2>
        {kindLabel(kind)}
        <small class="aside quiet">
          {about}{t('space.total', { size: size(bytes), count: count(props.of.count) })}
        </small>
      </h2>
      {isSampled && <p class="notice">{t('space.sampled')}</p>}
      <Table
        titles={[t('keys.prefix'), `#${t('topics.size')}`, '', `#${t('space.keys')}`]}
        none={t('keys.none')}
        rows={rows}
      />
      {isTruncated && (
        <p class="quiet footnote">
          {t('space.cut', { count: count(prefixes.length) })}{' '}
          {!props.isChosen && <a href={address('space', { kind })}>{t('space.more')}</a>}
        </p>
      )}
    </section>
  );
}

/** What fills the disk: the keys of each kind by prefix, and all features. Reading it is costly, so it is done once. */
export function SpaceByPrefix() {
  const kind = parameters.value.get('kind') ?? '';
  const prefix = parameters.value.get('prefix') ?? '';
  const [loads, setLoads] = useState(0);
  const { value, failure } = useLoaded(
    () => api.activity.space({ kind, prefix: keyBytes(prefix), limit: kind ? LIMIT_OF_ONE : LIMIT_OF_ALL }),
    `${kind} ${prefix} ${loads}`,
  );
  const member = self.value?.id ?? '';
  const metrics = useLoaded(async () => (member ? parse(await metricsOf(member)) : null), `${member} ${loads}`).value;
  useLoading(!value && !failure);
  const kinds = value?.kinds.filter((each) => kind || each.count > 0 || each.isSampled)
    .sort((a, b) => b.bytes - a.bytes);
  return (
    <>
      <div class="bar filters">
        {kind ? <Path kind={kind} prefix={prefix} /> : <span class="quiet">{t('space.what')}</span>}
        <button type="button" class="aside" onClick={() => setLoads(loads + 1)}>{t('reload')}</button>
      </div>
      {failure && <p class="failure" role="alert">{failure}</p>}
      {kinds?.length === 0 && <section class="panel quiet">{t('space.none')}</section>}
      {kinds?.map((each) => <Kind key={each.kind} of={each} isChosen={kind !== ''} />)}
      {!kind && value && metrics && <Space figures={metrics} />}
    </>
  );
}
