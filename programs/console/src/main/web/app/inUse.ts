import { api } from '#api';
import type { Picture } from '../api/cluster';
import type { Page } from './route';

/** What decides which pages the navigation shows at once. */
export interface Situation {
  readonly picture: Picture | null;
  readonly isLoggedIn: boolean;
  readonly hasTeams: boolean;
  readonly hasObjects: boolean;
}

function has(...names: string[]): (now: Situation) => boolean {
  return (now) => names.some((name) => now.picture?.inUse.includes(name));
}

/** Kubernetes creates these by itself: a few roles, and one object of each of the other kinds for a namespace. */
const BUILT_IN = ['clusterroles.rbac.authorization.k8s.io', 'namespaces', 'configmaps', 'serviceaccounts'];

/** Returns whether a client has created objects of Kubernetes. An empty `namespace` stands for all. */
export async function hasObjects(namespace: string): Promise<boolean> {
  const { kinds, namespaces } = await api.kubernetes.kinds({ namespace });
  const builtIn = namespace ? 1 : namespaces.length;
  return kinds.some(({ resource, count }) =>
    !BUILT_IN.includes(resource) || (resource === 'configmaps' && count > builtIn));
}

const always = (): boolean => true;
const withLogin = (now: Situation): boolean => now.isLoggedIn;

/** Whether a page is in use. The navigation folds the other pages away. */
export const IS_IN_USE: Record<Page, (now: Situation) => boolean> = {
  overview: always,
  changes: always,
  load: always,
  map: always,
  keys: has('etcd', 'zookeeper', 'consul', 'redis'),
  leases: has('leases'),
  // The locks of etcd, ZooKeeper and Consul belong to leases.
  coordination: has('coordination', 'leases', 'redis'),
  shards: has('keys'),
  services: has('registry'),
  configs: has('config'),
  topics: has('messaging'),
  transactions: has('transactions'),
  kubernetes: (now) => now.hasObjects,
  tasks: has('tasks'),
  stacks: has('stacks'),
  cluster: always,
  health: always,
  space: always,
  recovery: (now) => has('standby')(now) || !!now.picture?.members.some((each) => each.status?.backup),
  migrations: has('migrations'),
  teams: (now) => now.hasTeams,
  access: withLogin,
  account: withLogin,
  audit: withLogin,
  lab: () => false,
};
