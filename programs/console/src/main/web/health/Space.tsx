import { visible } from '../api/bytes';
import { figure, type Figures } from '../api/metrics';
import { address, page } from '../app/route';
import { count, duration, size, t } from '../text';

/** The limits from which `ctl doctor` warns. */
const SHARE_WARNING = 0.8;
const FORECAST_WARNING_SECONDS = 3 * 86_400;

const USERS_NAMED = 5;

/** Returns the features that have data, the fullest first. A value that the member does not report is NaN. */
function featuresOf(figures: Figures) {
  return (figures.get('althing_feature_stored_bytes') ?? [])
    .map(({ labels, value }) => {
      const of = (name: string): number => figure(figures, name, labels);
      const quota = of('althing_feature_quota_bytes');
      return {
        name: labels['feature'] ?? '',
        stored: value,
        old: of('althing_feature_old_bytes'),
        rows: of('althing_feature_rows'),
        quota,
        share: of('althing_feature_quota_used_bytes') / quota,
        secondsLeft: of('althing_feature_until_full_seconds'),
      };
    })
    .filter((each) => each.name === 'etcd' || each.stored + each.old > 0)
    .sort((a, b) => (b.share || 0) - (a.share || 0));
}

/** Lists the users with the most current data and old versions. Only a login that may see all metrics gets any. */
function largestUsers(figures: Figures): string {
  return (figures.get('althing_user_stored_bytes') ?? [])
    .map(({ labels, value }) => ({
      name: labels['user'] ?? '',
      bytes: value + (figure(figures, 'althing_user_old_bytes', labels) || 0),
    }))
    .filter((each) => each.bytes > 0)
    .sort((a, b) => b.bytes - a.bytes)
    .slice(0, USERS_NAMED)
    .map((each) => `${visible(each.name)} (${size(each.bytes)})`)
    .join(', ');
}

/** How much of its quota each feature uses at one member, and when the features and the disk will be full. */
export function Space(props: { figures: Figures }) {
  const users = largestUsers(props.figures);
  const diskSeconds = figure(props.figures, 'althing_disk_until_full_seconds', { directory: 'data' });
  return (
    <section class="panel" data-test="space">
      <h2>
        {t('storage.title')}
        {page.value !== 'space' && <a class="aside" href={address('space')}>{t('storage.byPrefix')}</a>}
      </h2>
      <div class="wide-table" tabIndex={0}>
        <table>
          <thead>
            <tr>
              <th>{t('storage.feature')}</th>
              {(['rows', 'stored', 'old', 'quota', 'used', 'fullIn'] as const).map((column) => (
                <th key={column} class="number">{t(`storage.${column}`)}</th>
              ))}
            </tr>
          </thead>
          <tbody>
            {featuresOf(props.figures).map((each) => (
              <tr key={each.name} data-feature={each.name}>
                <td>{each.name}</td>
                <td class="number" data-figure={`rows ${each.name}`}>{count(each.rows)}</td>
                <td class="number" data-figure={`stored ${each.name}`}>{size(each.stored)}</td>
                <td class="number" data-figure={`old ${each.name}`}>{size(each.old)}</td>
                <td class="number" data-figure={`quota ${each.name}`}>{each.quota > 0 ? size(each.quota) : '–'}</td>
                <td class={each.share >= SHARE_WARNING ? 'number warn' : 'number'} data-figure={`used ${each.name}`}>
                  {each.quota > 0 ? `${(100 * each.share).toFixed(1)} %` : '–'}
                </td>
                <td
                  class={each.secondsLeft < FORECAST_WARNING_SECONDS ? 'number warn' : 'number'}
                  data-figure={`fullIn ${each.name}`}
                >
                  {duration(each.secondsLeft)}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {diskSeconds >= 0 && (
        <p class={diskSeconds < FORECAST_WARNING_SECONDS ? 'warn' : 'quiet'} data-figure="disk full">
          {t('storage.disk', { time: duration(diskSeconds) })}
        </p>
      )}
      {users && <p>{t('storage.users', { users })}</p>}
      <p class="quiet"><small>{t('storage.note')}</small></p>
    </section>
  );
}
