import type { FunctionComponent } from 'preact';
import { Access } from '../access/Access';
import { Account } from '../account/Account';
import { Audit } from '../audit/Audit';
import { Changes } from '../changes/Changes';
import { Cluster } from '../cluster/Cluster';
import { Configs } from '../configs/Configs';
import { Coordination } from '../coordination/Coordination';
import { Health } from '../health/Health';
import { Keys } from '../keys/Keys';
import { Leases } from '../keys/Leases';
import { Kubernetes } from '../kubernetes/Kubernetes';
import { Lab } from '../lab/Lab';
import { Migrations } from '../migrations/Migrations';
import { Overview } from '../overview/Overview';
import { Recovery } from '../recovery/Recovery';
import { Services } from '../services/Services';
import { Tasks } from '../tasks/Tasks';
import { Stacks } from '../stacks/Stacks';
import { Shards } from '../shards/Shards';
import { Teams } from '../teams/Teams';
import { Topics } from '../topics/Topics';
import { Transactions } from '../transactions/Transactions';
import { ApplicationMap } from '../use/ApplicationMap';
import { Load } from '../use/Load';
import { SpaceByPrefix } from '../use/SpaceByPrefix';
import type { Page } from './route';

export const GROUPS = ['first', 'data', 'applications', 'operations', 'learn'] as const;

interface PageEntry {
  readonly view: FunctionComponent;
  readonly group: (typeof GROUPS)[number];
  /** An SVG path in a square of 16. */
  readonly icon: string;
}

/** Returns the path of a circle. */
function ring(x: number, y: number, radius: number): string {
  return `M${x - radius} ${y}a${radius} ${radius} 0 1 0 ${2 * radius} 0a${radius} ${radius} 0 1 0 ${-2 * radius} 0`;
}

const TWO_PEOPLE = `${ring(4.5, 5, 2)}${ring(11.5, 5, 2)}M1 13a3.5 4 0 0 1 7 0a3.5 4 0 0 1 7 0`;

export const VIEWS: Record<Page, PageEntry> = {
  overview: { view: Overview, group: 'first', icon: 'M2 2h5v7H2zM9.5 2H14v4H9.5zM2 11.5h5V14H2zM9.5 8.5H14V14H9.5z' },
  changes: { view: Changes, group: 'first', icon: 'M8 2v7M4.5 5.5h7M4.5 13h7' },
  load: { view: Load, group: 'first', icon: 'M3 14V9M8 14V2M13 14V6' },
  map: { view: ApplicationMap, group: 'first', icon: `${ring(3.5, 8, 2)}M5.5 8 11 3.5h3M5.5 8H14M5.5 8l5.5 4.5h3` },
  keys: { view: Keys, group: 'data', icon: `${ring(5, 11, 3)}M7.2 8.8 14 2M11.5 4.5l2 2` },
  leases: { view: Leases, group: 'data', icon: `${ring(8, 8, 6)}M8 4.5V8l2.5 1.5` },
  coordination: { view: Coordination, group: 'data', icon: 'M3 7h10v7H3zM5 7V5a3 3 0 0 1 6 0v2' },
  shards: { view: Shards, group: 'data', icon: 'M2 3h5v10H2zM9 3h5v10H9zM5 8h6' },
  services: { view: Services, group: 'applications', icon: 'M2 2.5h12v4.5H2zM2 9h12v4.5H2zM4.5 4.7H5M4.5 11.2H5' },
  configs: { view: Configs, group: 'applications', icon: 'M2 4h12M2 8h12M2 12h12M10 2.5v3M5 6.5v3M11 10.5v3' },
  topics: { view: Topics, group: 'applications', icon: 'M2 3.5h12v9H2zM2 4l6 5 6-5' },
  transactions: { view: Transactions, group: 'applications', icon: 'M2 5h12l-3-3M14 11H2l3 3' },
  kubernetes: { view: Kubernetes, group: 'applications', icon: 'M8 1.5 14 5v6l-6 3.5L2 11V5zM2 5l6 3 6-3M8 8v6.5' },
  tasks: { view: Tasks, group: 'applications', icon: 'M2 2.5h7v3H2zM5 6.5h9v3H5zM3.5 10.5h6v3h-6z' },
  stacks: { view: Stacks, group: 'applications', icon: 'M8 2l6 3-6 3-6-3zM2 8l6 3 6-3M2 11l6 3 6-3' },
  cluster: { view: Cluster, group: 'operations', icon: ring(8, 4, 2.2) + ring(3.7, 12, 2.2) + ring(12.3, 12, 2.2) },
  health: { view: Health, group: 'operations', icon: 'M1.5 8h3l2-5 3 10 2-5h3' },
  space: { view: SpaceByPrefix, group: 'operations', icon: `${ring(8, 8, 6)}M8 2v6l4.5 4` },
  recovery: { view: Recovery, group: 'operations', icon: 'M2.5 8a5.5 5.5 0 1 0 1.7-4M2.5 2v3h3M8 5v3l2 1.5' },
  migrations: { view: Migrations, group: 'operations', icon: 'M1.5 8h9l-3-3M10.5 8l-3 3M10 2.5h4v11h-4' },
  teams: { view: Teams, group: 'operations', icon: TWO_PEOPLE },
  access: { view: Access, group: 'operations', icon: `${ring(8, 5, 3)}M2.5 14.5a5.5 4 0 0 1 11 0` },
  account: { view: Account, group: 'operations', icon: `M1.5 3.5h13v9h-13z${ring(5.5, 8, 1.7)}M9.5 6.5h3M9.5 9.5h3` },
  audit: { view: Audit, group: 'operations', icon: 'M3 2h10v12H3zM5.5 5h5M5.5 8h5M5.5 11h3' },
  lab: { view: Lab, group: 'learn', icon: 'M5.5 2h5M6.5 2v4.5L2.5 14h11l-4-7.5V2M4.5 10.5h7' },
};
