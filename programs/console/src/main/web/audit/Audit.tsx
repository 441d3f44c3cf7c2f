import { useEffect, useState } from 'preact/hooks';
import { api, type AuditFilter, type AuditRecord } from '#api';
import { visible } from '../api/bytes';
import { Refusal, reason, user } from '../api/gateway';
import { nameOf } from '../api/cluster';
import { parameters } from '../app/route';
import { picture } from '../app/state';
import { Empty } from '../parts/Empty';
import { useLoading } from '../parts/Loading';
import { WithDates } from '../parts/WithDates';
import { dateTime, t } from '../text';

const STEP = 100;

/** Returns the choices of the filter: all actions, then each group, such as `user.`, before its actions. */
function choices(actions: readonly string[]): string[] {
  return [...new Set(['', ...actions.flatMap((each) => [each.slice(0, each.indexOf('.') + 1), each])])];
}

/** Converts the value of a date field, which is in local time. */
function millis(local: string): number {
  const parsed = new Date(local).getTime();
  return Number.isNaN(parsed) ? 0 : parsed;
}

function memberOf(record: AuditRecord): string {
  return BigInt(record.member).toString(16);
}

/** Returns all matching entries as JSON lines, the oldest first. */
async function exported(filter: AuditFilter): Promise<string> {
  let lines = '';
  const add = (each: AuditRecord): void => {
    lines += `${JSON.stringify({ ...each, place: String(each.place), member: memberOf(each) })}\n`;
  };
  await api.audit.export({ filter }, add, AbortSignal.timeout(60_000));
  return lines;
}

function memberName(id: string): string {
  const known = picture.value?.members.find((each) => each.id === id);
  return known ? nameOf(known) : id;
}

function save(text: string): void {
  const url = URL.createObjectURL(new Blob([text], { type: 'application/x-ndjson' }));
  const link = document.createElement('a');
  link.href = url;
  link.download = 'audit.jsonl';
  link.click();
  URL.revokeObjectURL(url);
}

export function AuditRows(props: { records: readonly AuditRecord[] }) {
  return (
    <div class="wide-table">
      <table>
        <thead>
          <tr>
            <th class="number">{t('audit.place')}</th>
            <th>{t('audit.when')}</th>
            <th>{t('audit.who')}</th>
            <th>{t('audit.what')}</th>
            <th>{t('audit.whom')}</th>
            <th>{t('audit.detail')}</th>
            <th>{t('audit.asked')}</th>
          </tr>
        </thead>
        <tbody>
          {props.records.map((each) => (
            <tr key={each.place}>
              <td class="number quiet">{each.place}</td>
              <td><time title={each.at}>{dateTime(each.atMillis)}</time></td>
              <td>
                <bdi>{visible(each.user) || <span class="quiet">{t('audit.anonymous')}</span>}</bdi>
                {each.address && <small class="quiet mono"> {each.address}</small>}
              </td>
              <td class="mono">{each.action}</td>
              <td class="key-name"><bdi>{visible(each.subject)}</bdi></td>
              <td class="key-name"><bdi><WithDates text={visible(each.detail)} /></bdi></td>
              <td class="quiet">{memberName(memberOf(each))}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

/** The audit log. */
export function Audit() {
  const [name, setName] = useState('');
  const [group, setGroup] = useState('');
  const [actions, setActions] = useState<readonly string[]>([]);
  const [from, setFrom] = useState('');
  const [to, setTo] = useState('');
  const [records, setRecords] = useState<readonly AuditRecord[] | null>(null);
  const [hasMore, setMore] = useState(false);
  const [failure, setFailure] = useState('');
  const team = parameters.value.get('team') ?? '';
  const filter: AuditFilter = { team, user: name, action: group, fromMillis: millis(from), toMillis: millis(to) };

  function failed(error: unknown): void {
    const isDenied = error instanceof Refusal && error.isDenied;
    setFailure(isDenied ? t('audit.denied', { name: user.value }) : reason(error));
  }
  async function load(known: readonly AuditRecord[], isOver: () => boolean): Promise<void> {
    try {
      const page = await api.audit.list({ filter, limit: STEP, before: known.at(-1)?.place ?? 0 });
      if (isOver()) return;
      setRecords([...known, ...page.records]);
      setMore(page.more);
      if (known.length === 0) setActions(page.actions);
      setFailure('');
    } catch (error) {
      if (!isOver()) failed(error);
    }
  }
  useLoading(!records && !failure);
  useEffect(() => {
    let over = false;
    void load([], () => over);
    return () => void (over = true);
  }, [team, name, group, from, to]);

  return (
    <section class="panel" data-test="audit">
      <h2>
        {team ? t('teams.auditOf', { name: visible(team) }) : t('audit.title')}
        <button type="button" class="aside" onClick={() => void load([], () => false)}>{t('reload')}</button>
        <button type="button" onClick={() => void exported(filter).then(save, failed)}>{t('audit.export')}</button>
      </h2>
      <div class="bar">
        <label>
          {t('login.name')}
          <input value={name} autocomplete="off" onInput={(event) => setName(event.currentTarget.value)} />
        </label>
        <label>
          {t('audit.what')}
          <select value={group} onChange={(event) => setGroup(event.currentTarget.value)}>
            {choices(actions).map((each) => <option key={each} value={each}>{each || t('locks.all')}</option>)}
          </select>
        </label>
        <label>
          {t('audit.from')}
          <input type="datetime-local" value={from} onInput={(event) => setFrom(event.currentTarget.value)} />
        </label>
        <label>
          {t('audit.to')}
          <input type="datetime-local" value={to} onInput={(event) => setTo(event.currentTarget.value)} />
        </label>
      </div>
      {failure && <p class="failure" role="alert">{failure}</p>}
      {records?.length === 0 && (team || name || group || from || to
        ? <p class="quiet">{t('audit.none')}</p>
        : <Empty text={t('audit.empty')} commands="audit" />)}
      {records && records.length > 0 && <AuditRows records={records} />}
      {hasMore && (
        <button type="button" onClick={() => void load(records ?? [], () => false)}>
          {t('leases.show', { count: STEP })}
        </button>
      )}
      <p class="quiet"><small>{t('audit.bounds')}</small></p>
    </section>
  );
}
