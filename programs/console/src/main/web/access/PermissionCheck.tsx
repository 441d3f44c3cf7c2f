import { useState } from 'preact/hooks';
import { coversIn, KEYS, prefixRange, ROOT, type Permission } from '../api/access';
import { keyBytes } from '../api/bytes';
import { t } from '../text';
import type { AccessData } from './Access';
import { rangeText } from './Roles';

function describe(permission: Permission): string {
  const features = permission.features?.length ? ` (${permission.features.join(', ')})` : '';
  return `${t(`kind.${permission.kind}`)} ${rangeText(permission)}${features}`;
}

function allowed(data: AccessData, role: string): string {
  const permissions = data.roles.get(role) ?? [];
  return permissions.map(describe).join(', ') || '–';
}

/** Shows whether a user may read and write a key, and which roles allow it. */
export function PermissionCheck(props: { data: AccessData }) {
  const { data } = props;
  const [name, setName] = useState('');
  const [key, setKey] = useState('');
  const [isPrefix, setPrefix] = useState(false);
  const [feature, setFeature] = useState(KEYS);
  const user = name || [...data.users.keys()][0] || '';
  const roles = data.users.get(user) ?? [];
  const [from, end] = isPrefix ? prefixRange(keyBytes(key)) : [keyBytes(key), new Uint8Array(0)];
  const all = roles.flatMap((role) => data.roles.get(role) ?? []);
  const isRoot = roles.includes(ROOT);
  const isAsked = user !== '' && (key !== '' || isPrefix);
  return (
    <section class="panel" data-test="probe">
      <h2>{t('probe.title')}</h2>
      <div class="bar">
        <label>
          {t('login.name')}
          <select value={user} onChange={(event) => setName(event.currentTarget.value)}>
            {[...data.users.keys()].map((each) => <option key={each} value={each}>{each}</option>)}
          </select>
        </label>
        <label for="probe-feature">{t('probe.feature')}</label>
        <select id="probe-feature" value={feature} onChange={(event) => setFeature(event.currentTarget.value)}>
          {data.features.map((each) => <option key={each} value={each}>{each}</option>)}
        </select>
        <label>
          {t('probe.key')}
          <input class="mono" value={key} spellcheck={false} onInput={(event) => setKey(event.currentTarget.value)} />
        </label>
        <label class="check">
          <input type="checkbox" checked={isPrefix} onChange={(event) => setPrefix(event.currentTarget.checked)} />
          {t('probe.prefix')}
        </label>
      </div>
      {!data.isOn && <p class="warn">{t('probe.off')}</p>}
      {isAsked && (
        <ul>
          {(['READ', 'WRITE'] as const).map((kind) => {
            const may = isRoot || coversIn(feature, all, kind, from, end);
            return (
              <li key={kind} class={may ? 'good' : 'bad'}>
                {t(may ? 'probe.may' : 'probe.mayNot', { name: user, what: t(`kind.${kind}`) })}
              </li>
            );
          })}
          <li class="quiet">
            {isRoot
              ? t('probe.root')
              : t('probe.because', {
                  roles: roles.map((role) => `${role}: ${allowed(data, role)}`).join('; ') || t('probe.noRoles'),
                })}
          </li>
        </ul>
      )}
    </section>
  );
}
