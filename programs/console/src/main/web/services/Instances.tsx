import { useState } from 'preact/hooks';
import {
  api, type FailingCheck, type Instance, type InstanceHealth, type InstanceId, type InstanceState,
  type ListInstancesResponse, type ServiceInstance,
} from '#api';
import { visible } from '../api/bytes';
import { reason } from '../api/gateway';
import { serviceLabel } from '../app/names';
import { Confirm } from '../parts/Dialog';
import { useRefresh } from '../parts/useRefresh';
import { count, t } from '../text';
import { AdjustDialog, EXACT_WEIGHT, weightOf } from './AdjustDialog';
import { Removed } from './Removed';

const FOLLOW_MILLIS = 1_000;
const STEP = 200;

const COLOURS: Record<InstanceState | InstanceHealth, string> = {
  UP: 'good', STARTING: 'quiet', DRAINING: 'warn', DOWN: 'bad', PASSING: 'good', WARNING: 'warn', CRITICAL: 'bad',
};

/** An action on an instance that needs a confirmation. */
interface Planned {
  readonly action: 'drain' | 'remove' | 'reset';
  readonly on: InstanceId;
}

function setState(id: InstanceId, state: InstanceState): Promise<unknown> {
  return api.services.setState({ id, state });
}

function run({ action, on }: Planned): Promise<unknown> {
  if (action === 'reset') return api.services.adjust({ id: on, reset: true });
  return action === 'drain' ? setState(on, 'DRAINING') : api.services.deregister({ id: on });
}

function failingOf(all: readonly FailingCheck[], { node, name }: InstanceId): FailingCheck[] {
  return all.filter((check) => check.node === node && (check.instance === '' || check.instance === name));
}

function addressOf({ host, port }: Instance): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}

/** Why an instance is not healthy: the output of its checks, and of those of its node. */
function Reasons(props: { of: readonly FailingCheck[] }) {
  return (
    <>
      {props.of.map((check) => (
        <div key={`${check.instance} ${check.title}`} data-test="reason">
          <small>
            <span class={COLOURS[check.health]}>{visible(check.title)}</span>
            {check.instance === '' && <span class="quiet"> {t('services.ofNode')}</span>}
            {check.output && <bdi class="mono"> {visible(check.output.trim())}</bdi>}
          </small>
        </div>
      ))}
    </>
  );
}

function Row(props: {
  of: ServiceInstance;
  failing: readonly FailingCheck[];
  plan: (action: Planned['action']) => void;
  open: () => void;
  isAdjusted: boolean;
  adjust: () => void;
}) {
  const { instance: of, state, health, lease } = props.of;
  const labels = Object.entries(of.labels)
    .filter(([name]) => name !== EXACT_WEIGHT)
    .map(([name, value]) => `${name}=${value}`);
  return (
    <tr data-instance={of.id.name}>
      <td>
        <bdi class="mono">{visible(of.id.name)}</bdi>
        <br />
        <small class="quiet">{t('services.onNode', { node: visible(of.id.node) })}</small>
        {lease === '0' && <small class="quiet">, {t('services.permanent')}</small>}
      </td>
      <td class="mono">{visible(addressOf(of))}</td>
      <td class={COLOURS[state]}>{t(`instance.${state}`)}</td>
      <td>
        <span class={COLOURS[health]}>{t(`instance.${health}`)}</span>
        <Reasons of={props.failing} />
      </td>
      <td class="number">{count(health === 'WARNING' ? (of.warningWeight ?? 1) : weightOf(of))}</td>
      <td>
        <small>{visible([...of.tags, ...labels].join(', '))}</small>
        {props.isAdjusted && <div><small class="warn">{t('adjust.adjusted')}</small></div>}
      </td>
      <td>
        <div class="actions">
          <button type="button" onClick={props.adjust}>{t('adjust.edit')}</button>
          {props.isAdjusted && <button type="button" onClick={() => props.plan('reset')}>{t('services.reset')}</button>}
          {state === 'UP' ? (
            <button type="button" onClick={() => props.plan('drain')}>{t('services.drain')}</button>
          ) : (
            <button type="button" onClick={props.open}>{t('services.up')}</button>
          )}
          <button type="button" class="danger" onClick={() => props.plan('remove')}>{t('services.remove')}</button>
        </div>
      </td>
    </tr>
  );
}

/** The instances of a service, updated live. */
export function Instances(props: { service: string }) {
  const [found, setFound] = useState<ListInstancesResponse | null>(null);
  const [failure, setFailure] = useState('');
  const [shown, setShown] = useState(STEP);
  const [planned, setPlanned] = useState<Planned | null>(null);
  const [edited, setEdited] = useState<Instance | null>(null);

  async function load(isOver: () => boolean): Promise<void> {
    try {
      const fresh = await api.services.listInstances({ service: props.service });
      if (isOver()) return;
      setFound(fresh);
      setFailure('');
    } catch (error) {
      if (!isOver()) setFailure(reason(error));
    }
  }
  async function change(request: Promise<unknown>): Promise<void> {
    await request;
    await load(() => false);
  }
  useRefresh(load, FOLLOW_MILLIS, [props.service]);

  return (
    <section class="panel" data-test="instances">
      <h2><bdi class="mono key-name">{visible(serviceLabel(props.service))}</bdi></h2>
      {failure && <p class="failure" role="alert">{failure}</p>}
      {found?.instances.length === 0 && <p class="quiet">{t('services.gone')}</p>}
      {found && found.instances.length > 0 && (
        <div class="wide-table">
          <table>
            <thead>
              <tr>
                <th>{t('services.instance')}</th>
                <th>{t('services.address')}</th>
                <th>{t('services.state')}</th>
                <th>{t('services.health')}</th>
                <th class="number">{t('services.weight')}</th>
                <th>{t('services.labels')}</th>
                <th />
              </tr>
            </thead>
            <tbody>
              {found.instances.slice(0, shown).map((each) => {
                const { id } = each.instance;
                return (
                  <Row
                    key={`${id.node} ${id.name}`}
                    of={each}
                    failing={failingOf(found.failing, id)}
                    isAdjusted={found.adjusted.some((other) => other.node === id.node && other.name === id.name)}
                    adjust={() => setEdited(each.instance)}
                    plan={(action) => setPlanned({ action, on: id })}
                    open={() => void change(setState(id, 'UP')).catch((error: unknown) => setFailure(reason(error)))}
                  />
                );
              })}
            </tbody>
          </table>
        </div>
      )}
      {found && found.instances.length > shown && (
        <button type="button" onClick={() => setShown(shown + STEP)}>{t('leases.show', { count: STEP })}</button>
      )}
      {found && <Removed service={props.service} present={found.instances} restored={() => load(() => false)} />}
      {edited && <AdjustDialog of={edited} done={() => load(() => false)} close={() => setEdited(null)} />}
      {planned && (
        <Confirm
          title={t(`${planned.action}Instance.title`, { name: visible(planned.on.name) })}
          body={t(`${planned.action}Instance.body`)}
          action={t(`services.${planned.action}`)}
          deleted={planned.action === 'remove' ? [{ kind: 'service', name: props.service }] : []}
          run={() => change(run(planned))}
          close={() => setPlanned(null)}
        />
      )}
    </section>
  );
}
