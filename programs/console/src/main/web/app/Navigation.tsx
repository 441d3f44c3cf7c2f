import { signal } from '../signals';
import { useEffect, useRef, useState } from 'preact/hooks';
import { signOut } from '../account/Account';
import { user } from '../api/gateway';
import { Icon } from '../parts/Icon';
import { useLoaded } from '../parts/useLoaded';
import { language, t } from '../text';
import { hasObjects, IS_IN_USE } from './inUse';
import { GROUPS, VIEWS } from './pages';
import { address, page, PAGES, type Page } from './route';
import { hasTeams, ownTeam } from './scope';
import { picture } from './state';
import { nextTheme, theme } from './theme';

/** Whether the navigation is shown on a narrow screen; a wide one always shows it. */
export const isMenuOpen = signal(false);

const OBJECTS_MILLIS = 60_000;

const BOOK = 'M8 4C6.5 2.5 4 2.5 2 3v10c2-.5 4.5-.5 6 1 1.5-1.5 4-1.5 6-1V3c-2-.5-4.5-.5-6 1v10';

function close(): void {
  isMenuOpen.value = false;
}

function Link({ to }: { to: Page }) {
  return (
    <a href={address(to)} aria-current={page.value === to ? 'page' : undefined} onClick={close}>
      <Icon path={VIEWS[to].icon} />{t(`nav.${to}`)}
    </a>
  );
}

/** The pages that were in use at some time since the console was opened. They stay, so that links do not jump. */
const used = new Set<Page>();

function usePagesInUse(): readonly Page[] {
  const mayHaveObjects = !used.has('kubernetes') && !!picture.value?.inUse.includes('kubernetes');
  const objects = useLoaded(
    async () => mayHaveObjects && hasObjects(ownTeam.value),
    `${mayHaveObjects} ${ownTeam.value} ${Math.floor((picture.value?.now ?? 0) / OBJECTS_MILLIS)}`,
  );
  const now = {
    picture: picture.value, isLoggedIn: user.value !== '', hasTeams: hasTeams.value, hasObjects: !!objects.value,
  };
  for (const each of PAGES) if (IS_IN_USE[each](now)) used.add(each);
  return PAGES.filter((each) => used.has(each));
}

/** Arrows, Home and End move between the links. */
function move(event: KeyboardEvent, nav: HTMLElement): void {
  const links = [...nav.querySelectorAll('a')];
  const at = links.findIndex((each) => each === document.activeElement);
  const to = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: -1 }[event.key];
  if (to === undefined) return;
  event.preventDefault();
  links.at(to % links.length)?.focus();
}

export function Navigation() {
  const side = useRef<HTMLElement>(null);
  const isOpen = isMenuOpen.value;
  const [isUnfolded, setUnfolded] = useState(false);
  const inUse = usePagesInUse();
  const shown = PAGES.filter((each) => inUse.includes(each) || (each === page.value && !isUnfolded));
  const folded = PAGES.filter((each) => !shown.includes(each));
  useEffect(() => {
    if (!isOpen) return;
    const opener = document.activeElement;
    side.current?.querySelector<HTMLElement>('[aria-current]')?.focus();
    return () => {
      if (opener instanceof HTMLElement) opener.focus();
    };
  }, [isOpen]);
  return (
    <>
      {isOpen && <div class="backdrop" onClick={close} />}
      <aside ref={side} id="side" class={isOpen ? 'open' : ''} onKeyDown={(event) => event.key === 'Escape' && close()}>
        <a class="brand" href={address('overview')} onClick={close}><img src="./icon.svg" alt="" />Althing</a>
        <nav aria-label={t('nav.label')} onKeyDown={(event) => move(event, event.currentTarget)}>
          {GROUPS.map((group) => {
            const pages = shown.filter((each) => VIEWS[each].group === group);
            return pages.length > 0 && (
              <div key={group} role="group" aria-labelledby={group === 'first' ? undefined : `group-${group}`}>
                {group !== 'first' && <span id={`group-${group}`} class="group">{t(`nav.group.${group}`)}</span>}
                {pages.map((each) => <Link key={each} to={each} />)}
              </div>
            );
          })}
          <button type="button" class="group" aria-expanded={isUnfolded} onClick={() => setUnfolded(!isUnfolded)}>
            {t('nav.more', { count: folded.length })}
          </button>
          {isUnfolded && folded.map((each) => <Link key={each} to={each} />)}
          <a class="docs" href="docs/"><Icon path={BOOK} />{t('nav.docs')}</a>
        </nav>
        {user.value && (
          <button type="button" class="logout" onClick={() => void signOut()}>
            {t('head.logout', { name: user.value })}
          </button>
        )}
        <div class="preferences">
          <button type="button" onClick={() => (language.value = language.value === 'en' ? 'zh' : 'en')} lang="">
            {language.value === 'en' ? '中文' : 'English'}
          </button>
          <button type="button" onClick={nextTheme} title={t('theme.title')}>{t(`theme.${theme.value}`)}</button>
        </div>
      </aside>
    </>
  );
}
