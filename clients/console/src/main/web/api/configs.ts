import type { Page } from './coordination';
import { ask } from './gateway';

/** Configuration: althing.v1.Configs over the gateway. */

export interface Namespace {
  readonly organisation: string;
  readonly application: string;
  readonly environment: string;
  readonly cluster: string;
  readonly name: string;
}

export interface ListedNamespace {
  readonly namespace: Namespace;
  /** 0 for none. */
  readonly release: number;
  readonly hasDraft: boolean;
  readonly canaries: number;
  readonly clients: number;
}

export interface File {
  readonly format: string;
  readonly text: string;
  readonly labels: Readonly<Record<string, string>>;
}

export interface Note {
  readonly user: string;
  readonly millis: number;
  readonly reason: string;
}

export interface Release {
  readonly release: number;
  readonly kind: 'PUBLISHED' | 'ROLLBACK' | 'CANARY' | 'PROMOTION' | 'REMOVAL';
  /** The release whose file this one has; 0 for a file of its own. */
  readonly source: number;
  readonly file: File;
  readonly note: Note;
}

export interface Canary {
  readonly name: string;
  readonly release: Release | null;
  /** Addresses, labels and a percentage, for people. */
  readonly clients: string;
  /** Empty while it runs. */
  readonly haltReason: string;
}

export interface Draft {
  readonly draft: number;
  /** The release that it was made from; 0 for none. */
  readonly base: number;
  readonly file: File;
  readonly authors: readonly string[];
  readonly note: Note;
  readonly reviews: readonly { readonly approved: boolean; readonly note: Note }[];
  readonly problem: string;
}

export type Status = 'SENT' | 'APPLIED' | 'REFUSED' | 'UNHEALTHY';

/** Which release a client has. */
export interface ClientState {
  readonly id: string;
  readonly ip: string;
  readonly release: number;
  readonly status: Status;
  readonly message: string;
}

export interface Description {
  /** Null if there is none. */
  readonly release: Release | null;
  readonly canaries: readonly Canary[];
  readonly draft: Draft | null;
  /** How many users must approve a draft. */
  readonly approvals: number;
  readonly clients: readonly ClientState[];
}

/** The JSON format: zero values are omitted, and large numbers are strings. */
interface WireNote {
  readonly user?: string;
  readonly millis?: string;
  readonly reason?: string;
}
interface WireRelease {
  readonly release?: string;
  readonly kind?: Release['kind'];
  readonly source?: string;
  readonly file?: Partial<File>;
  readonly note?: WireNote;
}
interface WireRule {
  readonly ips?: string[];
  readonly labels?: string[];
  readonly zones?: string[];
  readonly percent?: number;
}
interface WireDescription {
  readonly release?: WireRelease;
  readonly canaries?: { name?: string; release?: WireRelease; rule?: WireRule; halt_reason?: string }[];
  readonly draft?: {
    draft?: string;
    file?: Partial<File>;
    base?: string;
    authors?: string[];
    note?: WireNote;
    reviews?: { approved?: boolean; note?: WireNote }[];
    problem?: string;
  };
  readonly settings?: { approvals?: number };
  readonly reports?: {
    client?: { id?: string; ip?: string };
    release?: string;
    status?: Status;
    message?: string;
  }[];
}

function file(wire: Partial<File> | undefined): File {
  return { format: wire?.format ?? 'PROPERTIES', text: wire?.text ?? '', labels: wire?.labels ?? {} };
}

function note(wire: WireNote | undefined): Note {
  return { user: wire?.user ?? '', millis: Number(wire?.millis ?? 0), reason: wire?.reason ?? '' };
}

function release(wire: WireRelease): Release {
  return {
    release: Number(wire.release ?? 0),
    kind: wire.kind ?? 'PUBLISHED',
    source: Number(wire.source ?? 0),
    file: file(wire.file),
    note: note(wire.note),
  };
}

function ruleText(rule: WireRule | undefined): string {
  const share = rule?.percent ? [`${rule.percent} %${rule.zones?.length ? ` (${rule.zones.join(', ')})` : ''}`] : [];
  return [...(rule?.ips ?? []), ...(rule?.labels ?? []), ...share].join(', ');
}

export function pathOf(of: Namespace): string {
  return [of.organisation, of.application, of.environment, of.cluster, of.name].join('/');
}

/** Returns null if the text is no path. */
export function namespaceOf(path: string): Namespace | null {
  const [organisation, application, environment, cluster, name, ...more] = path.split('/');
  return organisation && application && environment && cluster && name && more.length === 0
    ? { organisation, application, environment, cluster, name }
    : null;
}

/** Namespaces whose path contains a text. A page can have fewer than `limit`. */
export async function namespaces(part: string, limit: number, page: string): Promise<Page<ListedNamespace>> {
  const answer = await ask<{
    namespaces?: {
      namespace: Namespace; release?: string; has_draft?: boolean; canaries?: number; clients?: number;
    }[];
    next_page?: string;
  }>('/althing/v1/configs/list', { limit, page });
  return {
    items: (answer.namespaces ?? [])
      .filter((each) => pathOf(each.namespace).includes(part))
      .map((each) => ({
        namespace: each.namespace,
        release: Number(each.release ?? 0),
        hasDraft: each.has_draft ?? false,
        canaries: each.canaries ?? 0,
        clients: each.clients ?? 0,
      })),
    next: answer.next_page ?? '',
  };
}

export async function describe(namespace: Namespace): Promise<Description> {
  const answer = await ask<WireDescription>('/althing/v1/configs/describe', { namespace });
  const { draft } = answer;
  return {
    release: answer.release ? release(answer.release) : null,
    canaries: (answer.canaries ?? []).map((each) => ({
      name: each.name ?? '',
      release: each.release ? release(each.release) : null,
      clients: ruleText(each.rule),
      haltReason: each.halt_reason ?? '',
    })),
    draft: draft
      ? {
          draft: Number(draft.draft ?? 0),
          file: file(draft.file),
          base: Number(draft.base ?? 0),
          authors: draft.authors ?? [],
          note: note(draft.note),
          reviews: (draft.reviews ?? []).map((each) => ({ approved: each.approved ?? false, note: note(each.note) })),
          problem: draft.problem ?? '',
        }
      : null,
    approvals: answer.settings?.approvals ?? 0,
    clients: (answer.reports ?? []).map((each) => ({
      id: each.client?.id ?? '',
      ip: each.client?.ip ?? '',
      release: Number(each.release ?? 0),
      status: each.status ?? 'SENT',
      message: each.message ?? '',
    })),
  };
}

/** Releases, the newest first. */
export async function history(namespace: Namespace, limit: number): Promise<readonly Release[]> {
  const answer = await ask<{ releases?: WireRelease[] }>('/althing/v1/configs/history', { namespace, limit });
  return (answer.releases ?? []).map(release);
}

/** @param ifRelease refused if another release is the current one */
export async function publish(namespace: Namespace, of: File, ifRelease: number, reason: string): Promise<void> {
  const config = { namespace, file: of, if_release: String(ifRelease) };
  await ask('/althing/v1/configs/publish', { configs: [config], reason });
}

/** Releases a file for a share of the clients. It is halted when the first of them fails. */
export async function startCanary(namespace: Namespace, of: File, percent: number, reason: string): Promise<void> {
  const request = { namespace, file: of, rule: { percent }, halt_after_failures: 1, reason };
  await ask('/althing/v1/configs/start-canary', request);
}

export async function endCanary(namespace: Namespace, name: string, promote: boolean): Promise<void> {
  await ask('/althing/v1/configs/end-canary', { namespace, name, promote });
}

export async function rollback(namespace: Namespace, to: number): Promise<void> {
  await ask('/althing/v1/configs/rollback', { configs: [{ namespace, release: String(to) }] });
}

/** What another editor has changed meanwhile, merged with the own change. */
export interface Merged {
  readonly text: string;
  /** The text to begin with when it is saved again. */
  readonly current: string;
  readonly conflicts: number;
  readonly changedBy: string;
}

/**
 * Returns null if the draft was saved, else the merged text.
 *
 * @param original the text that the editor began with
 */
export async function saveDraft(
  namespace: Namespace, of: File, original: string, reason: string,
): Promise<Merged | null> {
  const answer = await ask<{
    draft?: string; merged?: string; current?: string; conflicts?: number; changed_by?: string;
  }>('/althing/v1/configs/save-draft', { namespace, file: of, original, reason });
  return answer.draft
    ? null
    : {
        text: answer.merged ?? '',
        current: answer.current ?? '',
        conflicts: answer.conflicts ?? 0,
        changedBy: answer.changed_by ?? '',
      };
}

export async function reviewDraft(namespace: Namespace, of: Draft, approve: boolean): Promise<void> {
  await ask('/althing/v1/configs/review-draft', { namespace, draft: String(of.draft), approve });
}

export async function releaseDraft(namespace: Namespace, of: Draft): Promise<void> {
  const reason = of.note.reason;
  await ask('/althing/v1/configs/release-draft', { namespace, draft: String(of.draft), reason });
}

export async function deleteDraft(namespace: Namespace, of: Draft): Promise<void> {
  await ask('/althing/v1/configs/delete-draft', { namespace, draft: String(of.draft) });
}
