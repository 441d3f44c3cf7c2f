import { ResourceKind, type HeldLock } from '#api';
import { keyText } from '../api/bytes';
import { titleOf } from '../api/traffic';
import { t } from '../text';
import type { Subject } from '../use/Use';

/** Identifies a lock. Without a kind, it stands for all locks with the name. */
export interface Named {
  readonly kind: string;
  /** In the format of `keyText`. */
  readonly name: string;
}

/** Returns the native API's name for a kind; undefined for the locks of another protocol. */
export function nativeKind(kind: string): ResourceKind | undefined {
  return ResourceKind.find((each) => each === kind.toUpperCase());
}

export function kindTitle(kind: string): string {
  const native = nativeKind(kind);
  return native ? t(`kind.${native}`) : titleOf(kind);
}

/** Returns the name under which the members record the use of a lock. */
export function subjectOf({ kind, name }: Pick<HeldLock, 'kind' | 'name'>): Subject {
  switch (kind) {
    case 'etcd':
      return { kind: 'key', name: Uint8Array.of(...name, '/'.charCodeAt(0)), isPrefix: true };
    case 'zookeeper':
      return { kind: 'znode', name: `${keyText(name)}/`, isPrefix: true };
    case 'consul':
      return { kind: 'consul-key', name, isPrefix: true };
    case 'redis':
      return { kind: 'redis-key', name };
    case 'seata':
      return { kind: 'database', name: keyText(name).split('^^^')[0] ?? '' };
    case 'terraform':
      return { kind: 'stack', name };
    case 'kubernetes':
      return { kind: 'object', name: `leases.coordination.k8s.io/${keyText(name)}` };
    default:
      return { kind: 'lock', name };
  }
}
