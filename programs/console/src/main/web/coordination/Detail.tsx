import { useState } from 'preact/hooks';
import { api, type Holder, type ResourceKind, type ResourceState } from '#api';
import { textOrHex, visible } from '../api/bytes';
import { reason } from '../api/gateway';
import { Confirm } from '../parts/Dialog';
import { useRefresh } from '../parts/useRefresh';
import { count, t } from '../text';
import { ClaimantLabel, Elapsed, StartTime } from './Holders';

const SHOWN = 100;
const FOLLOW_MILLIS = 1_000;
const VALUE_CHARS = 200;

function How(props: { of: ResourceState; holder: Holder }) {
  const { of, holder } = props;
  const parts: string[] = [];
  if (holder.alone > 0) parts.push(t('locks.alone', { count: count(holder.alone) }));
  const shared = of.permits > 0 ? 'locks.permits' : 'locks.shared';
  if (holder.shared > 0) parts.push(t(shared, { count: count(holder.shared) }));
  return <span>{parts.join(', ')}</span>;
}

function decoded(bytes: Uint8Array): string {
  const text = textOrHex(bytes);
  return visible(text.length > VALUE_CHARS ? `${text.slice(0, VALUE_CHARS)}…` : text);
}

function Holders(props: { of: ResourceState; isElection: boolean; take: (holder: Holder) => void }) {
  const { of, isElection } = props;
  if (of.holders.length === 0) return <p class="quiet">{t('locks.free')}</p>;
  return (
    <div class="wide-table">
      <table data-test="holders">
        <thead>
          <tr>
            <th>{t(isElection ? 'locks.leader' : 'locks.holder')}</th>
            <th class="number">{t('locks.token')}</th>
            <th>{t('locks.since')}</th>
            <th>{t(isElection ? 'locks.says' : 'locks.how')}</th>
            <th />
          </tr>
        </thead>
        <tbody>
          {of.holders.map((holder) => (
            <tr key={`${holder.claimant.session} ${holder.claimant.owner}`}>
              <td><ClaimantLabel of={holder} /></td>
              <td class="number">{holder.token}</td>
              <td><StartTime millis={holder.sinceMillis} /></td>
              <td>{isElection ? <bdi class="mono">{decoded(holder.value)}</bdi> : <How of={of} holder={holder} />}</td>
              <td class="actions">
                <button type="button" class="danger" onClick={() => props.take(holder)}>{t('force.action')}</button>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Queue(props: { of: ResourceState; isElection: boolean }) {
  const { of } = props;
  return (
    <>
      <h3>{t(props.isElection ? 'locks.candidates' : 'locks.queue', { count: count(of.waitingTotal) })}</h3>
      {of.waiting.length > 0 && (
        <table data-test="queue">
          <thead>
            <tr>
              <th class="number">{t('locks.place')}</th>
              <th>{t('locks.who')}</th>
              <th>{t('locks.waitsFor')}</th>
              <th class="number">{t('locks.wants')}</th>
              <th class="number">{t('locks.priority')}</th>
            </tr>
          </thead>
          <tbody>
            {of.waiting.map((waiter, i) => (
              <tr key={`${waiter.claimant.session} ${waiter.claimant.owner}`}>
                <td class="number">{i + 1}</td>
                <td><ClaimantLabel of={waiter} /></td>
                <td><Elapsed millis={waiter.sinceMillis} /></td>
                <td class="number">{waiter.permits === 0 ? t('locks.wantsAll') : count(waiter.permits)}</td>
                <td class="number">{count(waiter.priority)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      {of.waitingTotal > of.waiting.length && (
        <p class="quiet">{t('leases.more', { count: count(of.waitingTotal - of.waiting.length) })}</p>
      )}
    </>
  );
}

/** A resource with its holders and waiting clients, updated live. */
export function Detail(props: { kind: ResourceKind; name: string }) {
  const { kind, name } = props;
  const isElection = kind === 'ELECTION';
  const [state, setState] = useState<ResourceState | null>(null);
  const [failure, setFailure] = useState('');
  const [selected, setSelected] = useState<Holder | null>(null);

  async function load(isOver: () => boolean): Promise<void> {
    try {
      const fresh = await api.locks.look({ kind, name, limit: SHOWN });
      if (isOver()) return;
      setState(fresh);
      setFailure('');
    } catch (error) {
      if (!isOver()) setFailure(reason(error));
    }
  }
  useRefresh(load, FOLLOW_MILLIS, [kind, name]);

  return (
    <section class="panel" data-test="detail">
      <h2>
        {t(`kind.${kind}`)} <bdi class="mono key-name" data-test="name">{visible(name)}</bdi>
        {state && state.permits > 0 && <span class="quiet">{t('locks.of', { count: count(state.permits) })}</span>}
      </h2>
      {failure && <p class="failure" role="alert">{failure}</p>}
      {state && <Holders of={state} isElection={isElection} take={setSelected} />}
      {state && <Queue of={state} isElection={isElection} />}
      {state && selected && (
        <Confirm
          title={t('force.title', { kind: t(`kind.${kind}`), name: visible(name) })}
          body={t('force.body', {
            holder: visible([selected.client.application, selected.client.host, selected.label, selected.claimant.owner]
              .filter((each) => each).join(' ')),
            token: selected.token,
            next: t(state.waitingTotal > 0 ? 'force.next' : 'force.noWaiter'),
          })}
          action={t('force.action')}
          word={visible(name)}
          run={async () => {
            await api.locks.forceRelease({ kind, name, claimant: selected.claimant, token: selected.token });
            await load(() => false);
          }}
          close={() => setSelected(null)}
        />
      )}
    </section>
  );
}
