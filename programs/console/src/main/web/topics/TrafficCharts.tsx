import { visible } from '../api/bytes';
import { LiveChart } from '../health/LiveChart';
import { t } from '../text';
import type { Traffic } from './traffic';

const LAGS_MAX = 4;

/** The rates and the greatest lags of one topic, or of all if `topic` is empty. */
export function TrafficCharts(props: {
  traffic: Traffic;
  topic: string;
  /** Changes with each sample. A component that reads signals is drawn again only if a property has changed. */
  version: number;
}) {
  const { traffic, topic, version } = props;
  const times = traffic.samples.map((each) => each.seconds);
  const lags = traffic.greatestLags(topic, LAGS_MAX);
  const labels = lags.map((each) => visible(topic ? each.group : `${each.group} (${each.topic})`));
  return (
    <div class="columns" data-test="traffic">
      <LiveChart
        key={topic}
        chart={{
          title: 'topics.rate',
          unit: 'perSecond',
          lines: [{ text: 'topics.sent' }, { text: 'topics.deliveredRate' }],
        }}
        subject={topic ? visible(topic) : t('topics.all')}
        times={times}
        values={[traffic.rates('sent', topic), traffic.rates('delivered', topic)]}
        version={version}
      />
      <LiveChart
        key={`lag ${topic} ${labels.join()}`}
        chart={{ title: 'topics.lag', unit: 'count', lines: labels.map((label) => ({ text: 'topics.group', label })) }}
        subject={lags.length === 0 ? t('topics.noGroups') : topic ? visible(topic) : t('topics.greatest')}
        times={times}
        values={lags.map((each) => each.values)}
        version={version}
      />
    </div>
  );
}
