/**
 * On a phone, a table with many columns or with buttons is shown as a list, in which each value has the title of its
 * column. This copies the titles to the cells, where the style sheet shows them. So a page needs no code for it.
 */

const PHONE = '(max-width: 640px)';
const COLUMNS_MIN = 4;

function label(root: HTMLElement): void {
  for (const table of root.querySelectorAll<HTMLTableElement>('main:not(.overview, .lab) table')) {
    const titles = [...(table.tHead?.rows[0]?.cells ?? [])].map((cell) => cell.textContent ?? '');
    if (titles.length < COLUMNS_MIN && !table.querySelector('td.actions')) continue;
    table.dataset['stacked'] = '';
    for (const row of table.tBodies[0]?.rows ?? []) {
      for (const cell of row.cells) {
        const title = cell.colSpan > 1 || !cell.textContent ? '' : (titles[cell.cellIndex] ?? '');
        if (cell.dataset['title'] !== title) cell.dataset['title'] = title;
      }
    }
  }
}

export function labelNarrowTables(root: HTMLElement): void {
  const phone = matchMedia(PHONE);
  const update = (): void => void (phone.matches && label(root));
  phone.addEventListener('change', update);
  new MutationObserver(update).observe(root, { childList: true, characterData: true, subtree: true });
}
