import type { RunStep } from '#api';

export interface Placed {
  readonly step: RunStep;
  readonly column: number;
  readonly row: number;
}

/**
 * Puts each step one column to the right of its last dependency, and near the rows of its dependencies.
 * Dependencies that are not among the steps are ignored, and so is the last edge of a cycle.
 */
export function layout(steps: readonly RunStep[]): Map<string, Placed> {
  const known = new Set(steps.map((step) => step.id));
  const placed = new Map<string, Placed>();
  let rest = [...steps].sort((a, b) => a.address.localeCompare(b.address, 'en', { numeric: true }));
  const height = (step: RunStep): number => {
    const rows = step.dependencies.flatMap((id) => placed.get(id)?.row ?? []);
    return rows.reduce((sum, row) => sum + row, 0) / Math.max(1, rows.length);
  };
  for (let column = 0; rest.length > 0; column++) {
    const ready = rest.filter((step) => step.dependencies.every((id) => placed.has(id) || !known.has(id)));
    (ready.length > 0 ? ready : rest.slice(0, 1))
      .map((step) => ({ step, at: height(step) }))
      .sort((a, b) => a.at - b.at)
      .forEach(({ step }, row) => placed.set(step.id, { step, column, row }));
    rest = rest.filter((step) => !placed.has(step.id));
  }
  return placed;
}
