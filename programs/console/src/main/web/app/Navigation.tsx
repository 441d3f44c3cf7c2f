import { signal } from '../signals';
import { useEffect, useRef } from 'preact/hooks';
import { Icon } from '../parts/Icon';
import { language, t } from '../text';
import { GROUPS, VIEWS } from './pages';
import { address, page, PAGES, type Page } from './route';
import { nextTheme, theme } from './theme';

/** Whether the navigation is shown on a narrow screen; a wide one always shows it. */
export const isMenuOpen = signal(false);

const BOOK = 'M8 4C6.5 2.5 4 2.5 2 3v10c2-.5 4.5-.5 6 1 1.5-1.5 4-1.5 6-1V3c-2-.5-4.5-.5-6 1v10';

function close(): void {
  isMenuOpen.value = false;
}

function current(of: Page): 'page' | undefined {
  return page.value === of ? 'page' : undefined;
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
          {GROUPS.map((group) => (
            <div key={group} role="group" aria-labelledby={group === 'first' ? undefined : `group-${group}`}>
              {group !== 'first' && <span id={`group-${group}`} class="group">{t(`nav.group.${group}`)}</span>}
              {PAGES.filter((each) => VIEWS[each].group === group).map((each) => (
                <a key={each} href={address(each)} aria-current={current(each)} onClick={close}>
                  <Icon path={VIEWS[each].icon} />{t(`nav.${each}`)}
                </a>
              ))}
              {group === 'learn' && <a href="docs/"><Icon path={BOOK} />{t('nav.docs')}</a>}
            </div>
          ))}
        </nav>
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
