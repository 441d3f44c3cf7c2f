import { useState } from 'preact/hooks';
import { reason } from '../api/gateway';
import { useRefresh } from '../parts/useRefresh';

/**
 * Returns the latest response of a request that is repeated; null before the first one.
 *
 * @param what identifies the request; a change sends it at once
 */
export function useFollowed<T>(
  read: () => Promise<T>,
  millis: number,
  what: string,
): { value: T | null; failure: string } {
  const [value, setValue] = useState<T | null>(null);
  const [failure, setFailure] = useState('');
  useRefresh(async (isOver) => {
    try {
      const found = await read();
      if (isOver()) return;
      setValue(found);
      setFailure('');
    } catch (error) {
      if (!isOver()) setFailure(reason(error));
    }
  }, millis, [what]);
  return { value, failure };
}
