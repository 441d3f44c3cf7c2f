import { visible } from '../api/bytes';
import { findings, type Finding } from '../api/traffic';
import { address } from '../app/route';
import { useLatest } from '../parts/useLatest';
import { count, language, t } from '../text';
import { CHECKS, OTHER_CHECK } from '../text/checks';
import { deadLettersAddress } from '../topics/MessageTable';

const PERIOD_MILLIS = 2_500;

/** Returns the page that shows more about a finding. */
function linkOf({ check, subject }: Finding): string {
  switch (check) {
    case 'answers': case 'leader': case 'peers': case 'members': case 'behind': case 'versions': case 'feature-level':
      return address('cluster');
    case 'auth': case 'anonymous': case 'limits':
      return address('access');
    case 'size':
      return address('health');
    case 'instances':
      return address('services', { name: subject });
    case 'datacenter':
      return address('services');
    case 'dead-letters':
      return deadLettersAddress(subject);
    case 'consumer-lag':
      return address('topics', { group: subject });
    case 'topic-quota':
      return address('topics', { name: subject });
    case 'transactions':
      return address('transactions', { show: 'stuck' });
    case 'migration':
      return address('migrations');
    default:
      return address('health', { member: subject });
  }
}

function subjectOf({ subject }: Finding): string {
  return subject === 'cluster' && language.value === 'zh' ? t('nav.cluster') : visible(subject);
}

/** Returns what follows the subject of a finding. */
function textOf(finding: Finding): string {
  return language.value === 'zh' ? `：${finding.chineseText}` : `: ${finding.text}`;
}

/** The member marks commands with backticks. */
function WithCode(props: { text: string }) {
  return <>{props.text.split('`').map((part, i) => (i % 2 ? <code key={i}>{part}</code> : part))}</>;
}

/** One problem, which may concern several members or names. */
function Problem(props: { of: readonly [Finding, ...Finding[]] }) {
  const [first] = props.of;
  const [english, chinese] = CHECKS[first.check] ?? OTHER_CHECK;
  const isChinese = language.value === 'zh';
  return (
    <li class={first.grade === 'FAILED' ? 'failed' : 'warning'} data-check={first.check}>
      <strong>{isChinese ? chinese : english}</strong>
      <span class="grade">{t(first.grade === 'FAILED' ? 'attention.failed' : 'attention.warning')}</span>
      {props.of.map((each) => (
        <div key={`${each.subject} ${each.text}`}>
          <a href={linkOf(each)}><bdi>{subjectOf(each)}</bdi></a>{textOf(each)}
        </div>
      ))}
      {(first.check === 'dead-letters' || first.check === 'transactions') && (
        <div><a href={linkOf(first)}>{t('attention.repair')}</a></div>
      )}
      <div class="quiet">{t('attention.next')} <WithCode text={isChinese ? first.chineseAdvice : first.advice} /></div>
    </li>
  );
}

/** The checks that could not be made, which must not look like checks that have passed. */
function NotChecked(props: { of: readonly Finding[] }) {
  return (
    <li>
      <strong>{t('attention.unknown')}</strong>
      {props.of.map((each) => (
        <div key={`${each.check} ${each.subject}`}><bdi>{subjectOf(each)}</bdi>{textOf(each)}</div>
      ))}
    </li>
  );
}

/**
 * The problems that `ctl doctor` would report, each with the next step.
 *
 * @param subject only those of this member
 */
export function Attention(props: { subject?: string }) {
  const { value, failure } = useLatest(findings, PERIOD_MILLIS);
  const all = value?.filter((each) => props.subject === undefined || each.subject === props.subject) ?? [];
  const problems = new Map<string, [Finding, ...Finding[]]>();
  for (const each of ['FAILED', 'WARNING'].flatMap((grade) => all.filter((found) => found.grade === grade))) {
    const key = `${each.grade} ${each.check} ${each.advice}`;
    problems.set(key, [...(problems.get(key) ?? []), each] as [Finding, ...Finding[]]);
  }
  const passed = all.filter((each) => each.grade === 'OK').length;
  const unknown = all.filter((each) => each.grade === 'UNKNOWN');
  return (
    <section class="panel attention">
      <h2>
        {t('attention.title')}
        {value && <small class="aside quiet">{t('attention.passed', { count: count(passed) })}</small>}
      </h2>
      {failure && <p class="failure" role="alert">{failure}</p>}
      {!value && !failure && <p class="quiet">{t('loading')}</p>}
      {value && !failure && problems.size + unknown.length === 0 && <p class="well good">{t('attention.none')}</p>}
      {problems.size + unknown.length > 0 && (
        <ul tabIndex={0}>
          {[...problems].map(([key, of]) => <Problem key={key} of={of} />)}
          {unknown.length > 0 && <NotChecked of={unknown} />}
        </ul>
      )}
    </section>
  );
}
