import { useEffect } from 'preact/hooks';

/**
 * Loads something now, and again some time after each response while the tab is visible.
 *
 * @param load changes no state once `isOver()`; returns false if another attempt makes no sense
 * @param inputs a change of one of them begins anew
 */
export function useRefresh(
  load: (isOver: () => boolean) => Promise<boolean | void>,
  millis: number,
  inputs: readonly unknown[],
): void {
  useEffect(() => {
    let over = false;
    let timer = 0;
    const follow = async (): Promise<void> => {
      const goesOn = document.hidden || (await load(() => over)) !== false;
      if (goesOn && !over) timer = window.setTimeout(() => void follow(), millis);
    };
    void follow();
    return () => {
      over = true;
      window.clearTimeout(timer);
    };
  }, inputs);
}
