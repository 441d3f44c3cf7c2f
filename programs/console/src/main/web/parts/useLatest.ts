import { useState } from 'preact/hooks';
import { reason, Refusal } from '../api/gateway';
import { useRefresh } from './useRefresh';

interface Latest<T> {
  /** Of the last request that succeeded. */
  readonly value?: T;
  /** Why the last request failed; empty if it did not. */
  readonly failure: string;
  readonly isDenied: boolean;
}

/** Loads something again and again, unless the user lacks the permission. A change of `what` loads at once. */
export function useLatest<T>(load: () => Promise<T>, millis: number, what = ''): Latest<T> {
  const [latest, setLatest] = useState<Latest<T>>({ failure: '', isDenied: false });
  useRefresh(async (isOver) => {
    try {
      const value = await load();
      if (!isOver()) setLatest({ value, failure: '', isDenied: false });
      return true;
    } catch (error) {
      const isDenied = error instanceof Refusal && error.isDenied;
      if (!isOver()) setLatest((was) => ({ ...was, failure: reason(error), isDenied }));
      return !isDenied;
    }
  }, millis, [what]);
  return latest;
}
