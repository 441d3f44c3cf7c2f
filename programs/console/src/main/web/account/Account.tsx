import { useState } from 'preact/hooks';
import { api, type IssuedToken, type TokenInfo } from '#api';
import { login, logout, reason, user } from '../api/gateway';
import { Confirm, Dialog } from '../parts/Dialog';
import { InputDialog } from '../parts/InputDialog';
import { useRefresh } from '../parts/useRefresh';
import { dateTime, t } from '../text';

const REFRESH_MILLIS = 10_000;
const DAY_SECONDS = 86_400;
const HOUR_SECONDS = 3_600;

export async function signOut(): Promise<void> {
  await logout();
  location.reload();
}

function Password() {
  const [isOpen, setOpen] = useState(false);
  const [isChanged, setChanged] = useState(false);
  const isOfProvider = user.value.startsWith('sso.');
  async function change(values: Record<string, string>): Promise<void> {
    const newPassword = values['new'] ?? '';
    if (newPassword !== values['again']) throw new Error(t('account.differ'));
    await api.logins.changePassword({ oldPassword: values['old'] ?? '', newPassword });
    await login(user.value, newPassword);
    setChanged(true);
  }
  return (
    <section class="panel" data-test="password">
      <h2>
        <bdi>{user.value}</bdi>
        {!isOfProvider && (
          <button type="button" class="aside" onClick={() => setOpen(true)}>{t('account.change')}</button>
        )}
      </h2>
      <p role="status">{t(isOfProvider ? 'account.ofProvider' : isChanged ? 'account.changed' : 'account.local')}</p>
      {isOpen && (
        <InputDialog
          title={t('account.change')}
          fields={[
            { name: 'old', label: t('account.old'), isSecret: true },
            { name: 'new', label: t('account.new'), isSecret: true },
            { name: 'again', label: t('account.again'), isSecret: true },
          ]}
          action={t('save')}
          run={change}
          close={() => setOpen(false)}
        />
      )}
    </section>
  );
}

function Secret(props: { issued: IssuedToken; close: () => void }) {
  return (
    <Dialog title={t('account.secretOf', { name: props.issued.token?.name ?? '' })} close={props.close} wide>
      <p>{t('account.saveNow', { user: props.issued.token?.user ?? '' })}</p>
      <form onSubmit={(event) => event.preventDefault()}>
        <label>
          {t('account.secret')}
          <input class="mono" readOnly value={props.issued.secret} onFocus={(event) => event.currentTarget.select()} />
        </label>
      </form>
      <div class="buttons">
        <button type="button" class="primary" onClick={props.close}>{t('account.saved')}</button>
      </div>
    </Dialog>
  );
}

function TokenRow(props: { token: TokenInfo; rotate: () => void; revoke: () => void }) {
  const { token } = props;
  const time = (millis: number) => <td><time>{dateTime(millis)}</time></td>;
  return (
    <tr>
      <td><bdi>{token.user}</bdi></td>
      <td>{token.name} {token.current && <span class="quiet">{t('account.current')}</span>}</td>
      <td>{t(`account.kind.${token.kind}`)}</td>
      {time(token.createdMillis)}
      {time(token.expiresMillis)}
      <td>
        <div class="actions">
          {token.kind === 'PROGRAM' && <button type="button" onClick={props.rotate}>{t('account.rotate')}</button>}
          {token.kind !== 'REPLACED' && <button type="button" onClick={props.revoke}>{t('account.revoke')}</button>}
        </div>
      </td>
    </tr>
  );
}

type Action = { readonly kind: 'create' } | { readonly kind: 'rotate' | 'revoke'; readonly token: TokenInfo };

function ActionDialog(props: { action: Action; done: (issued?: IssuedToken) => void; close: () => void }) {
  const { action, done, close } = props;
  if (action.kind === 'create') {
    return (
      <InputDialog
        title={t('account.create')}
        fields={[
          { name: 'name', label: t('account.name') },
          { name: 'days', label: t('account.days'), options: ['30', '1', '7', '90', '366'] },
          { name: 'user', label: t('account.for'), isOptional: true },
        ]}
        action={t('account.create')}
        run={async ({ name = '', days, user: holder = '' }) =>
          done(await api.logins.createToken({ user: holder, name, ttlSeconds: Number(days) * DAY_SECONDS }))}
        close={close}
      />
    );
  }
  const named = { user: action.token.user, name: action.token.name };
  return action.kind === 'rotate' ? (
    <InputDialog
      title={t('account.rotateOne', named)}
      body={t('account.rotateBody')}
      fields={[{ name: 'hours', label: t('account.overlap'), options: ['1', '0', '24', '168'] }]}
      action={t('account.rotate')}
      run={async ({ hours }) =>
        done(await api.logins.rotateToken({ ...named, overlapSeconds: Number(hours) * HOUR_SECONDS }))}
      close={close}
    />
  ) : (
    <Confirm
      title={t('account.revokeOne', named)}
      body={t('account.revokeBody')}
      action={t('account.revoke')}
      run={async () => {
        await api.logins.revokeToken(named);
        done();
      }}
      close={close}
    />
  );
}

function Tokens() {
  const [listed, setListed] = useState<{ readonly tokens: readonly TokenInfo[]; readonly more: boolean }>();
  const [failure, setFailure] = useState('');
  const [isAll, setAll] = useState(false);
  const [changes, setChanges] = useState(0);
  const [action, setAction] = useState<Action>();
  const [issued, setIssued] = useState<IssuedToken>();
  useRefresh(async (isOver) => {
    try {
      const answer = await api.logins.listTokens({ all: isAll });
      if (isOver()) return;
      setListed(answer);
      setFailure('');
    } catch (error) {
      if (!isOver()) setFailure(reason(error));
    }
  }, REFRESH_MILLIS, [isAll, changes]);
  function done(fresh?: IssuedToken): void {
    setIssued(fresh);
    setChanges((count) => count + 1);
  }
  return (
    <section class="panel" data-test="tokens">
      <h2>
        {t('account.tokens')}
        <button type="button" class="aside" onClick={() => setAction({ kind: 'create' })}>{t('account.create')}</button>
      </h2>
      <p>{t('account.about')}</p>
      <div class="bar">
        <label>
          <input type="checkbox" checked={isAll} onChange={(event) => setAll(event.currentTarget.checked)} />
          {' '}{t('account.all')}
        </label>
      </div>
      {failure && <p class="failure" role="alert">{failure}</p>}
      {!listed && !failure && <p class="quiet">{t('account.loading')}</p>}
      {listed?.tokens.length === 0 && <p class="quiet">{t('account.none')}</p>}
      {listed && listed.tokens.length > 0 && (
        <div class="wide-table">
          <table>
            <thead>
              <tr>
                <th>{t('login.name')}</th><th>{t('account.name')}</th><th>{t('account.kind')}</th>
                <th>{t('account.created')}</th><th>{t('account.expires')}</th><td />
              </tr>
            </thead>
            <tbody>
              {listed.tokens.map((token) => (
                <TokenRow
                  key={`${token.user} ${token.name} ${token.kind}`}
                  token={token}
                  rotate={() => setAction({ kind: 'rotate', token })}
                  revoke={() => setAction({ kind: 'revoke', token })}
                />
              ))}
            </tbody>
          </table>
        </div>
      )}
      {listed?.more && <p class="failure">{t('account.more')}</p>}
      {action && <ActionDialog action={action} done={done} close={() => setAction(undefined)} />}
      {issued && !action && <Secret issued={issued} close={() => setIssued(undefined)} />}
    </section>
  );
}

/** The page for the password and the tokens of the person who is logged in. */
export function Account() {
  return user.value ? <><Password /><Tokens /></> : <section class="panel"><p>{t('account.anonymous')}</p></section>;
}
