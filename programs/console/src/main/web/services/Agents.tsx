import { useState } from 'preact/hooks';
import { api, type InstanceHealth, type ListedNode } from '#api';
import { visible } from '../api/bytes';
import { useRefresh } from '../parts/useRefresh';
import { count, t } from '../text';

const FOLLOW_MILLIS = 2_000;
/** Agents set this label on their nodes. */
const LABEL = 'althing-agent';
const SHOWN = 100;
const RADIUS = 100;
const COLOURS: Record<InstanceHealth, string> = { PASSING: 'good', WARNING: 'warn', CRITICAL: 'bad' };
const RANK: Record<InstanceHealth, number> = { CRITICAL: 0, WARNING: 1, PASSING: 2 };

/** The agents on a circle, ordered by name. */
function Ring(props: { of: readonly ListedNode[] }) {
  const dot = Math.max(1, Math.min(7, (2 * RADIUS) / props.of.length));
  return (
    <svg class="agents" viewBox="-112 -112 224 224" role="img" aria-label={t('agents.ring')}>
      <circle r={RADIUS} class="orbit" />
      {props.of.map((agent, i) => {
        const angle = (2 * Math.PI * i) / props.of.length - Math.PI / 2;
        return (
          <circle
            key={agent.name}
            class={agent.health.toLowerCase()}
            cx={RADIUS * Math.cos(angle)}
            cy={RADIUS * Math.sin(angle)}
            r={dot}
          >
            <title>{`${visible(agent.name)}: ${t(`instance.${agent.health}`)}`}</title>
          </circle>
        );
      })}
      <text text-anchor="middle" dy="0.3em">{t('agents.count', { count: count(props.of.length) })}</text>
    </svg>
  );
}

/** The agents that run beside applications, those with problems first. Shows nothing if there are none. */
export function Agents() {
  const [all, setAll] = useState<readonly ListedNode[]>([]);
  async function load(isOver: () => boolean): Promise<void> {
    // The list of services shows why the member does not respond.
    const fresh = await api.services.listNodes({ label: LABEL }).catch(() => null);
    if (fresh && !isOver()) setAll(fresh.nodes);
  }
  useRefresh(load, FOLLOW_MILLIS, []);
  if (all.length === 0) return null;
  const sorted = [...all].sort((a, b) => RANK[a.health] - RANK[b.health]);
  return (
    <section class="panel" data-test="agents">
      <h2>{t('agents.title')}</h2>
      <div class="columns">
        <Ring of={all} />
        <table>
          <thead>
            <tr>
              <th>{t('agents.node')}</th>
              <th>{t('services.address')}</th>
              <th>{t('services.health')}</th>
              <th class="number">{t('agents.instances')}</th>
            </tr>
          </thead>
          <tbody>
            {sorted.slice(0, SHOWN).map((agent) => (
              <tr key={agent.name} data-agent={agent.name}>
                <td class="mono">{visible(agent.name)}</td>
                <td class="mono">{visible(agent.address)}</td>
                <td>
                  <span class={COLOURS[agent.health]}>{t(`instance.${agent.health}`)}</span>
                  {agent.failing.map((check) => (
                    <div key={check.title}>
                      <small class="quiet">{visible(`${check.title} ${check.output}`)}</small>
                    </div>
                  ))}
                </td>
                <td class="number">{count(agent.instances)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {all.length > SHOWN && <p class="quiet">{t('leases.more', { count: count(all.length - SHOWN) })}</p>}
    </section>
  );
}
