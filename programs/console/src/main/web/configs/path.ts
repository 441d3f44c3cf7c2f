import type { ConfigNamespace } from '#api';

/** The names that say where a namespace is, the most important one first. */
export const PARTS = ['application', 'environment', 'cluster', 'organisation'] as const;
export type Place = Pick<ConfigNamespace, (typeof PARTS)[number]>;

export function pathOf(of: ConfigNamespace): string {
  return [of.organisation, of.application, of.environment, of.cluster, of.name].join('/');
}

/** Returns null if the text is no path. */
export function namespaceOf(path: string): ConfigNamespace | null {
  const [organisation, application, environment, cluster, name, ...more] = path.split('/');
  return organisation && application && environment && cluster && name && more.length === 0
    ? { organisation, application, environment, cluster, name }
    : null;
}
