import { useEffect, useRef, useState } from 'preact/hooks';
import { disarm, historyOf, metricsOf, nameOf } from '../api/cluster';
import { reason } from '../api/gateway';
import { figure, least, parse, type Figures } from '../api/metrics';
import { parameters } from '../app/route';
import { picture, self } from '../app/state';
import { Attention } from '../overview/Attention';
import { Confirm } from '../parts/Dialog';
import { Age } from '../parts/Age';
import { useRefresh } from '../parts/useRefresh';
import { count, duration, size, t, type Text } from '../text';
import { LiveChart } from './LiveChart';
import { Recording } from './series';
import { Space } from './Space';

const PERIOD_MILLIS = 1_000;
const GAP_MILLIS = 20_000;

/** The samples of each member that was shown, as long as the tab is open. */
const recordings = new Map<string, Recording>();

function recordingOf(member: string): Recording {
  let found = recordings.get(member);
  if (!found) recordings.set(member, (found = new Recording()));
  return found;
}

function known(value: number, format = count): string {
  return Number.isNaN(value) ? t('unknown') : format(value);
}

function Facts(props: { figures: Figures }) {
  const of = (name: string, labels?: Record<string, string>): number => figure(props.figures, name, labels);
  const now = Date.now() / 1_000;
  const certificate = least(props.figures, 'althing_certificate_end_timestamp_seconds');
  const facts: [Text, string][] = [
    ['fact.keys', known(of('etcd_debugging_mvcc_keys_total'))],
    ['fact.watchers', known(of('etcd_debugging_mvcc_watcher_total'))],
    ['fact.slowWatchers', known(of('etcd_debugging_mvcc_slow_watcher_total'))],
    ['fact.leases', known(of('althing_leases'))],
    ['fact.connections', known(of('althing_client_connections'))],
    ['fact.leaderChanges', known(of('etcd_server_leader_changes_seen_total'))],
    ['fact.failedWrites', known(of('etcd_server_proposals_failed_total'))],
    ['fact.slowApplies', known(of('etcd_server_slow_apply_total'))],
    ['fact.refused', known(of('althing_answers_refused_total'))],
    ['fact.memory', known(of('process_resident_memory_bytes'), size)],
    ['fact.disk', known(of('althing_disk_free_bytes', { directory: 'data' }), size)],
    ['fact.up', duration(now - of('process_start_time_seconds'))],
  ];
  if (!Number.isNaN(certificate)) {
    facts.push([certificate > now ? 'fact.certificate' : 'fact.expired', duration(Math.abs(certificate - now))]);
  }
  return (
    <dl class="facts">
      {facts.map(([name, value]) => <div key={name}><dt>{t(name)}</dt><dd data-figure={name}>{value}</dd></div>)}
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
  const last = useRef<{ member: string; figures: Figures; atMillis: number } | null>(null);
  const latest = last.current?.member === member ? last.current.figures : null;

  async function sample(isOver: () => boolean): Promise<boolean> {
    if (!member) return false;
    try {
      // The history fills the time in which the page was closed or hidden.
      const isBehind = last.current?.member !== member || Date.now() - last.current.atMillis > GAP_MILLIS;
      const [text, history] = await Promise.all([metricsOf(member), isBehind ? historyOf(member) : []]);
      if (isOver()) return false;
      last.current = { member, figures: parse(text), atMillis: Date.now() };
      recording.catchUp(history);
      recording.add(last.current.figures, last.current.atMillis);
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
      {latest && (
        <section class="panel">
          <h2>{t('health.state')}</h2>
          <Alarms figures={latest} />
          <Facts figures={latest} />
        </section>
      )}
      {shown && <Attention subject={nameOf(shown)} />}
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
      {latest && <Space figures={latest} />}
    </>
  );
}
