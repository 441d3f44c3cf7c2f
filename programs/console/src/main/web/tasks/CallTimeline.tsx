import { useState } from 'preact/hooks';
import { visible } from '../api/bytes';
import { second } from '../parts/Age';
import { dateTime, duration, t } from '../text';
import { processName, type Call, type View } from './names';

const COLOURS = 12;
/** Red is kept for failures. */
const RED = 4;
const FAILURES_SHOWN = 5;

function isOpen(call: Call): boolean {
  return call.state === 'PENDING' || call.state === 'RUNNING';
}

function isBad(call: Call): boolean {
  return call.state === 'FAILED' || call.state === 'LOST';
}

/** Recent calls as bars, with a lane for each worker and a colour for each function. */
export function CallTimeline({ view, calls: latest }: { view: View; calls: readonly Call[] }) {
  const [held, setHeld] = useState<{ calls: readonly Call[]; nowMicros: number } | null>(null);
  const [chosen, setChosen] = useState<Call | null>(null);
  const { calls, nowMicros } = held ?? { calls: latest, nowMicros: second.value * 1_000 };
  const endOf = (call: Call) =>
    isOpen(call) ? Math.max(nowMicros, call.startMicros) : call.startMicros + call.durationMicros;
  const from = Math.min(...calls.map((call) => call.startMicros));
  const span = Math.max(...calls.map(endOf), from + 1) - from;
  // Leaves space for a short call at the very end.
  const share = (micros: number) => `${(99.5 * micros) / span}%`;
  const names = [...new Set(calls.map((call) => call.name))].sort();
  const colour = (name: string) => {
    const number = (names.indexOf(name) % (COLOURS - 1)) + 1;
    return `series-${number < RED ? number : number + 1}`;
  };
  const lanes = [...new Set(calls.map((call) => call.worker))].sort();
  return (
    <section class="panel" data-test="task-timeline">
      <h2>
        {t('tasks.calls')}
        <small class="quiet">{t('tasks.sample', { count: calls.length })}</small>
        <button type="button" class="aside" onClick={() => setHeld(held ? null : { calls, nowMicros })}>
          {t(held ? 'tasks.follow' : 'tasks.pause')}
        </button>
      </h2>
      <div class="task-lanes task-list">
        {lanes.map((worker) => [
          <span key={`name ${worker}`} class="mono">
            <bdi>{worker ? processName(view, worker) : t('tasks.noWorker')}</bdi>
          </span>,
          <div key={worker} class="task-lane">
            {calls.filter((call) => call.worker === worker).map((call) => (
              <span
                key={`${call.caller} ${call.id}`}
                class={`${colour(call.name)} ${isBad(call) ? 'task-bad' : ''} ${isOpen(call) ? 'task-open' : ''}`}
                style={{ left: share(call.startMicros - from), width: share(endOf(call) - call.startMicros) }}
                title={`${visible(call.name)}: ${duration((endOf(call) - call.startMicros) / 1e6)}`}
                onClick={() => setChosen(call)}
              />
            ))}
          </div>,
        ])}
      </div>
      {calls.length > 0 && (
        <p class="task-legend">
          {names.map((name) => <span key={name} class={`mono ${colour(name)}`}><bdi>{visible(name)}</bdi></span>)}
          <small class="aside quiet">{dateTime(from / 1_000)} + {duration(span / 1e6)}</small>
        </p>
      )}
      {[...(chosen ? [chosen] : []), ...calls.filter((call) => isBad(call) && call !== chosen).slice(0, FAILURES_SHOWN)]
        .map((call, index) => (
          <p key={index} class={`mono ${isBad(call) ? 'bad' : ''}`}>
            <bdi>
              {visible(t('tasks.call', {
                time: dateTime(call.startMicros / 1_000),
                name: call.name,
                state: call.state,
                duration: duration((endOf(call) - call.startMicros) / 1e6),
                site: call.callSite || '?',
              }))} {visible(call.error)}
            </bdi>
          </p>
        ))}
    </section>
  );
}
