import type { ComponentChildren } from 'preact';
import * as access from '../api/access';
import { compareBytes, keyBytes, keyText } from '../api/bytes';
import { t } from '../text';
import type { AccessData } from './Access';
import { NamePanel } from './NamePanel';

const UNFOLDED_MAX = 8;

/** Describes the range of a permission. */
export function rangeText(permission: access.Permission): string {
  const { from, end } = permission;
  if (end.length === 0) return t('range.key', { key: keyText(from) });
  if (from.length === 0 && end.length === 1 && end[0] === 0) return t('range.all');
  const [first, last] = access.prefixRange(from.length === 1 && from[0] === 0 ? new Uint8Array(0) : from);
  if (compareBytes(first, from) === 0 && compareBytes(last, end) === 0) {
    return from.length === 1 && from[0] === 0 ? t('range.all') : t('range.prefix', { key: keyText(from) });
  }
  return t('range.fromTo', { from: keyText(from), to: keyText(end) });
}

/** Hides a long list of permissions until the user opens it. Each role of a team has dozens. */
function Folded(props: { count: number; children: ComponentChildren }) {
  if (props.count <= UNFOLDED_MAX) return <>{props.children}</>;
  return <details><summary>{t('roles.count', { count: props.count })}</summary>{props.children}</details>;
}

export function Roles(props: { data: AccessData; change: (action: () => Promise<void>) => Promise<void> }) {
  const { data, change } = props;
  const prefix = t('range.prefixOption');

  function grant(role: string, values: Record<string, string>): Promise<void> {
    const key = keyBytes(values['key'] ?? '');
    const [from, end] = values['range'] === prefix ? access.prefixRange(key) : [key, new Uint8Array(0)];
    const features = (values['features'] ?? '').split(/[\s,]+/).filter((each) => each !== '');
    return change(() => access.grantPermission(role, { kind: values['kind'] as access.Kind, from, end, features }));
  }

  return (
    <NamePanel
      texts="roles"
      entries={data.roles}
      details={(name, permissions) => (
        <Folded count={permissions.length}>
          {name === access.ROOT && <div class="quiet">{t('roles.root')}</div>}
          {permissions.map((each, i) => (
            <div key={i}>
              {t(`kind.${each.kind}`)} <span class="mono range">{rangeText(each)}</span>{' '}
              {each.features?.map((feature) => <span key={feature} class="tag">{feature}</span>)}
              <button
                type="button"
                class="small"
                title={t('roles.revoke')}
                aria-label={t('roles.revoke')}
                onClick={() => void change(() => access.revokePermission(name, each))}
              >
                ×
              </button>
            </div>
          ))}
        </Folded>
      )}
      fields={[{ name: 'name', label: t('roles.role') }]}
      add={(values) => change(() => access.addRole(values['name'] ?? ''))}
      remove={(name) => change(() => access.deleteRole(name))}
      actions={[
        {
          label: t('roles.grant'),
          title: (name) => t('roles.grantTo', { name }),
          body: t('roles.grantBody', { features: data.features.join(', ') }),
          fields: [
            { name: 'kind', label: t('roles.kind'), options: ['READ', 'WRITE', 'READWRITE'] },
            { name: 'key', label: t('roles.key'), isOptional: true },
            { name: 'range', label: t('roles.range'), options: [prefix, t('range.keyOption')] },
            { name: 'features', label: t('roles.features'), isOptional: true },
          ],
          run: grant,
        },
      ]}
    />
  );
}
