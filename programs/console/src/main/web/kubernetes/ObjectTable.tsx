import { useState } from 'preact/hooks';
import { api } from '#api';
import { visible } from '../api/bytes';
import { address } from '../app/route';
import { usePages } from '../coordination/usePages';
import { t, withDates } from '../text';
import { term } from '../text/terms';

const STEP = 100;
const EVENT_COLUMNS = ['Last Seen', 'Type', 'Reason', 'Object', 'Message', 'Count'];

/** Objects with the columns of `kubectl get -o wide`. Events have fewer, and the newest is the first. */
export function ObjectTable(props: { resource: string; namespace: string; fieldSelector?: string }) {
  const { resource, namespace, fieldSelector = '' } = props;
  const [columns, setColumns] = useState<readonly string[]>([]);
  const isEvents = resource === 'events';
  const found = usePages(
    async (limit, page) => {
      const response = await api.kubernetes.list({ resource, namespace, fieldSelector, limit, page });
      setColumns(response.columns);
      return { items: response.objects, next: response.nextPage };
    },
    fieldSelector,
    isEvents ? 5 * STEP : STEP,
  );
  const rows = [...(found.items ?? [])];
  if (isEvents) rows.sort((left, right) => right.revision - left.revision);
  const isShown = (column: string) =>
    !isEvents || (EVENT_COLUMNS.includes(column) && !(fieldSelector && column === 'Object'));
  const hasNamespaces = !namespace && rows.some((each) => each.namespace);
  return (
    <>
      {found.failure && <p class="failure" role="alert">{found.failure}</p>}
      {found.items?.length === 0 && <p class="quiet">{t(isEvents ? 'kubernetes.noEvents' : 'kubernetes.none')}</p>}
      {rows.length > 0 && (
        <div class="wide-table">
          <table class={isEvents ? '' : 'objects'}>
            <thead>
              <tr>
                {hasNamespaces && <th>{t('kubernetes.namespace')}</th>}
                {columns.filter(isShown).map((each, i) => <th key={i}>{visible(term(each))}</th>)}
              </tr>
            </thead>
            <tbody>
              {rows.map((row) => (
                <tr key={`${row.namespace}/${row.name}`}>
                  {hasNamespaces && <td>{row.namespace}</td>}
                  {row.cells.map((cell, i) => isShown(columns[i] ?? '') && (
                    <td key={i} class={cell === 'Warning' ? 'warn' : cell === '<none>' ? 'quiet' : ''}>
                      {i === 0 && !isEvents
                        ? (
                          <a href={address('kubernetes', { namespace: row.namespace, resource, name: row.name })}>
                            <bdi>{visible(cell)}</bdi>
                          </a>
                        )
                        : <bdi>{withDates(visible(cell))}</bdi>}
                    </td>
                  ))}
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      {found.hasMore && <button type="button" onClick={found.more}>{t('leases.show', { count: STEP })}</button>}
    </>
  );
}
