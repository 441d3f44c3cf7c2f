import { asText, fromBase64, toHex } from './bytes';
import type { Page } from './coordination';
import { ask } from './gateway';

/** Transactions across services: althing.v1.Transactions over the gateway. */

export const STATES = ['ACTIVE', 'COMMITTING', 'ROLLING_BACK', 'COMMITTED', 'ROLLED_BACK'] as const;
export type State = (typeof STATES)[number];

export interface Transaction {
  readonly id: string;
  readonly kind: 'SAGA' | 'TCC' | 'XA' | 'MESSAGE' | 'AT' | 'SEATA_SAGA';
  readonly state: State;
  readonly application: string;
  readonly user: string;
  readonly beganMillis: number;
  /** 0 for none. */
  readonly deadlineMillis: number;
  /** 0 until it is over. */
  readonly endedMillis: number;
  readonly reason: string;
  readonly branches: number;
  /** How many branches have calls that keep failing. */
  readonly stuck: number;
  /** Who is asked whether the sender of a message has committed; may be empty. */
  readonly check: string;
  readonly checks: number;
}

export type BranchState = 'PENDING' | 'DONE' | 'REFUSED' | 'UNDONE' | 'SKIPPED' | 'RESOLVED';

export interface Branch {
  readonly name: string;
  readonly after: readonly string[];
  readonly state: BranchState;
  readonly forward: string;
  readonly backward: string;
  readonly failures: number;
  /** When the next call is made; 0 if there is none. */
  readonly dueMillis: number;
  /** What the participant said last. */
  readonly answer: string;
  readonly result: string;
  readonly isStuck: boolean;
  /** Rows that no other transaction may change. */
  readonly locks: readonly string[];
}

/** The JSON format: zero values are omitted, and large numbers are strings. */
interface WireSummary {
  readonly id?: string;
  readonly kind?: Transaction['kind'];
  readonly state?: State;
  readonly application?: string;
  readonly user?: string;
  readonly began_millis?: string;
  readonly deadline_millis?: string;
  readonly ended_millis?: string;
  readonly reason?: string;
  readonly branches?: number;
  readonly stuck?: number;
  readonly check?: { target?: string };
  readonly checks?: number;
}
interface WireBranch {
  readonly spec?: {
    name?: string;
    after?: string[];
    forward?: { target?: string };
    backward?: { target?: string };
  };
  readonly state?: `BRANCH_${BranchState}`;
  readonly failures?: number;
  readonly due_millis?: string;
  readonly answer?: string;
  readonly result?: string;
  readonly stuck?: boolean;
  readonly locks?: string[];
}

function transaction(wire: WireSummary): Transaction {
  return {
    id: wire.id ?? '',
    kind: wire.kind ?? 'SAGA',
    state: wire.state ?? 'ACTIVE',
    application: wire.application ?? '',
    user: wire.user ?? '',
    beganMillis: Number(wire.began_millis ?? 0),
    deadlineMillis: Number(wire.deadline_millis ?? 0),
    endedMillis: Number(wire.ended_millis ?? 0),
    reason: wire.reason ?? '',
    branches: wire.branches ?? 0,
    stuck: wire.stuck ?? 0,
    check: wire.check?.target ?? '',
    checks: wire.checks ?? 0,
  };
}

function branch(wire: WireBranch): Branch {
  const result = fromBase64(wire.result);
  return {
    name: wire.spec?.name ?? '',
    after: wire.spec?.after ?? [],
    state: (wire.state ?? 'BRANCH_PENDING').replace('BRANCH_', '') as BranchState,
    forward: wire.spec?.forward?.target ?? '',
    backward: wire.spec?.backward?.target ?? '',
    failures: wire.failures ?? 0,
    dueMillis: Number(wire.due_millis ?? 0),
    answer: wire.answer ?? '',
    result: asText(result) ?? toHex(result),
    isStuck: wire.stuck ?? false,
    locks: wire.locks ?? [],
  };
}

/** @param state null for all */
export async function transactions(
  state: State | null, onlyStuck: boolean, limit: number, page: string,
): Promise<Page<Transaction>> {
  const filter = { only_stuck: onlyStuck, ...(state ? { state } : {}) };
  const answer = await ask<{ transactions?: WireSummary[]; next_page?: string }>(
    '/althing/v1/transactions/list', { ...filter, limit, page },
  );
  return { items: (answer.transactions ?? []).map(transaction), next: answer.next_page ?? '' };
}

export async function describe(id: string): Promise<{ of: Transaction; branches: readonly Branch[] }> {
  const answer = await ask<{ summary?: WireSummary; branches?: WireBranch[] }>('/althing/v1/transactions/get', { id });
  return { of: transaction(answer.summary ?? {}), branches: (answer.branches ?? []).map(branch) };
}

/** Makes the next calls at once. */
export async function retry(id: string): Promise<void> {
  await ask('/althing/v1/transactions/retry', { id });
}

/** Takes a branch as finished, because its work was done by hand. */
export async function resolve(id: string, name: string, reason: string): Promise<void> {
  await ask('/althing/v1/transactions/resolve', { id, branch: name, reason });
}

export async function decide(id: string, commit: boolean, reason: string): Promise<void> {
  await ask('/althing/v1/transactions/decide', { id, commit, reason, by_hand: true });
}
