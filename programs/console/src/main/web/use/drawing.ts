import type { MappedApplication, NameUse, UsedName } from '#api';
import { toBase64 } from '../api/bytes';

/** Chooses and orders what the diagram of the applications shows. */

const APPLICATIONS_MAX = 16;
const NAMES_MAX = 30;

export interface DrawnName {
  readonly name: UsedName;
  /** The lines to it. `from` is the index of an application. */
  readonly edges: readonly { readonly from: number; readonly type: NameUse['type'] }[];
}

export interface Drawing {
  readonly applications: readonly MappedApplication[];
  readonly names: readonly DrawnName[];
  /** Whether some applications or names are not drawn. */
  readonly isCut: boolean;
}

export function idOf({ kind, name, isPrefix }: UsedName): string {
  return `${kind} ${isPrefix} ${toBase64(name)}`;
}

/**
 * Keeps the names that most applications share. Within a kind, a name is placed near its applications, so that few
 * lines cross.
 *
 * @param kinds the order of the kinds. Other kinds come last
 */
export function drawingOf(all: readonly MappedApplication[], kinds: readonly string[]): Drawing {
  const applications = all.slice(0, APPLICATIONS_MAX);
  const byId = new Map<string, DrawnName>();
  applications.forEach((application, from) => {
    for (const { name, type } of application.uses) {
      byId.set(idOf(name), { name, edges: [...(byId.get(idOf(name))?.edges ?? []), { from, type }] });
    }
  });
  const rank = ({ name }: DrawnName): number => (kinds.includes(name.kind) ? kinds.indexOf(name.kind) : kinds.length);
  const users = ({ edges }: DrawnName): number => new Set(edges.map((each) => each.from)).size;
  const centre = ({ edges }: DrawnName): number => edges.reduce((sum, each) => sum + each.from, 0) / edges.length;
  const names = [...byId.values()]
    .sort((a, b) => users(b) - users(a) || rank(a) - rank(b))
    .slice(0, NAMES_MAX)
    .sort((a, b) => rank(a) - rank(b) || centre(a) - centre(b));
  return { applications, names, isCut: all.length > applications.length || byId.size > names.length };
}
