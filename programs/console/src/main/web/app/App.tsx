import { useEffect } from 'preact/hooks';
import { signOut } from '../account/Account';
import { leaderOf, nameOf } from '../api/cluster';
import { isLoginNeeded, user } from '../api/gateway';
import { Age } from '../parts/Age';
import { Dialog } from '../parts/Dialog';
import { Icon } from '../parts/Icon';
import { isPageLoading, Loading, useLoading } from '../parts/Loading';
import { Search } from '../search/Search';
import { t } from '../text';
import { Login } from './Login';
import { isMenuOpen, Navigation } from './Navigation';
import { VIEWS } from './pages';
import { page, visits } from './route';
import { useOwnTeam } from './scope';
import { ScopeSwitch } from './ScopeSwitch';
import { picture, self, trouble } from './state';

function Head() {
  const leader = picture.value && leaderOf(picture.value);
  const title = t(`nav.${page.value}`);
  useEffect(() => {
    document.title = `${title} · Althing`;
  }, [title]);
  return (
    <header>
      <button
        type="button"
        class="menu"
        aria-label={t('nav.menu')}
        aria-controls="side"
        aria-expanded={isMenuOpen.value}
        onClick={() => (isMenuOpen.value = true)}
      >
        <Icon path="M2 4h12M2 8h12M2 12h12" />
      </button>
      <h1>{title}</h1>
      {!isLoginNeeded.value && <ScopeSwitch />}
      <div class="where">
        {self.value && (
          <span class="optional" title={t('head.memberTitle')}>{t('head.member', { name: nameOf(self.value) })}</span>
        )}
        {picture.value && (
          <span class={leader ? 'optional' : 'bad'}>
            {leader ? t('head.leader', { name: nameOf(leader) }) : t('summary.noLeader')}
          </span>
        )}
        {user.value && (
          <button type="button" class="optional" onClick={() => void signOut()}>
            {t('head.logout', { name: user.value })}
          </button>
        )}
      </div>
      {!isLoginNeeded.value && <Search />}
    </header>
  );
}

/** A warning while the member does not respond, with links to other members. */
function Trouble() {
  const present = trouble.value;
  if (!present) return null;
  const others = picture.value?.members.filter((member) => member.id !== picture.value?.self) ?? [];
  return (
    <div class="trouble" role="alert">
      <strong>{t('trouble.title')}</strong> <Age millis={present.sinceMillis} /> {present.why}
      {others.length > 0 && (
        <span>
          {' '}{t('trouble.others')}
          {others.map((member) =>
            member.clientUrls.filter((url) => /^https?:\/\//.test(url)).map((url) => (
              <a key={url} href={`${url}/ui/`}>{nameOf(member)}</a>
            )),
          )}
        </span>
      )}
    </div>
  );
}

export function App() {
  const hasScope = useOwnTeam();
  useLoading(!hasScope || (!picture.value && !trouble.value && !isLoginNeeded.value));
  const View = VIEWS[page.value].view;
  return (
    <>
      <button type="button" class="skip" onClick={() => document.querySelector('main')?.focus()}>
        {t('nav.skip')}
      </button>
      <Navigation />
      <div class="content">
        <Head />
        <Trouble />
        <Loading />
        <main key={`${page.value} ${visits.value}`} class={page.value} tabIndex={-1} aria-busy={isPageLoading.value}>
          {isLoginNeeded.value && !user.value ? <Login /> : hasScope && <View />}
        </main>
      </div>
      {isLoginNeeded.value && user.value && (
        <Dialog title={t('login.again')} close={() => undefined}><Login /></Dialog>
      )}
    </>
  );
}
