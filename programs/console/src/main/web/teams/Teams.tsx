import { api, type TeamArea, type TeamDetails, type TeamSummary } from '#api';
import { amount, KINDS } from '../access/limitKinds';
import { visible } from '../api/bytes';
import { titleOf } from '../api/traffic';
import { address, parameters } from '../app/route';
import { scope } from '../app/scope';
import { AuditRows } from '../audit/Audit';
import { Empty } from '../parts/Empty';
import { useLatest } from '../parts/useLatest';
import { WithCode } from '../parts/WithCode';
import { count, language, size, t } from '../text';
import { FEATURES_ZH, PROTOCOLS_ZH } from '../text/teams';

const REFRESH_MILLIS = 3_000;
const RECORDS_SHOWN = 10;

function Roles(props: { of: readonly string[] }) {
  return <>{props.of.map((role) => <span key={role} class="tag"><bdi>{visible(role)}</bdi></span>)}</>;
}

function List(props: { teams: readonly TeamSummary[]; chosen: string }) {
  return (
    <div class="wide-table">
      <table>
        <thead>
          <tr>
            <th>{t('scope.team')}</th>
            <th class="number">{t('teams.users')}</th>
            <th class="number">{t('limit.stored-bytes')}</th>
            <th>{t('teams.ownRoles')}</th>
          </tr>
        </thead>
        <tbody>
          {props.teams.map(({ name, users, storedBytes, ownRoles }) => (
            <tr key={name} class={name === props.chosen ? 'chosen' : ''} data-team={name}>
              <td><a href={address('teams', { name })}>{name}</a></td>
              <td class="number">{count(users)}</td>
              <td class="number">{size(storedBytes)}</td>
              <td>{ownRoles.length > 0 ? <Roles of={ownRoles} /> : '–'}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Usage({ team }: { team: TeamDetails }) {
  return (
    <section class="panel" data-test="team-usage">
      <h2>{t('teams.usage', { name: team.name })}</h2>
      <div class="wide-table">
        <table>
          <thead>
            <tr>
              <th />
              <th class="number">{t('teams.used')}</th>
              <th class="number">{t('limits.limit')}</th>
              <th class="number">{t('teams.delayed')}</th>
              <th class="number">{t('teams.refused')}</th>
            </tr>
          </thead>
          <tbody>
            {KINDS.map((kind) => {
              const use = team.usage.find((each) => each.limit === kind);
              const { used = 0, max = 0, delayed = 0, refused = 0 } = use ?? {};
              return (
                <tr key={kind}>
                  <td>{t(`limit.${kind}`)}</td>
                  <td class="number">{amount(kind, used)}</td>
                  <td class="number">{max > 0 ? amount(kind, max) : t('limits.unlimited')}</td>
                  <td class={delayed > 0 ? 'number warn' : 'number'}>{count(delayed)}</td>
                  <td class={refused > 0 ? 'number bad' : 'number'}>{count(refused)}</td>
                </tr>
              );
            })}
          </tbody>
        </table>
      </div>
      <p class="quiet"><small>{t('teams.usageNote')}</small></p>
    </section>
  );
}

function Users({ team }: { team: TeamDetails }) {
  return (
    <section class="panel" data-test="team-users">
      <h2>{t('teams.users')}</h2>
      {team.users.length === 0 && <p class="quiet">{t('teams.noUsers')}</p>}
      <table>
        <tbody>
          {team.users.map(({ name, roles }) => (
            <tr key={name}><td><bdi>{visible(name)}</bdi></td><td><Roles of={roles} /></td></tr>
          ))}
        </tbody>
      </table>
      <p class="quiet"><small>{t('teams.usersNote')}</small></p>
    </section>
  );
}

/** The member describes the names in English. That text also stands in for a plug-in without a translation. */
function description(area: TeamArea, team: string): string {
  const translated = language.value === 'zh' && (area.isProtocol ? PROTOCOLS_ZH : FEATURES_ZH).get(area.name);
  return translated ? translated.replaceAll('{team}', team) : area.usage;
}

function Areas({ team, isProtocol }: { team: TeamDetails; isProtocol: boolean }) {
  return (
    <section class="panel" data-test="team-names">
      <h2>{t(isProtocol ? 'teams.clients' : 'teams.names')}</h2>
      <table>
        <tbody>
          {team.areas.filter((area) => area.isProtocol === isProtocol).map((area) => (
            <tr key={area.name} title={area.keys.join('\n')}>
              <td>{isProtocol ? titleOf(area.name) : area.name}</td>
              <td><WithCode text={description(area, team.name)} /></td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

function Records({ team }: { team: string }) {
  const request = { filter: { team }, limit: RECORDS_SHOWN };
  const { value, failure } = useLatest(() => api.audit.list(request), REFRESH_MILLIS);
  return (
    <section class="panel" data-test="team-audit">
      <h2>{t('teams.audit')}<a class="aside" href={address('audit', { team })}>{t('teams.allRecords')}</a></h2>
      {failure && <p class="failure" role="alert">{failure}</p>}
      {value?.records.length === 0 && <p class="quiet">{t('audit.none')}</p>}
      {value && value.records.length > 0 && <AuditRows records={value.records} />}
    </section>
  );
}

function Team({ name }: { name: string }) {
  const { value: team, failure } = useLatest(() => api.teams.get({ name }), REFRESH_MILLIS);
  return (
    <>
      {failure && <p class="failure" role="alert">{failure}</p>}
      {team?.isOutdated && <p class="notice" role="status">{t('teams.outdated', { name })}</p>}
      {team && (
        <>
          <div class="columns"><Usage team={team} /><Users team={team} /></div>
          <Records team={name} />
          <div class="columns"><Areas team={team} isProtocol={false} /><Areas team={team} isProtocol /></div>
        </>
      )}
    </>
  );
}

/** The user's teams, or all teams for root, and the usage, users, audit records and names of one of them. */
export function Teams() {
  const { value, failure } = useLatest(() => api.teams.list({}), REFRESH_MILLIS);
  const names = value?.teams.map((each) => each.name) ?? [];
  const wanted = parameters.value.get('name') ?? scope.peek().team;
  const chosen = names.includes(wanted) ? wanted : names[0];
  return (
    <>
      <section class="panel" data-test="teams">
        <h2>{t('nav.teams')}</h2>
        {failure && <p class="failure" role="alert">{failure}</p>}
        {value && !chosen && <Empty text={t('teams.none')} commands="teams" />}
        {value && chosen && <List teams={value.teams} chosen={chosen} />}
      </section>
      {chosen && <Team key={chosen} name={chosen} />}
    </>
  );
}
