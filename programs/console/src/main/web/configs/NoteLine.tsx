import type { ConfigNote } from '#api';
import { visible } from '../api/bytes';
import { Age } from '../parts/Age';
import { t } from '../text';

/** When, by whom and why something was changed. */
export function NoteLine(props: { of: ConfigNote }) {
  const { of } = props;
  return (
    <small class="quiet">
      <Age millis={of.millis} />
      {of.user && <bdi> {t('configs.by', { user: visible(of.user) })}</bdi>}
      {of.reason && <bdi>: {visible(of.reason)}</bdi>}
    </small>
  );
}
