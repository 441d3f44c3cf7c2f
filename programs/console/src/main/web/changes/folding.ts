import type { PastChange } from '#api';
import { keyText } from '../api/bytes';

/** Separates routine writes from the changes that a person looks for. */

/** From this number on, the changes of one name or folder by one user count as routine. */
const ROUTINE_MIN = 10;

/** Releases of configuration and the records of the audit log are never routine. */
const ROUTINE_KINDS = ['key', 'znode', 'consul-key', 'service'];

export interface Routine {
  /** A name, or the folder of many names. */
  readonly name: string;
  readonly isFolder: boolean;
  /** The newest first. */
  readonly changes: readonly [PastChange, ...PastChange[]];
}

/** Moves the changes that have the same name often enough into `routines`, and returns the other changes. */
function fold(
  changes: readonly PastChange[],
  nameOf: (change: PastChange) => string,
  isFolder: boolean,
  routines: Routine[],
): PastChange[] {
  const groups = new Map<string, { name: string; changes: [PastChange, ...PastChange[]] }>();
  for (const each of changes.filter(({ kind }) => ROUTINE_KINDS.includes(kind))) {
    const name = nameOf(each);
    const key = JSON.stringify([each.kind, name, each.user, each.protocol]);
    if (name && !groups.get(key)?.changes.push(each)) groups.set(key, { name, changes: [each] });
  }
  const frequent = [...groups.values()].filter((each) => each.changes.length >= ROUTINE_MIN);
  routines.push(...frequent.map((each) => ({ ...each, isFolder })));
  const folded = new Set(frequent.flatMap((each) => each.changes));
  return changes.filter((each) => !folded.has(each));
}

function folderOf({ kind, name }: PastChange): string {
  // The first character does not count, so that the top of a tree is no folder.
  return kind === 'service' ? '' : (/^.+\//.exec(keyText(name))?.[0] ?? '');
}

/** Names are folded before folders, so that a busy key does not hide the one change of the key beside it. */
export function foldRoutine(changes: readonly PastChange[]): { single: PastChange[]; routines: Routine[] } {
  const routines: Routine[] = [];
  const single = fold(fold(changes, (each) => keyText(each.name), false, routines), folderOf, true, routines);
  return { single, routines: routines.sort((a, b) => b.changes.length - a.changes.length) };
}
