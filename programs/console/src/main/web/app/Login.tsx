import { useEffect, useState } from 'preact/hooks';
import { login, reason, user } from '../api/gateway';
import { beginSignOn, isSignOnOffered, signOnFailure } from '../api/signOn';
import { t } from '../text';

/** The login form; shown only if the cluster requires a login. */
export function Login() {
  const [name, setName] = useState(user.value.startsWith('sso.') ? '' : user.value);
  const [isOffered, setOffered] = useState(false);
  useEffect(() => void isSignOnOffered().then(setOffered, () => undefined), []);
  const [password, setPassword] = useState('');
  const [failure, setFailure] = useState('');
  async function enter(event: Event): Promise<void> {
    event.preventDefault();
    try {
      setFailure('');
      signOnFailure.value = '';
      await login(name, password);
    } catch (error) {
      setFailure(reason(error));
    }
  }
  return (
    <form class={user.value ? '' : 'panel login'} onSubmit={(event) => void enter(event)}>
      {!user.value && <h2>{t('login.title')}</h2>}
      {isOffered && (
        <p>
          <button type="button" class="primary" onClick={() => void beginSignOn()}>{t('signOn.action')}</button>
        </p>
      )}
      {signOnFailure.value && <p class="failure" role="alert">{signOnFailure.value}</p>}
      <p>{t(isOffered ? 'signOn.otherwise' : 'login.body')}</p>
      <label>
        {t('login.name')}
        <input
          value={name}
          autocomplete="username"
          required
          autofocus
          onInput={(e) => setName(e.currentTarget.value)}
        />
      </label>
      <label>
        {t('login.password')}
        <input
          type="password"
          value={password}
          autocomplete="current-password"
          required
          onInput={(e) => setPassword(e.currentTarget.value)}
        />
      </label>
      {failure && <p class="failure" role="alert">{failure}</p>}
      <div class="buttons">
        <button type="submit" class={isOffered ? '' : 'primary'}>{t('login.action')}</button>
      </div>
    </form>
  );
}
