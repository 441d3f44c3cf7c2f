import { api } from '#api';
import { ask, askText } from './gateway';
import { parseHistory, type PastSample } from './metrics';

/** A connection to another member. */
export interface LinkStatus {
  readonly to: string;
  readonly isConnected: boolean;
  readonly queued: number;
  /**
   * The number of heartbeats with a response since the start, and their total time; reported by a leader
   * only.
   */
  readonly roundTrips?: number;
  readonly roundTripSeconds?: number;
  /** The number of log entries that the other member lacks; reported by a leader only. */
  readonly lag?: number;
}

export interface Alarm {
  readonly member: string;
  readonly kind: string;
}

/** The status of a member, as it reports it. */
export interface MemberStatus {
  readonly role: 'leader' | 'follower' | 'candidate' | 'pre_candidate';
  readonly isLearner: boolean;
  /** Empty if it knows no leader. */
  readonly leader: string;
  readonly term: number;
  readonly lastIndex: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly revision: number;
  readonly compactedRevision: number;
  readonly stateHash: string;
  readonly electionTimeoutMillis: number;
  readonly pendingWrites: number;
  readonly upSeconds: number;
  readonly keys: number;
  readonly liveBytes: number;
  readonly fileBytes: number;
  readonly preVotes: number;
  readonly votes: number;
  readonly won: number;
  readonly alarms: readonly Alarm[];
  readonly links: readonly LinkStatus[];
  /** Missing if the member has no `--backup-to`. */
  readonly backup?: BackupStatus;
}

/** Only the leader knows the two times; they are 0 for never. */
export interface BackupStatus {
  readonly restorableMillis: number;
  readonly fullMillis: number;
  readonly archivedIndex: number;
  readonly failures: number;
  readonly isEncrypted: boolean;
}

export interface MemberPicture {
  readonly id: string;
  readonly name: string;
  readonly isLearner: boolean;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  /** Missing if the member did not respond; `error` has the reason. */
  readonly status?: MemberStatus;
  readonly answerMicros?: number;
  readonly error?: string;
  /** The time of the last response, and of the first request since then without one; 0 for never. */
  readonly answeredMillis: number;
  readonly silentMillis: number;
}

export interface Picture {
  readonly cluster: string;
  /** The member that served this page. */
  readonly self: string;
  readonly now: number;
  /** The features that have data, and `leases` and `standby` if the cluster has any. */
  readonly inUse: readonly string[];
  readonly members: readonly MemberPicture[];
}

export function look(): Promise<Picture> {
  return ask<Picture>('/ui/cluster');
}

export function metricsOf(member: string): Promise<string> {
  return askText('/ui/metrics', { member });
}

/** Returns the samples of the metrics for charts that a member has kept, or none if it cannot tell them. */
export async function historyOf(member: string): Promise<PastSample[]> {
  return parseHistory(await askText('/ui/history', { member }).catch(() => ''), Date.now());
}

/** Ids are hexadecimal in texts and decimal in etcd's JSON. */
function decimal(id: string): string {
  return BigInt(`0x${id}`).toString();
}

/** Disarms an alarm of all members. */
export async function disarm(kind: string): Promise<void> {
  await ask('/v3/maintenance/alarm', { action: 'DEACTIVATE', alarm: kind });
}

/** Sent to this page's member, which need not be the leader. */
export async function transferLeadership(to: string): Promise<void> {
  await api.members.moveLeader({ member: decimal(to) });
}

export async function removeMember(id: string): Promise<void> {
  await ask('/v3/cluster/member/remove', { ID: decimal(id) });
}

export async function addLearner(peerUrls: readonly string[]): Promise<void> {
  await ask('/v3/cluster/member/add', { peerURLs: peerUrls, isLearner: true });
}

export async function promote(id: string): Promise<void> {
  await ask('/v3/cluster/member/promote', { ID: decimal(id) });
}

/** Returns the leader with the highest term that most responding members report, or undefined. */
export function leaderOf(picture: Picture): MemberPicture | undefined {
  const leading = picture.members
    .filter((member) => member.status?.role === 'leader')
    .sort((a, b) => (b.status?.term ?? 0) - (a.status?.term ?? 0))[0];
  if (!leading) {
    return undefined;
  }
  const isOutvoted = picture.members.some((member) => (member.status?.term ?? 0) > (leading.status?.term ?? 0));
  return isOutvoted ? undefined : leading;
}

export function nameOf(member: Pick<MemberPicture, 'id' | 'name'>): string {
  return member.name || member.id;
}
