import type { ComponentChildren } from 'preact';
import type { ActivityCoverage, ClientIdentity, UsedName } from '#api';
import { keyText, toBase64, visible } from '../api/bytes';
import { titleOf } from '../api/traffic';
import { address } from '../app/route';
import { namespaceOf } from '../configs/path';
import { hit } from '../search/links';
import { dateTime, t } from '../text';
import { coverageReason } from '../text/terms';

/** What the views of load and use have in common. */

/** The kinds of names, in the order in which the map shows them. */
export const KINDS = [
  'service', 'config', 'topic', 'group', 'lock', 'database', 'counter', 'key', 'znode', 'consul-key', 'redis-key',
  'redis-channel', 'object', 'stack',
] as const;

export function kindLabel(kind: string): string {
  const known = KINDS.find((each) => each === kind);
  return known ? t(`use.kind.${known}`) : kind;
}

export function nameLabel({ kind, name, isPrefix }: UsedName): string {
  if (isPrefix) return name.length > 0 ? `${keyText(name)}…` : t('use.allNames');
  const file = kind === 'config' && namespaceOf(keyText(name));
  if (!file) return hit(kind, name).label;
  const place = [file.environment, file.cluster, file.organisation].filter((each) => each !== 'default').join(', ');
  return `${file.application}/${file.name}${place && ` (${place})`}`;
}

/** Returns the page that shows a name, if there is one. */
export function addressOfName({ kind, name, isPrefix }: UsedName): string | undefined {
  if (kind === 'redis-key') {
    return address('keys', { view: 'redis', ...(isPrefix ? { prefix: keyText(name) } : { key: toBase64(name) }) });
  }
  if (isPrefix) return kind === 'key' ? address('keys', { prefix: keyText(name) }) : undefined;
  return kind === 'lock' ? address('coordination', { name: keyText(name) }) : hit(kind, name).href;
}

export function Name(props: { of: UsedName }) {
  if (!props.of.kind) return <span class="quiet">–</span>;
  const href = addressOfName(props.of);
  const label = nameLabel(props.of);
  return <bdi class="mono key-name">{href ? <a href={href}>{label}</a> : label}</bdi>;
}

/** Returns the best name that a client has. */
export function clientName(of: ClientIdentity): string {
  return of.isHidden ? t('use.hidden') : visible(of.application || of.user || of.address) || t('unknown');
}

/** A client by its best name, and below it all else that is known. The texts are untrusted. */
export function Client({ of }: { of: ClientIdentity }) {
  const name = clientName(of);
  // The name of a browser is long, and says nothing.
  const library = of.library.startsWith('Mozilla/') ? '' : of.library;
  const details = [of.user, of.address, titleOf(of.protocol), library].map(visible);
  return (
    <div class="client">
      <bdi class={of.isHidden ? 'quiet' : 'label'}>{name}</bdi>
      <div><small class="quiet"><bdi>{details.filter((each) => each && each !== name).join(' · ')}</bdi></small></div>
    </div>
  );
}

/** Whether records are missing, so that an empty view does not mean "none". */
export function hasGaps(of: ActivityCoverage): boolean {
  return of.silent.length > 0 || of.hasLostClients;
}

/**
 * Says what a view lacks, and how far back it reaches.
 *
 * @param cut says that the view has only the most important entries, if it is cut
 */
export function Coverage({ of, cut }: { of: ActivityCoverage; cut?: string }) {
  return (
    <div data-test="coverage">
      {of.silent.map((each) => (
        <p key={each.name} class="notice">{t('use.silent', { name: each.name, why: each.reason })}</p>
      ))}
      {of.hasLostClients && <p class="notice">{t('use.lost')}</p>}
      <p class="quiet footnote">
        {t(hasGaps(of) ? 'use.sinceWithGaps' : 'use.since', { time: dateTime(of.sinceMillis) })}{' '}
        {of.sinceReason && t('use.sinceReason', { why: coverageReason(of.sinceReason) })}{' '}
        {of.isTruncated && <span class={cut ? '' : 'warn'}>{cut ?? t('use.cut')}</span>}
      </p>
    </div>
  );
}

/** A bar for a share from 0 to 1. */
export function Share(props: { of: number }) {
  return (
    <td class="share-column optional" aria-hidden="true">
      <div class="log-bar"><span class="applied" style={{ width: `${100 * (props.of || 0)}%` }} /></div>
    </td>
  );
}

/** A table in a panel, or a text if it has no rows. A title that begins with `#` is that of a column of numbers. */
export function Table(props: { titles: readonly string[]; none: string; rows: readonly ComponentChildren[] }) {
  if (props.rows.length === 0) return <p class="quiet">{props.none}</p>;
  const classOf = (title: string): string => (title.startsWith('#') ? 'number' : title ? '' : 'optional');
  return (
    <div class="wide-table">
      <table>
        <thead>
          <tr>{props.titles.map((title) => <th key={title} class={classOf(title)}>{title.replace(/^#/, '')}</th>)}</tr>
        </thead>
        <tbody>{props.rows}</tbody>
      </table>
    </div>
  );
}
