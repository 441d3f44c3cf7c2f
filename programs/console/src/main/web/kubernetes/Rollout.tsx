import { api, type RolloutPod } from '#api';
import { visible } from '../api/bytes';
import { address } from '../app/route';
import { count, t } from '../text';
import { useFollowed } from './useFollowed';

const FOLLOW_MILLIS = 500;
const ON_ITS_WAY = /^(Pending|ContainerCreating|PodInitializing|Running|Init:\d+\/\d+)$/;

function colour(pod: RolloutPod): string {
  if (pod.ready) return 'good';
  if (pod.status === 'Terminating') return 'quiet';
  return ON_ITS_WAY.test(pod.status) ? 'warn' : 'bad';
}

/** The ReplicaSets of a Deployment with their pods, while these are replaced. */
export function Rollout(props: { namespace: string; name: string }) {
  const { namespace, name } = props;
  const { value, failure } = useFollowed(() => api.kubernetes.rollout({ namespace, name }), FOLLOW_MILLIS, name);
  const state = value?.problem ? 'stuck' : value?.complete ? 'complete' : 'rolling';
  return (
    <div data-test="rollout">
      {failure && <p class="failure" role="alert">{failure}</p>}
      {value && (
        <dl class="summary">
          <div>
            <dt>{t('kubernetes.rollout')}</dt>
            <dd class={{ stuck: 'bad', complete: 'good', rolling: 'warn' }[state]}>{t(`kubernetes.${state}`)}</dd>
          </div>
          <div><dt>{t('kubernetes.desired')}</dt><dd>{count(value.desired)}</dd></div>
          <div><dt>{t('kubernetes.updated')}</dt><dd>{count(value.updated)}</dd></div>
          <div><dt>{t('kubernetes.available')}</dt><dd>{count(value.available)}</dd></div>
        </dl>
      )}
      {value?.problem && <p class="failure">{visible(value.problem)}</p>}
      {value?.replicaSets.map((set) => (
        <div key={set.name} class="replica-set">
          <p>
            <strong>{t('kubernetes.version', { number: set.number })}</strong>{' '}
            <a class="mono" href={address('kubernetes', { namespace, resource: 'replicasets.apps', name: set.name })}>
              {set.name}
            </a>{' '}
            <span class="quiet">
              <bdi>{visible(set.images.join(', '))}</bdi>
              {' · '}
              {t('kubernetes.ready', { ready: set.pods.filter((each) => each.ready).length, desired: set.desired })}
            </span>
          </p>
          {set.pods.map((pod) => (
            <a
              key={pod.name}
              class={`pod ${colour(pod)}`}
              title={pod.name}
              href={address('kubernetes', { namespace, resource: 'pods', name: pod.name })}
            >
              <span class="mono">{pod.name.split('-').at(-1)}</span>
              <small>{visible(pod.status)}</small>
              <small class="quiet">{pod.node || '–'}</small>
            </a>
          ))}
        </div>
      ))}
    </div>
  );
}
