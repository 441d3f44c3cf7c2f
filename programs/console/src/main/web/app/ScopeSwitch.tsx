import { useState } from 'preact/hooks';
import { api } from '#api';
import { visible } from '../api/bytes';
import { Dialog } from '../parts/Dialog';
import { Icon } from '../parts/Icon';
import { useLoaded } from '../parts/useLoaded';
import { batch } from '../signals';
import { t } from '../text';
import { belongsTo, DEFAULT_ENVIRONMENT, serviceName } from './names';
import { address, page, parameters, visit, type Page } from './route';
import { configEnvironments, scope, setScope, type Scope } from './scope';

const BY_ENVIRONMENT: readonly Page[] = ['configs', 'services'];
const BY_TEAM: readonly Page[] = [
  ...BY_ENVIRONMENT, 'changes', 'load', 'map', 'keys', 'coordination', 'topics', 'transactions', 'kubernetes', 'stacks',
  'teams',
];

const OFFERED_MAX = 60;

function choose(next: Scope): void {
  // The selected file or service may be outside of the new scope, so only the page's view is kept.
  const view = parameters.value.get('view');
  batch(() => {
    setScope(next);
    if (BY_TEAM.includes(page.value)) visit(address(page.value, view ? { view } : {}));
  });
}

async function teamNames(): Promise<string[]> {
  return (await api.teams.list({})).teams.map((each) => each.name);
}

async function serviceEnvironments(): Promise<string[]> {
  return (await api.services.list({})).services.map((each) => serviceName(each.name).environment);
}

function Choices(props: { of: keyof Scope; names: readonly string[]; choose: (name: string) => void }) {
  const chosen = scope.value[props.of];
  const names = [...new Set([...props.names.slice(0, OFFERED_MAX), chosen])].filter(Boolean).sort();
  return (
    <div role="group" aria-label={t(`scope.${props.of}`)}>
      <h3>{t(`scope.${props.of}`)}</h3>
      <div class="choices">
        {['', ...names].map((name) => (
          <button key={name} type="button" aria-pressed={name === chosen} onClick={() => props.choose(name)}>
            {name ? <bdi>{visible(name)}</bdi> : t(`scope.all.${props.of}`)}
            {name === DEFAULT_ENVIRONMENT && props.of === 'environment' && <small class="quiet"> (public)</small>}
          </button>
        ))}
      </div>
      {props.names.length > OFFERED_MAX && <small class="quiet">{t('scope.more')}</small>}
    </div>
  );
}

function Chooser(props: { close: () => void }) {
  const [typed, setTyped] = useState('');
  const teams = useLoaded(teamNames, '');
  const ofConfigs = useLoaded(configEnvironments, '');
  const ofServices = useLoaded(serviceEnvironments, '');
  const { team } = scope.value;
  const part = typed.trim();
  const environments = [...new Set([...ofConfigs.value?.map((each) => each.name) ?? [], ...ofServices.value ?? []])];
  const isOffered = (name: string): boolean => belongsTo(team, name) && name.includes(part);
  const failure = teams.failure || ofConfigs.failure || ofServices.failure;
  function chooseEnvironment(environment: string): void {
    choose({ team: belongsTo(team, environment) || environment === '' ? team : '', environment });
    props.close();
  }
  return (
    <Dialog title={t('scope.title')} close={props.close}>
      <form
        class="scope"
        onSubmit={(event) => {
          event.preventDefault();
          if (part) chooseEnvironment(part);
        }}
      >
        <input
          type="search"
          aria-label={t('scope.filter')}
          placeholder={t('scope.filter')}
          pattern="[^\/]*"
          spellcheck={false}
          value={typed}
          onInput={(event) => setTyped(event.currentTarget.value)}
        />
        <Choices
          of="team"
          names={teams.value?.filter((each) => each.includes(part)) ?? []}
          choose={(name) => choose({ team: name, environment: '' })}
        />
        <Choices of="environment" names={environments.filter(isOffered).sort()} choose={chooseEnvironment} />
        {!failure && !(teams.value && ofConfigs.value && ofServices.value) && (
          <p class="quiet" aria-busy="true">{t('loading')}</p>
        )}
        {failure && <p class="failure" role="alert">{failure}</p>}
        <p class="quiet"><small>{t('scope.explanation')}</small></p>
        <div class="buttons">
          {part && !environments.includes(part) && <button type="submit">{t('scope.new', { name: part })}</button>}
          <button type="button" onClick={props.close}>{t('scope.close')}</button>
        </div>
      </form>
    </Dialog>
  );
}

/** The switch for team and environment. A part that does not filter the open page is shown in grey. */
export function ScopeSwitch() {
  const [isOpen, setOpen] = useState(false);
  const part = (of: keyof Scope, pages: readonly Page[]) => {
    const [name, applies] = [scope.value[of], pages.includes(page.value)];
    return (
      <span class={!applies ? 'idle' : name ? 'chosen' : ''} title={t(applies ? `scope.${of}` : 'scope.idle')}>
        {name ? <bdi>{visible(name)}</bdi> : t(`scope.all.${of}`)}
      </span>
    );
  };
  return (
    <>
      <button type="button" class="scope" data-test="scope" aria-haspopup="dialog" onClick={() => setOpen(true)}>
        {part('team', BY_TEAM)}<span class="idle" aria-hidden="true">/</span>{part('environment', BY_ENVIRONMENT)}
        <Icon path="M4.5 6.5 8 10l3.5-3.5" />
      </button>
      {isOpen && <Chooser close={() => setOpen(false)} />}
    </>
  );
}
