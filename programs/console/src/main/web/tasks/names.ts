import type { api } from '#api';
import { visible } from '../api/bytes';

export type View = Awaited<ReturnType<typeof api.tasks.view>>;
export type Reports = Awaited<ReturnType<typeof api.tasks.listReports>>;
export type Call = Reports['calls'][number];

export function amounts(resources: Readonly<Record<string, number>>): string {
  return visible(Object.entries(resources).sort().map(([name, amount]) => `${name}=${amount}`).join(', '));
}

/** Names the process at an address: as a node, as an actor, or by its host and port. */
export function processName(view: View, address: string): string {
  const node = view.nodes.find((each) => each.address === address);
  const actor = view.actors.find((each) => each.address === address)?.definition;
  const place = address.split('/')[0] ?? '';
  return visible(node?.name ?? (actor ? actor.name || `${actor.className.split(/[.$]/).at(-1)} ${place}` : place));
}
