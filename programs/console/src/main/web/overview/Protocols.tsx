import { Fragment } from 'preact';
import { useState } from 'preact/hooks';
import { visible } from '../api/bytes';
import { nameOf } from '../api/cluster';
import { clients, colourOf, titleOf, type ProtocolSum, type Traffic } from '../api/traffic';
import { self } from '../app/state';
import { Age } from '../parts/Age';
import { useLatest } from '../parts/useLatest';
import { count, rate, t } from '../text';
import { spanOf, sum } from './figures';
import { Sparkline } from './TrafficChart';

const CLIENTS_MILLIS = 2_000;

/** Clients take `host:port`; only schemes that say more than TCP stay. */
function short(addresses: readonly string[]): string {
  return addresses.map((each) => each.replace(/^tcp:\/\//, '')).join(', ');
}

function Clients(props: { protocol: string }) {
  const { value, failure, isDenied } = useLatest(clients, CLIENTS_MILLIS);
  if (isDenied) return <p class="quiet">{t('overview.clientsDenied')}</p>;
  if (failure) return <p class="failure" role="alert">{failure}</p>;
  const rows = value?.filter((each) => each.protocol === props.protocol);
  if (!rows?.length) return <p class="quiet">{t(rows ? 'overview.noClients' : 'loading')}</p>;
  return (
    <table data-test="clients">
      <thead>
        <tr>
          <th>{t('overview.client')}</th>
          <th>{t('overview.user')}</th>
          <th class="number">{t('overview.connections')}</th>
          <th>{t('overview.since')}</th>
          <th>{t('health.member')}</th>
        </tr>
      </thead>
      <tbody>
        {rows.map((each) => (
          <tr key={`${each.member} ${each.address} ${each.users.join()}`}>
            <td class="mono">{each.address || '–'}</td>
            <td><bdi>{visible(each.users.join(', ')) || '–'}</bdi></td>
            <td class="number">{count(each.connections)}</td>
            <td><Age millis={each.sinceMillis} /></td>
            <td>{each.member}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function Details(props: { of: ProtocolSum }) {
  return (
    <div class="details">
      <table>
        <thead><tr><th>{t('health.member')}</th><th>{t('overview.address')}</th></tr></thead>
        <tbody>
          {props.of.members.map((each) => (
            <tr key={each.member}>
              <td>{each.member} {each.isSilent && <small class="bad">{t('role.silent')}</small>}</td>
              <td class="mono">{short(each.addresses)}</td>
            </tr>
          ))}
        </tbody>
      </table>
      <div><Clients protocol={props.of.name} /></div>
    </div>
  );
}

function Row(props: { of: ProtocolSum; span: number; isOpen: boolean; toggle: () => void }) {
  const { of } = props;
  const here = of.members.find((each) => self.value && each.member === nameOf(self.value)) ?? of.members[0];
  const errors = sum(of.recentErrors);
  if (!here) {
    return (
      <tr class="quiet" data-protocol={of.name}>
        <td><span class="swatch" />{titleOf(of.name)}</td>
        <td colSpan={5}>{t('overview.off')} <code>--protocols {of.name}</code></td>
      </tr>
    );
  }
  return (
    <tr class={props.isOpen ? 'chosen' : ''} data-protocol={of.name}>
      <td>
        <button type="button" class="link" aria-expanded={props.isOpen} onClick={props.toggle}>
          <span class={`swatch series-${colourOf(of.name)}`} />{titleOf(of.name)}
        </button>
      </td>
      <td class="mono optional" data-figure={`address ${of.name}`}>{short(here.addresses)}</td>
      <td class="number" data-figure={`connections ${of.name}`}>{count(of.connections)}</td>
      <td class="number" data-figure={`rate ${of.name}`}>{rate(of.requestsPerSecond)}</td>
      <td class="optional"><Sparkline of={of} span={props.span} /></td>
      <td class={`number ${errors > 0 ? 'bad' : 'quiet'}`} data-figure={`errors ${of.name}`}>{count(errors)}</td>
    </tr>
  );
}

/** Each protocol over all members; a row opens to the addresses of all members, and the clients. */
export function Protocols(props: { traffic: Traffic }) {
  const [open, setOpen] = useState('');
  const span = spanOf(props.traffic);
  return (
    <section class="panel protocols">
      <h2>{t('overview.protocols')}<small class="aside quiet optional">{t('overview.select')}</small></h2>
      <div class="wide-table">
        <table>
          <thead>
            <tr>
              <th>{t('overview.protocol')}</th>
              <th class="optional">{t('overview.address')}</th>
              <th class="number">{t('overview.connections')}</th>
              <th class="number">{t('overview.rate')}</th>
              <th class="optional" />
              <th class="number" title={t('overview.errorsTitle')}>{t('overview.errors')}</th>
            </tr>
          </thead>
          <tbody>
            {props.traffic.protocols.map((each) => (
              <Fragment key={each.name}>
                <Row
                  of={each}
                  span={span}
                  isOpen={open === each.name}
                  toggle={() => setOpen(open === each.name ? '' : each.name)}
                />
                {open === each.name && <tr><td colSpan={6}><Details of={each} /></td></tr>}
              </Fragment>
            ))}
          </tbody>
        </table>
      </div>
    </section>
  );
}
