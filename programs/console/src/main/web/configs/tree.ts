import type { ListedNamespace } from '#api';

export const DEFAULT = 'default';

export interface Environment {
  readonly name: string;
  readonly namespaces: ListedNamespace[];
}

export interface Application {
  readonly organisation: string;
  readonly name: string;
  readonly environments: Environment[];
}

/** Groups namespaces that are in the order of their paths. */
export function treeOf(listed: readonly ListedNamespace[]): Application[] {
  const tree: Application[] = [];
  for (const each of listed) {
    const { organisation, application, environment } = each.namespace;
    let parent = tree.at(-1);
    if (parent?.organisation !== organisation || parent.name !== application) {
      parent = { organisation, name: application, environments: [] };
      tree.push(parent);
    }
    const last = parent.environments.at(-1);
    if (last?.name === environment) last.namespaces.push(each);
    else parent.environments.push({ name: environment, namespaces: [each] });
  }
  return tree;
}
