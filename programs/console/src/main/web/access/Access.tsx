import { useEffect, useState } from 'preact/hooks';
import { api, type ListLimitsResponse } from '#api';
import * as access from '../api/access';
import { Refusal, reason, user } from '../api/gateway';
import { Confirm } from '../parts/Dialog';
import { useLoading } from '../parts/Loading';
import { t } from '../text';
import { Limits } from './Limits';
import { PermissionCheck } from './PermissionCheck';
import { Roles } from './Roles';
import { Usage } from './Usage';
import { Users } from './Users';

/** Followed by the name of a protocol: the user on whose behalf its clients act without a login. */
const ANONYMOUS = 'anonymous@';

/** All users and roles. */
export interface AccessData {
  readonly isOn: boolean;
  readonly users: ReadonlyMap<string, readonly string[]>;
  readonly roles: ReadonlyMap<string, readonly access.Permission[]>;
  /** The features to which a permission can be restricted. */
  readonly features: readonly string[];
  /** Null for an administrator of a team. */
  readonly limits: ListLimitsResponse | null;
}

/** What only root may read. An administrator of a team gets only the team's users and roles. */
async function readLimits(): Promise<ListLimitsResponse | null> {
  try {
    return await api.limits.list({});
  } catch (error) {
    if (error instanceof Refusal && error.isDenied) return null;
    throw error;
  }
}

async function read(): Promise<AccessData> {
  const names = await access.users();
  const [roleNames, limits] = await Promise.all([access.roles(), readLimits()]);
  const isOn = !limits || (await access.isAuthOn());
  const users = await Promise.all(names.map(async (name) => [name, await access.rolesOf(name)] as const));
  const roles = await Promise.all(roleNames.map(async (name) => [name, await access.permissionsOf(name)] as const));
  const features = (await api.roles.listFeatures({})).features.map((each) => each.name);
  return { isOn, users: new Map(users), roles: new Map(roles), features, limits };
}

/** Users, roles, and a check of a user's permissions. */
export function Access() {
  const [data, setData] = useState<AccessData | null>(null);
  const [failure, setFailure] = useState('');
  const [isSwitching, setSwitching] = useState(false);

  async function load(): Promise<void> {
    try {
      setData(await read());
      setFailure('');
    } catch (error) {
      setFailure(error instanceof Refusal && error.isDenied ? t('access.denied', { name: user.value }) : reason(error));
    }
  }
  useEffect(() => void load(), []);

  /** Runs an action, and reloads the data. */
  async function change(action: () => Promise<void>): Promise<void> {
    await action();
    await load();
  }

  useLoading(!data && !failure);
  if (failure) return <p class="failure" role="alert">{failure}</p>;
  if (!data) return null;
  const usersAndRoles = (
    <div class="columns">
      <Users data={data} change={change} />
      <Roles data={data} change={change} />
    </div>
  );
  if (!data.limits) return usersAndRoles;
  return (
    <>
      <section class="panel">
        <h2>
          {t('access.title')}
          <button type="button" class={data.isOn ? 'aside danger' : 'aside'} onClick={() => setSwitching(true)}>
            {t(data.isOn ? 'access.switchOff' : 'access.switchOn')}
          </button>
        </h2>
        <p class={data.isOn ? 'good' : 'warn'}>{t(data.isOn ? 'access.on' : 'access.off')}</p>
        {[...data.users]
          .filter(([name]) => name.startsWith(ANONYMOUS))
          .map(([name, roles]) => (
            <p key={name} class={roles.includes('root') ? 'warn' : 'quiet'}>
              {t('access.anonymous', { protocol: name.slice(ANONYMOUS.length), roles: roles.join(', ') || '–' })}
            </p>
          ))}
      </section>
      {usersAndRoles}
      <PermissionCheck data={data} />
      <Usage />
      <Limits data={data} limits={data.limits} change={change} />
      {isSwitching && (
        <Confirm
          title={t(data.isOn ? 'access.switchOff' : 'access.switchOn')}
          body={t(data.isOn ? 'access.offBody' : 'access.onBody')}
          action={t(data.isOn ? 'access.switchOff' : 'access.switchOn')}
          run={() => change(() => access.setAuth(!data.isOn))}
          close={() => setSwitching(false)}
        />
      )}
    </>
  );
}
