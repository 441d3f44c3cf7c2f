import { useState } from 'preact/hooks';
import { api, type ListedService } from '#api';
import { visible } from '../api/bytes';
import { serviceName } from '../app/names';
import { parameters, replace } from '../app/route';
import { isServiceInScope } from '../app/scope';
import { usePages, type Page } from '../coordination/usePages';
import { FoldedHistory } from '../keys/HistoryView';
import { Empty } from '../parts/Empty';
import { count, t } from '../text';
import { UsePanel } from '../use/Use';
import { Agents } from './Agents';
import { Datacenters } from './Datacenters';
import { Instances } from './Instances';

const STEP = 100;

/** Returns the services whose name contains a text. The member returns all at once; `limit` bounds what is shown. */
async function services(part: string, limit: number): Promise<Page<ListedService>> {
  const found = (await api.services.list({})).services
    .filter((each) => each.name.includes(part) && isServiceInScope(each.name));
  return { items: found.slice(0, limit), next: found.length > limit ? 'more' : '' };
}

function Row(props: { of: ListedService; isChosen: boolean; choose: () => void }) {
  const { of } = props;
  const { name, group, environment } = serviceName(of.name);
  const colour = of.available === of.instances ? 'good' : of.available > 0 ? 'warn' : 'bad';
  return (
    <tr class={props.isChosen ? 'chosen' : ''} data-service={of.name}>
      <td class="mono">
        <button type="button" class="link" aria-pressed={props.isChosen} onClick={props.choose}>
          <bdi title={visible(of.name)}>{visible(name)}</bdi>
        </button>
      </td>
      <td><bdi>{visible(group) || '–'}</bdi></td>
      <td><bdi>{visible(environment)}</bdi></td>
      <td class={`number ${colour}`}>
        {t('services.of', { available: count(of.available), instances: count(of.instances) })}
      </td>
      <td>{visible(of.tags.join(', '))}</td>
    </tr>
  );
}

/** The services with their instances: which clients should call, and why others are not healthy. */
export function Services() {
  const [chosen, setChosen] = useState(parameters.peek().get('name') ?? '');
  const [part, setPart] = useState('');
  const found = usePages((limit) => services(part, limit), part, STEP);
  function choose(name: string): void {
    setChosen(name);
    replace('services', name ? { name } : {});
  }
  return (
    <>
      <section class="panel" data-test="services">
        <h2>{t('services.title')}</h2>
        <div class="bar">
          <label>
            {t('services.filter')}
            <input
              class="mono"
              value={part}
              spellcheck={false}
              onInput={(event) => setPart(event.currentTarget.value)}
            />
          </label>
        </div>
        {found.failure && <p class="failure" role="alert">{found.failure}</p>}
        {found.items?.length === 0 && (part
          ? <p class="quiet">{t('services.noMatch')}</p>
          : <Empty text={t('services.none')} commands="services" />)}
        {found.items && found.items.length > 0 && (
          <div class="wide-table">
            <table>
              <thead>
                <tr>
                  <th>{t('services.service')}</th>
                  <th>{t('scope.group')}</th>
                  <th>{t('scope.environment')}</th>
                  <th class="number">{t('services.available')}</th>
                  <th>{t('services.tags')}</th>
                </tr>
              </thead>
              <tbody>
                {found.items.map((each) => (
                  <Row
                    key={each.name}
                    of={each}
                    isChosen={each.name === chosen}
                    choose={() => choose(each.name === chosen ? '' : each.name)}
                  />
                ))}
              </tbody>
            </table>
          </div>
        )}
        {found.hasMore && <button type="button" onClick={found.more}>{t('leases.show', { count: STEP })}</button>}
      </section>
      {chosen && <Instances key={chosen} service={chosen} />}
      {chosen && <UsePanel key={`use ${chosen}`} kind="service" name={chosen} />}
      {chosen && <section class="panel"><FoldedHistory key={chosen} kind="service" name={chosen} /></section>}
      <Datacenters />
      <Agents />
    </>
  );
}
