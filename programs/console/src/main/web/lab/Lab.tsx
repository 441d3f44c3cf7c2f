import { useEffect } from 'preact/hooks';
import { go, parameters, visits } from '../app/route';
import { t } from '../text';
import { Compare } from './compare/Compare';
import { RaftLab } from './RaftLab';

/** Simulations for learning: Raft in detail, or two protocols side by side. */
export function Lab() {
  const isComparing = parameters.value.has('scenario') || parameters.value.has('models');
  // The page changes its own address without this event, so the event means a link to another run.
  useEffect(() => {
    const reopen = () => visits.value++;
    window.addEventListener('hashchange', reopen);
    return () => window.removeEventListener('hashchange', reopen);
  }, []);
  const tab = (isSelected: boolean, label: string, to: Record<string, string>) => (
    <button type="button" role="tab" aria-selected={isSelected} onClick={() => isSelected || go('lab', to)}>
      {label}
    </button>
  );
  return (
    <>
      <div class="bar" role="tablist">
        {tab(!isComparing, t('compare.raft'), {})}
        {tab(isComparing, t('compare.title'), { scenario: '' })}
      </div>
      {isComparing ? <Compare /> : <RaftLab />}
    </>
  );
}
