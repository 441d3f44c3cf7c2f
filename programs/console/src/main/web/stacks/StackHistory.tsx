import { useState } from 'preact/hooks';
import { api, type StackDetails } from '#api';
import { visible } from '../api/bytes';
import { Age } from '../parts/Age';
import { count, size, t } from '../text';
import { type Action, Client, PlanText } from './parts';

const STEP = 10;

/** The versions of a state, each with what it has changed. */
export function Versions({ of, ask }: { of: StackDetails; ask: (action: Action) => void }) {
  const { name } = of.summary;
  const [chosen, setChosen] = useState(0);
  const [shown, setShown] = useState(STEP);
  const loadChanges = async () => (await api.stacks.compare({ name, to: chosen })).text;
  const restore = (number: number): void => ask({
    title: t('stacks.restore'),
    body: t('stacks.restoreBody', { number, name }),
    run: () => api.stacks.restore({ name, number }),
  });
  return (
    <section class="panel" data-test="versions">
      <h2>{t('stacks.versions')}</h2>
      <div class="wide-table">
        <table>
          <thead>
            <tr>
              <th class="number">{t('stacks.version')}</th>
              <th>{t('stacks.written')}</th>
              <th>{t('stacks.by')}</th>
              <th class="number">{t('stacks.serial')}</th>
              <th class="number">{t('stacks.resources')}</th>
              <th class="number">{t('stacks.size')}</th>
              <th><span class="quiet">{t('stacks.actions')}</span></th>
            </tr>
          </thead>
          <tbody>
            {of.versions.slice(0, shown).map((each, i) => (
              <tr key={each.number} class={each.number === chosen ? 'chosen' : ''} data-version={each.number}>
                <td class="number">{each.number}</td>
                <td><Age millis={each.timeMillis} /></td>
                <td>
                  <Client of={each} />{' '}
                  {each.restoredFrom > 0 && t('stacks.restoredFrom', { number: each.restoredFrom })}
                </td>
                <td class="number">{each.serial}</td>
                <td class="number">{count(each.resources)}</td>
                <td class="number">{size(each.sizeBytes)}</td>
                <td class="actions">
                  <button type="button" onClick={() => setChosen(each.number === chosen ? 0 : each.number)}>
                    {t('stacks.changes')}
                  </button>{' '}
                  {i > 0 && <button type="button" onClick={() => restore(each.number)}>{t('stacks.restore')}</button>}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {of.versions.length > shown && (
        <button type="button" onClick={() => setShown(shown + STEP)}>{t('leases.show', { count: STEP })}</button>
      )}
      {chosen > 0 && <PlanText key={chosen} version={chosen} load={loadChanges} />}
    </section>
  );
}

/** What has happened to the lock, and the writes that were refused. */
export function Events({ of }: { of: StackDetails }) {
  const [shown, setShown] = useState(STEP);
  return (
    <section class="panel" data-test="lock-events">
      <h2>{t('stacks.events')}</h2>
      <div class="wide-table">
        <table>
          <thead>
            <tr>
              <th>{t('stacks.time')}</th>
              <th>{t('stacks.event')}</th>
              <th>{t('stacks.lock')}</th>
              <th>{t('stacks.by')}</th>
              <th>{t('stacks.detail')}</th>
            </tr>
          </thead>
          <tbody>
            {of.events.slice(0, shown).map((each, i) => (
              <tr key={i}>
                <td><Age millis={each.timeMillis} /></td>
                <td class={each.kind === 'LOCKED' || each.kind === 'UNLOCKED' ? '' : 'warn'}>
                  {t(`stacks.event.${each.kind}`)}
                </td>
                <td><Client of={{ ...each, user: '' }} /></td>
                <td><bdi>{visible(each.user) || '–'}</bdi></td>
                <td class="stack-detail"><bdi>{visible(each.detail)}</bdi></td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {of.events.length > shown && (
        <button type="button" onClick={() => setShown(shown + STEP)}>{t('leases.show', { count: STEP })}</button>
      )}
    </section>
  );
}
