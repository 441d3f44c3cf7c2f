import type { ConfigNamespace } from '#api';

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
