import { compareBytes, fromBase64, prefixEnd, toBase64, utf8 } from './bytes';
import { ask } from './gateway';

/** Users, roles and permissions. */

export type Kind = 'READ' | 'WRITE' | 'READWRITE';

export interface Permission {
  readonly kind: Kind;
  readonly from: Uint8Array;
  /** Empty for one key; a zero byte for no end. */
  readonly end: Uint8Array;
  /** The features to which the permission applies; all of them if there are none. */
  readonly features?: readonly string[];
}

export async function isAuthOn(): Promise<boolean> {
  return (await ask<{ enabled?: boolean }>('/v3/auth/status')).enabled === true;
}

export async function setAuth(on: boolean): Promise<void> {
  await ask(on ? '/v3/auth/enable' : '/v3/auth/disable');
}

export async function users(): Promise<string[]> {
  return (await ask<{ users?: string[] }>('/v3/auth/user/list')).users ?? [];
}

export async function rolesOf(user: string): Promise<string[]> {
  return (await ask<{ roles?: string[] }>('/v3/auth/user/get', { name: user })).roles ?? [];
}

export async function addUser(name: string, password: string): Promise<void> {
  await ask('/v3/auth/user/add', { name, password });
}

export async function deleteUser(name: string): Promise<void> {
  await ask('/v3/auth/user/delete', { name });
}

export async function changePassword(name: string, password: string): Promise<void> {
  await ask('/v3/auth/user/changepw', { name, password });
}

export async function grantRole(user: string, role: string): Promise<void> {
  await ask('/v3/auth/user/grant', { user, role });
}

export async function revokeRole(name: string, role: string): Promise<void> {
  await ask('/v3/auth/user/revoke', { name, role });
}

export async function roles(): Promise<string[]> {
  return (await ask<{ roles?: string[] }>('/v3/auth/role/list')).roles ?? [];
}

export async function permissionsOf(role: string): Promise<Permission[]> {
  type Wire = { kind?: Kind; key?: string; range_end?: string; features?: string[] };
  const answer = await ask<{ permissions?: Wire[] }>('/althing/v1/roles/get', { role });
  return (answer.permissions ?? []).map((each) => ({
    kind: each.kind ?? 'READ',
    from: fromBase64(each.key),
    end: fromBase64(each.range_end),
    features: each.features ?? [],
  }));
}

export async function addRole(name: string): Promise<void> {
  await ask('/v3/auth/role/add', { name });
}

export async function deleteRole(role: string): Promise<void> {
  await ask('/v3/auth/role/delete', { role });
}

export async function grantPermission(role: string, { kind, from, end, features }: Permission): Promise<void> {
  const permission = { kind, key: toBase64(from), range_end: toBase64(end), features };
  await ask('/althing/v1/roles/grant', { role, permission });
}

export async function revokePermission(role: string, permission: Permission): Promise<void> {
  await ask('/v3/auth/role/revoke', {
    role,
    key: toBase64(permission.from),
    range_end: toBase64(permission.end),
  });
}

/** The range of all keys that begin with `prefix`. */
export function prefixRange(prefix: Uint8Array): [Uint8Array, Uint8Array] {
  return prefix.length === 0 ? [new Uint8Array(1), new Uint8Array(1)] : [prefix, prefixEnd(prefix)];
}

export const ROOT = 'root';

function isOpenEnded(end: Uint8Array): boolean {
  return end.length === 1 && end[0] === 0;
}

function successor(key: Uint8Array): Uint8Array {
  const next = new Uint8Array(key.length + 1);
  next.set(key);
  return next;
}

/**
 * Returns whether several permissions together cover a whole range, by the same rule as the server.
 *
 * @param end empty for one key; a zero byte for no end
 */
export function covers(
  permissions: readonly Permission[],
  kind: 'READ' | 'WRITE',
  from: Uint8Array,
  end: Uint8Array,
): boolean {
  const wanted = end.length === 0 ? successor(from) : end;
  const granted = permissions
    .filter((each) => each.kind === kind || each.kind === 'READWRITE')
    .map((each) => [each.from, each.end.length === 0 ? successor(each.from) : each.end] as const)
    .sort((a, b) => compareBytes(a[0], b[0]));
  let reached = from;
  for (const [begin, stop] of granted) {
    if (compareBytes(begin, reached) > 0) break;
    if (isOpenEnded(stop)) return true;
    if (compareBytes(stop, reached) > 0) reached = stop;
  }
  return !isOpenEnded(wanted) && compareBytes(reached, wanted) >= 0;
}

export const KEYS = 'keys';

/** The etcd keys that belong to other features than `keys`, by their prefix. */
const SYSTEM_KEYS = [['althing/crashes/', 'cluster'], ['apollo-access-key/', 'config']] as const;

/** Works like {@link covers} for the names of one feature. */
export function coversIn(
  feature: string,
  permissions: readonly Permission[],
  kind: 'READ' | 'WRITE',
  from: Uint8Array,
  end: Uint8Array,
): boolean {
  const of = (name: string) => permissions.filter((each) => !each.features?.length || each.features.includes(name));
  const stop = end.length === 0 ? successor(from) : end;
  for (const [prefix, owner] of feature === KEYS ? SYSTEM_KEYS : []) {
    const [first, last] = prefixRange(utf8(prefix));
    const beginsInside = compareBytes(from, first) >= 0;
    const endsInside = !isOpenEnded(stop) && compareBytes(stop, last) <= 0;
    if (compareBytes(from, last) >= 0 || (!isOpenEnded(stop) && compareBytes(stop, first) <= 0)) continue;
    if (!covers(of(owner), kind, beginsInside ? from : first, endsInside ? stop : last)) return false;
    if (beginsInside && endsInside) return true;
  }
  return covers(of(feature), kind, from, end);
}
