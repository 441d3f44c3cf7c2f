import { api, type Datacenter } from '#api';
import { visible } from '../api/bytes';
import { usePages } from '../coordination/usePages';
import { count, duration, t } from '../text';

/** While a data centre can be reached, its copy is confirmed more often. */
const CURRENT_MILLIS = 30_000;

function Row(props: { of: Datacenter }) {
  const { of } = props;
  const isCurrent = of.hasCopy && of.ageMillis < CURRENT_MILLIS;
  const state = isCurrent ? 'current' : of.hasCopy ? 'outdated' : 'unknown';
  return (
    <tr data-datacenter={of.name}>
      <td class="mono">{visible(of.name)}</td>
      <td>
        <span class={isCurrent ? 'good' : 'bad'}>{t(`datacenters.${state}`)}</span>
        {of.problem && <div><small>{visible(of.problem)}</small></div>}
      </td>
      <td class="number">{of.hasCopy && duration(of.ageMillis / 1_000)}</td>
      <td class="number">{of.hasCopy && duration(of.roundTripMicros / 1e6)}</td>
      <td class="number">{count(of.services)}</td>
      <td class="number">{count(of.instances)}</td>
    </tr>
  );
}

/** The data centres that this cluster follows. Shows nothing if there are none. */
export function Datacenters() {
  const found = usePages(async () => ({ items: (await api.datacenters.list({})).others, next: '' }), '', 1);
  if (!found.items?.length) return null;
  return (
    <section class="panel" data-test="datacenters">
      <h2>{t('datacenters.title')}</h2>
      <div class="wide-table">
        <table>
          <thead>
            <tr>
              <th>{t('datacenters.name')}</th>
              <th>{t('services.state')}</th>
              <th class="number">{t('datacenters.age')}</th>
              <th class="number">{t('datacenters.roundTrip')}</th>
              <th class="number">{t('services.title')}</th>
              <th class="number">{t('agents.instances')}</th>
            </tr>
          </thead>
          <tbody>{found.items.map((each) => <Row key={each.name} of={each} />)}</tbody>
        </table>
      </div>
    </section>
  );
}
