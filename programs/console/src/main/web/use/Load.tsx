import { useState } from 'preact/hooks';
import { api, type ActivityLoadResponse } from '#api';
import { visible } from '../api/bytes';
import { titleOf, traffic } from '../api/traffic';
import { ownTeam, scope } from '../app/scope';
import { Time } from '../parts/Age';
import { useLatest } from '../parts/useLatest';
import { useLoaded } from '../parts/useLoaded';
import { count, duration, rate, t } from '../text';
import { Client, clientName, Coverage, hasGaps, kindLabel, Name, Share, Table } from './parts';

const PERIOD_MILLIS = 3_000;
const LIMITS = [10, 50, 200];

type Props = { of: ActivityLoadResponse; none: string };

function Names({ of, none }: Props) {
  const rows = of.names.map((each, i) => (
    <tr key={i}>
      <td><Name of={each.name} /> <small class="quiet tail">{kindLabel(each.name.kind)}</small></td>
      <td class="number">{rate(each.perSecond)}</td>
      <Share of={each.perSecond / (of.names[0]?.perSecond ?? 1)} />
      <td class="number">{count(each.reads)}</td>
      <td class="number">{count(each.writes)}</td>
      <td><bdi>{clientName(each.busiest)}</bdi> <small class="quiet tail">{titleOf(each.protocol)}</small></td>
    </tr>
  ));
  const titles = [
    t('locks.name'), `#${t('overview.rate')}`, '', `#${t('load.reads')}`, `#${t('load.writes')}`, t('load.busiest'),
  ];
  return (
    <section class="panel" data-test="hot">
      <h2>{t('load.names')}</h2>
      <Table titles={titles} none={none} rows={rows} />
    </section>
  );
}

function Clients({ of, none }: Props) {
  const rows = of.clients.map((each, i) => (
    <tr key={i}>
      <td><Client of={each.client} /></td>
      <td class="number">{rate(each.perSecond)}</td>
      <Share of={each.perSecond / (of.clients[0]?.perSecond ?? 1)} />
      <td class="number">{count(each.requests)}</td>
      <td class={`number ${each.errors > 0 ? 'bad' : 'quiet'}`}>{count(each.errors)}</td>
      <td><Time millis={each.lastMillis} /></td>
    </tr>
  ));
  const titles = [
    t('overview.client'), `#${t('overview.rate')}`, '', `#${t('use.requests')}`, `#${t('load.errors')}`, t('use.last'),
  ];
  return (
    <section class="panel" data-test="busiest">
      <h2>{t('load.clients')}</h2>
      <Table titles={titles} none={none} rows={rows} />
    </section>
  );
}

/** Leaves out the package of a gRPC method. */
function Operation(props: { of: string }) {
  return <bdi class="mono">{visible(props.of.replace(/^[\w.]+\.(?=\w+\/)/, ''))}</bdi>;
}

function Slow({ of, none }: Props) {
  const rows = of.slow.map((each, i) => (
    <tr key={i}>
      <td><Operation of={each.operation} /> <small class="bad">{visible(each.error)}</small></td>
      <td class="number">{duration(each.tookMicros / 1e6)}</td>
      <td><Name of={each.name} /></td>
      <td><Client of={each.client} /></td>
      <td>{each.member}</td>
      <td><Time millis={each.atMillis} /></td>
    </tr>
  ));
  const titles = [
    t('load.call'), `#${t('load.took')}`, t('locks.name'), t('overview.client'), t('health.member'), t('audit.when'),
  ];
  return (
    <section class="panel" data-test="slow">
      <h2>{t('load.slow', { limit: duration(of.slowMillis / 1_000) })}</h2>
      <Table titles={titles} none={none} rows={rows} />
    </section>
  );
}

function Errors({ of, none }: Props) {
  const rows = of.errors.map((each, i) => (
    <tr key={i}>
      <td><bdi class="mono bad">{visible(each.error)}</bdi></td>
      <td class="number">{count(each.count)}</td>
      <td><Operation of={each.operation} /></td>
      <td><Name of={each.name} /></td>
      <td><Client of={each.client} /></td>
      <td><Time millis={each.lastMillis} /></td>
    </tr>
  ));
  const titles = [
    t('load.error'), `#${t('use.requests')}`, t('load.call'), t('locks.name'), t('overview.client'), t('use.last'),
  ];
  return (
    <section class="panel" data-test="errors">
      <h2>{t('load.failed')}</h2>
      <Table titles={titles} none={none} rows={rows} />
    </section>
  );
}

/** The hottest names, the busiest clients, slow requests and errors, of all members and protocols. */
export function Load() {
  const [protocol, setProtocol] = useState('');
  const [limit, setLimit] = useState(LIMITS[0] ?? 0);
  const protocols = useLoaded(traffic, '').value?.protocols.filter((each) => each.members.length > 0) ?? [];
  const { value, failure } = useLatest(
    () => api.activity.load({ team: scope.peek().team, protocol, limit }), PERIOD_MILLIS, `${protocol} ${limit}`,
  );
  const shared = value && { of: value, none: t(hasGaps(value.coverage) ? 'use.noneKnown' : 'load.none') };
  return (
    <>
      <div class="bar filters">
        <label>
          {t('overview.protocol')}
          <select value={protocol} onChange={(event) => setProtocol(event.currentTarget.value)}>
            <option value="">{t('locks.all')}</option>
            {protocols.map(({ name }) => <option key={name} value={name}>{titleOf(name)}</option>)}
          </select>
        </label>
        <label>
          {t('storage.rows')}
          <select value={limit} onChange={(event) => setLimit(Number(event.currentTarget.value))}>
            {LIMITS.map((each) => <option key={each} value={each}>{each}</option>)}
          </select>
        </label>
        {value && (
          <small class="quiet">
            {t('load.period', { time: duration(Math.round(value.periodMillis / 1_000)) })}{' '}
            {ownTeam.value && t('use.ownOnly')}
          </small>
        )}
      </div>
      {failure && <p class="failure" role="alert">{failure}</p>}
      {shared && (
        <>
          <Coverage of={shared.of.coverage} cut={t('load.cut', { count: limit })} />
          <Names {...shared} />
          <Clients {...shared} />
          <Errors {...shared} />
          <Slow {...shared} />
        </>
      )}
    </>
  );
}
