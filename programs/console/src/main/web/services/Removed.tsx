import { useState } from 'preact/hooks';
import { api, type PastChange, type PastVersion, type ServiceInstance } from '#api';
import { utf8, visible } from '../api/bytes';
import { When, Who } from '../changes/cells';
import { Confirm } from '../parts/Dialog';
import { useLoaded } from '../parts/useLoaded';
import { t } from '../text';

const VERSIONS_MAX = 100;
const SHOWN = 5;

interface Removal {
  readonly change: PastChange;
  /** The last version before the removal. */
  readonly revision: number;
}

/** Returns the instances whose last change is a removal by a request, and whose earlier version is known. */
function removalsOf(versions: readonly PastVersion[]): Removal[] {
  return versions.flatMap((version) => {
    const own = versions.filter((each) => each.change.instance === version.change.instance);
    const last = own.find((each) => each.value);
    const isRemoved = own[0] === version && !version.value && version.change.cause === 'REQUEST';
    return isRemoved && last ? [{ change: version.change, revision: last.change.revision }] : [];
  });
}

/** The instances of a service that were removed last, each with a way back. The history has the earlier ones. */
export function Removed(props: {
  service: string;
  present: readonly ServiceInstance[];
  restored: () => Promise<void>;
}) {
  const target = { kind: 'service', name: utf8(props.service) };
  const [chosen, setChosen] = useState<Removal | null>(null);
  const { value } = useLoaded(
    () => api.changes.versions({ ...target, limit: VERSIONS_MAX }),
    props.present.map(({ instance: { id } }) => `${id.node}/${id.name}`).join(),
  );
  const removals = removalsOf(value?.versions ?? []).slice(0, SHOWN);
  return (
    <div data-test="removed">
      {removals.length > 0 && <h3>{t('services.removed')}</h3>}
      {removals.map((each) => (
        <p key={each.change.instance} class="bar">
          <bdi class="mono key-name">{visible(each.change.instance)}</bdi>
          <span class="quiet"><When of={each.change} /> <Who of={each.change} /></span>
          <button type="button" onClick={() => setChosen(each)}>{t('history.restore')}</button>
        </p>
      ))}
      {chosen && (
        <Confirm
          title={t('restoreInstance.title', { name: visible(chosen.change.instance) })}
          body={t('restoreInstance.body')}
          action={t('history.restore')}
          run={() => api.changes.restore({ ...target, instance: chosen.change.instance, revision: chosen.revision })
            .then(props.restored)}
          close={() => setChosen(null)}
        />
      )}
    </div>
  );
}
