import { useEffect, useState } from 'preact/hooks';
import { disarm, metricsOf, nameOf } from '../api/cluster';
import { reason } from '../api/gateway';
import { figure, type Figures } from '../api/metrics';
import { parameters } from '../app/route';
import { picture, self } from '../app/state';
import { Attention } from '../overview/Attention';
import { Confirm } from '../parts/Dialog';
import { Age } from '../parts/Age';
import { useRefresh } from '../parts/useRefresh';
import { count, duration, size, t, type Text } from '../text';
import { Busy } from './Busy';
import { LiveChart } from './LiveChart';
import { Recording } from './series';
import { Space } from './Space';

const PERIOD_MILLIS = 1_000;

/** The samples of each member that was shown, as long as the tab is open. */
const recordings = new Map<string, Recording>();

function recordingOf(member: string): Recording {
  let found = recordings.get(member);
  if (!found) recordings.set(member, (found = new Recording()));
  return found;
}

function whole(value: number): string {
  return Number.isNaN(value) ? t('unknown') : count(value);
}

function Facts(props: { figures: Figures }) {
  const of = (name: string, labels?: Record<string, string>): number => figure(props.figures, name, labels);
  const now = Date.now() / 1_000;
  const certificate = of('althing_certificate_end_timestamp_seconds');
  const facts: [string, string][] = [
    [t('fact.keys'), whole(of('etcd_debugging_mvcc_keys_total'))],
    [t('fact.watchers'), whole(of('etcd_debugging_mvcc_watcher_total'))],
    [t('fact.slowWatchers'), whole(of('etcd_debugging_mvcc_slow_watcher_total'))],
    [t('fact.leases'), whole(of('althing_leases'))],
    [t('fact.connections'), whole(of('althing_client_connections'))],
    [t('fact.leaderChanges'), whole(of('etcd_server_leader_changes_seen_total'))],
    [t('fact.failedWrites'), whole(of('etcd_server_proposals_failed_total'))],
    [t('fact.slowApplies'), whole(of('etcd_server_slow_apply_total'))],
    [t('fact.refused'), whole(of('althing_answers_refused_total'))],
    [t('fact.memory'), size(of('process_resident_memory_bytes') || 0)],
    [t('fact.disk'), size(of('althing_disk_free_bytes', { directory: 'data' }) || 0)],
    [t('fact.up'), duration(now - of('process_start_time_seconds'))],
  ];
  if (!Number.isNaN(certificate)) facts.push([t('fact.certificate'), duration(certificate - now)]);
  return (
    <dl class="facts">
      {facts.map(([name, value]) => <div key={name}><dt>{name}</dt><dd>{value}</dd></div>)}
    </dl>
  );
}

const ALARM_TEXTS: Record<string, Text> = { NOSPACE: 'health.noSpace', DISKFULL: 'health.diskFull' };

/** The alarms that etcd's API can disarm by these names. The others clear when their cause is gone. */
const DISARMABLE = ['NOSPACE', 'CORRUPT'];

function Alarms(props: { figures: Figures }) {
  const [selected, setSelected] = useState('');
  const up = (props.figures.get('althing_alarms') ?? []).filter((sample) => sample.value > 0);
  return (
    <div class="alarms">
      {up.length === 0 ? (
        <span class="good">{t('health.noAlarms')}</span>
      ) : (
        up.map(({ labels }) => (
          <p key={labels['alarm']}>
            <strong class="bad">{t('health.alarm', { kind: labels['alarm'] ?? '' })}</strong>{' '}
            {t(ALARM_TEXTS[labels['alarm'] ?? ''] ?? 'health.corrupt')}{' '}
            {DISARMABLE.includes(labels['alarm'] ?? '') && (
              <button type="button" class="danger" onClick={() => setSelected(labels['alarm'] ?? '')}>
                {t('disarm.action')}
              </button>
            )}
          </p>
        ))
      )}
      {selected && (
        <Confirm
          title={t('disarm.title', { kind: selected })}
          body={t('disarm.body')}
          action={t('disarm.action')}
          run={() => disarm(selected)}
          close={() => setSelected('')}
        />
      )}
    </div>
  );
}

/** The metrics of a member, updated live. */
export function Health() {
  const [chosen, setChosen] = useState(parameters.peek().get('member') ?? '');
  const [version, setVersion] = useState(0);
  const [failure, setFailure] = useState<{ why: string; sinceMillis: number } | null>(null);
  const shown = picture.value?.members.find((each) => nameOf(each) === chosen) ?? self.value;
  const member = shown?.id ?? '';
  const recording = recordingOf(member);

  async function sample(isOver: () => boolean): Promise<boolean> {
    if (!member) return false;
    try {
      const text = await metricsOf(member);
      if (isOver()) return false;
      recording.add(text, Date.now());
      setFailure(null);
      setVersion((was) => was + 1);
    } catch (error) {
      if (isOver()) return false;
      setFailure((was) => ({ why: reason(error), sinceMillis: was?.sinceMillis ?? Date.now() }));
    }
    return true;
  }
  useEffect(() => setFailure(null), [member]);
  useRefresh(sample, PERIOD_MILLIS, [member]);

  const members = [...(picture.value?.members ?? [])].sort((a, b) => nameOf(a).localeCompare(nameOf(b)));
  return (
    <>
      <div class="bar" role="radiogroup" aria-label={t('health.member')}>
        {members.map((each) => (
          <button
            key={each.id}
            type="button"
            role="radio"
            aria-checked={each.id === member}
            onClick={() => setChosen(nameOf(each))}
          >
            {nameOf(each)}{each.status ? '' : ` (${t('role.silent')})`}
          </button>
        ))}
      </div>
      {failure && (
        <p class="failure" role="alert">
          {t('health.silent')} <Age millis={failure.sinceMillis} /> {failure.why}
        </p>
      )}
      {recording.latest && (
        <section class="panel">
          <h2>{t('health.state')}</h2>
          <Alarms figures={recording.latest} />
          <Facts figures={recording.latest} />
        </section>
      )}
      {shown && <Attention subject={nameOf(shown)} />}
      {recording.latest && <Space figures={recording.latest} />}
      <div class="charts">
        {recording.charts.map((chart, i) => (
          <LiveChart
            key={`${member} ${chart.title} ${recording.protocols}`}
            chart={chart}
            times={recording.times}
            values={recording.values[i] ?? []}
            version={version}
          />
        ))}
      </div>
      <Busy member={member} />
    </>
  );
}
