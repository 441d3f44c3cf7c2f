import type { Signal } from '../signals';
import { t } from '../text';

const SPEEDS = [0.05, 0.1, 0.25, 0.5, 1, 2];

export function seconds(millis: number): string {
  return `${(millis / 1_000).toFixed(2)} s`;
}

/** The controls of virtual time. */
export function Playback(props: {
  now: Signal<number>;
  speed: Signal<number>;
  isPlaying: boolean;
  endMillis: number;
  toggle: () => void;
  step: (direction: 1 | -1) => void;
  seek: (millis: number) => void;
}) {
  const { now, speed } = props;
  return (
    <div class="bar playback" role="toolbar" aria-label={t('lab.time')}>
      <button type="button" class="primary" onClick={props.toggle}>
        {t(props.isPlaying ? 'lab.pause' : 'lab.play')}
      </button>
      <button type="button" onClick={() => props.step(-1)} title={t('lab.back')}>◂</button>
      <button type="button" onClick={() => props.step(1)} title={t('lab.forward')}>▸</button>
      <input
        type="range"
        min={0}
        max={props.endMillis}
        value={now.value}
        aria-label={t('lab.moment')}
        onInput={(event) => props.seek(Number(event.currentTarget.value))}
      />
      <span class="number" data-test="moment">{seconds(now.value)}</span>
      <label>
        {t('lab.speed')}
        <select value={speed.value} onChange={(event) => (speed.value = Number(event.currentTarget.value))}>
          {SPEEDS.map((each) => <option key={each} value={each}>{`× ${each}`}</option>)}
        </select>
      </label>
    </div>
  );
}
