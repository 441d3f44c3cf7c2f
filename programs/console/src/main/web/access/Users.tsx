import * as access from '../api/access';
import { t } from '../text';
import type { AccessData } from './Access';
import { NamePanel } from './NamePanel';

export function Users(props: { data: AccessData; change: (action: () => Promise<void>) => Promise<void> }) {
  const { data, change } = props;
  const password = { name: 'password', label: t('login.password'), isSecret: true };
  return (
    <NamePanel
      texts="users"
      entries={data.users}
      details={(name, roles) =>
        roles.map((role) => (
          <span key={role} class="tag">
            {role}
            <button
              type="button"
              title={t('users.revoke', { role })}
              aria-label={t('users.revoke', { role })}
              onClick={() => void change(() => access.revokeRole(name, role))}
            >
              ×
            </button>
          </span>
        ))
      }
      fields={[{ name: 'name', label: t('login.name') }, password]}
      add={(values) => change(() => access.addUser(values['name'] ?? '', values['password'] ?? ''))}
      remove={(name) => change(() => access.deleteUser(name))}
      actions={[
        {
          label: t('users.grant'),
          title: (name) => t('users.grantTo', { name }),
          fields: [{ name: 'role', label: t('roles.role'), options: [...data.roles.keys()] }],
          run: (name, values) => change(() => access.grantRole(name, values['role'] ?? '')),
        },
        {
          label: t('users.password'),
          title: (name) => t('users.passwordOf', { name }),
          submit: t('save'),
          fields: [password],
          run: (name, values) => change(() => access.changePassword(name, values['password'] ?? '')),
        },
      ]}
    />
  );
}
