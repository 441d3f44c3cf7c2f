import type { ModelOption } from '../../api/models';
import { t } from '../../text';
import { catalog, change, setup, word } from './comparison';

function choose(side: number, model: string): void {
  const models = [...setup.value.models];
  models[side] = model;
  change({ models: models.filter((each) => each) });
}

/** The model of one side, with its options. */
export function ModelChoice(props: { side: number }) {
  const [name = '', ...words] = (setup.value.models[props.side] ?? '').split(',');
  const options = catalog.value?.models[name] ?? [];
  const given = new Map(words.map((each) => [each.split(':')[0], Number(each.split(':')[1])]));
  const valueOf = (option: ModelOption) => given.get(option.name) ?? option.usual;

  function set(changed: ModelOption, value: number): void {
    given.set(changed.name, value);
    const replicas = options.find((each) => each.name === 'n');
    // A quorum is at most all replicas.
    const chosen = options
      .map((each) => [each, Math.min(valueOf(each), replicas ? valueOf(replicas) : each.max)] as const)
      .filter(([each, own]) => own !== each.usual);
    choose(props.side, [name, ...chosen.map(([each, own]) => `${each.name}:${own}`)].join(','));
  }

  return (
    <div class="bar">
      <select
        aria-label={t(props.side === 0 ? 'compare.first' : 'compare.second')}
        value={name}
        onChange={(event) => choose(props.side, event.currentTarget.value)}
      >
        {props.side > 0 && <option value="">{t('compare.none')}</option>}
        {Object.keys(catalog.value?.models ?? {}).map((each) => (
          <option key={each} value={each}>{word(`model.${each}`)}</option>
        ))}
      </select>
      {options.map((option) =>
        option.min === 0 ? (
          <label key={option.name} class={option.isWrong && valueOf(option) ? 'mistake' : ''}>
            <input
              type="checkbox"
              checked={valueOf(option) === 1}
              onChange={(event) => set(option, Number(event.currentTarget.checked))}
            />
            {option.isWrong && t('compare.mistake')}{word(`option.${option.name}`)}
          </label>
        ) : (
          <label key={option.name}>
            {word(`option.${option.name}`)}
            <select value={valueOf(option)} onChange={(event) => set(option, Number(event.currentTarget.value))}>
              {Array.from({ length: option.max }, (_, i) => <option key={i} value={i + 1}>{i + 1}</option>)}
            </select>
          </label>
        ),
      )}
    </div>
  );
}
