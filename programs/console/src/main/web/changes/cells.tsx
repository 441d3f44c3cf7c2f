import type { PastChange } from '#api';
import { visible } from '../api/bytes';
import { Time } from '../parts/Age';
import { t } from '../text';

const ACTIONS = ['created', 'changed', 'deleted', 'released'] as const;

export function When({ of }: { of: PastChange }) {
  if (of.atMillis === 0) return <span class="quiet">{t('changes.unrecorded')}</span>;
  return <Time millis={of.atMillis} />;
}

export function Who({ of }: { of: PastChange }) {
  const isOfCluster = of.kind === 'cluster' ? of.action === 'leader.elected' : of.atMillis > 0 && !of.protocol;
  return (
    <>
      <bdi>{visible(of.user) || (isOfCluster && <span class="quiet">{t('changes.byCluster')}</span>)}</bdi>
      {of.protocol && <> <small class="quiet tail">{t('changes.via', { protocol: of.protocol })}</small></>}
    </>
  );
}

export function What({ of }: { of: PastChange }) {
  const known = ACTIONS.find((each) => each === of.action);
  return (
    <>
      {known ? t(`history.${known}`) : <span class="mono">{of.action}</span>}
      {of.instance && <bdi class="mono"> {visible(of.instance)}</bdi>}
      {of.cause !== 'REQUEST' && <small class="warn"> {t(`changes.${of.cause}`)}</small>}
    </>
  );
}
