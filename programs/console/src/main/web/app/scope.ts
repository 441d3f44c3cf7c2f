import { useEffect } from 'preact/hooks';
import { api, type ConfigEnvironment } from '#api';
import { user } from '../api/gateway';
import type { Page } from '../coordination/usePages';
import { signal } from '../signals';
import { belongsTo, serviceName } from './names';

/**
 * The team and the environment that the switch in the header selects. They only filter what pages show; the user's
 * permissions decide what the member returns. Each browser tab has its own choice.
 */

const TEAM = 'althing.team';
const ENVIRONMENT = 'althing.environment';
const CHOSEN_FOR = 'althing.scopeUser';
const OWN_TEAM = 'althing.ownTeam';
const HAS_TEAMS = 'althing.hasTeams';
const PAGES_MAX = 50;

/** An empty name stands for all. */
export interface Scope {
  readonly team: string;
  readonly environment: string;
}

export const scope = signal<Scope>({
  team: sessionStorage.getItem(TEAM) ?? '', environment: sessionStorage.getItem(ENVIRONMENT) ?? '',
});

export function setScope(next: Scope): void {
  sessionStorage.setItem(TEAM, next.team);
  sessionStorage.setItem(ENVIRONMENT, next.environment);
  scope.value = next;
}

/** A team in which the user has a role; empty for none. */
export const ownTeam = signal(sessionStorage.getItem(OWN_TEAM) ?? '');

/** Whether the user could see any team at its login. */
export const hasTeams = signal(sessionStorage.getItem(HAS_TEAMS) === 'true');

/** The user for whom the scope was chosen. */
const chosenFor = signal(sessionStorage.getItem(CHOSEN_FOR) ?? '');

async function selectOwnTeam(name: string): Promise<void> {
  // After a failure the scope stays as it is, and the switch shows the reason.
  const teams = (await api.teams.list({}).catch(() => null))?.teams;
  if (user.peek() !== name) return;
  const { team } = scope.peek();
  const own = teams?.find((each) => each.ownRoles.length > 0)?.name ?? '';
  if (teams && team !== own && !teams.some((each) => each.name === team)) setScope({ team: own, environment: '' });
  ownTeam.value = own;
  hasTeams.value = !!teams?.length;
  sessionStorage.setItem(OWN_TEAM, own);
  sessionStorage.setItem(HAS_TEAMS, String(hasTeams.peek()));
  sessionStorage.setItem(CHOSEN_FOR, name);
  chosenFor.value = name;
}

/**
 * Selects a team of the user after a login, because a member of a team may not list the names of all teams.
 *
 * @returns whether pages can be shown
 */
export function useOwnTeam(): boolean {
  const name = user.value;
  const isChosen = name === '' || name === chosenFor.value;
  useEffect(() => {
    if (!isChosen) void selectOwnTeam(name);
  }, [name]);
  return isChosen;
}

// The frame opens the page anew when the scope changes, so the following functions need not subscribe to it.

export function isOfTeam(name: string): boolean {
  return belongsTo(scope.peek().team, name);
}

/** Leaves only the selected team's items in a page of a list. */
export async function ofTeam<T>(page: Promise<Page<T>>, nameOf: (item: T) => string): Promise<Page<T>> {
  const { items, next } = await page;
  return { items: items.filter((each) => isOfTeam(nameOf(each))), next };
}

/** Returns the prefix of the selected team's keys and locks; empty if no team is selected. */
export function teamPrefix(): string {
  return scope.peek().team && `${scope.peek().team}/`;
}

export function isServiceInScope(registered: string): boolean {
  const { environment } = scope.peek();
  return isOfTeam(registered) && (environment === '' || serviceName(registered).environment === environment);
}

/** Returns the environments in which the user may read configuration, sorted by name. */
export async function configEnvironments(): Promise<ConfigEnvironment[]> {
  const found = new Map<string, ConfigEnvironment>();
  let [page, pages] = ['', 0];
  do {
    const response = await api.configs.listEnvironments({ page });
    for (const each of response.environments) found.set(`${each.organisation}/${each.name}`, each);
    page = response.nextPage;
  } while (page && ++pages < PAGES_MAX);
  return [...found.values()].sort((a, b) => a.name.localeCompare(b.name));
}
