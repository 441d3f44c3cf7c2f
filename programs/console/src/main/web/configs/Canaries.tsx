import { useState } from 'preact/hooks';
import {
  api,
  type CanaryRule,
  type ConfigCanary,
  type ConfigFile,
  type ConfigNamespace,
  type ConfigReport,
  type NamespaceDescription,
} from '#api';
import { visible } from '../api/bytes';
import { DiffView } from '../keys/DiffView';
import { Confirm, Dialog } from '../parts/Dialog';
import { count, dateTime, t } from '../text';
import { ConfirmRelease } from './ConfirmRelease';
import { Buttons, NumberField, submitting, TextField } from './fields';
import { NoteLine } from './NoteLine';
import { useAction } from './useAction';

/** Titles leave this name out, because it would repeat their first word. */
const DEFAULT_NAME = 'canary';

const OFFERED_MAX = 12;
const MINUTE_MILLIS = 60_000;
const WEEK_MINUTES = 7 * 24 * 60;
const FAILURES_MAX = 1_000_000;

/** A rule as the user types it: each list is one text with commas. */
interface TypedRule {
  readonly ips: string;
  readonly labels: string;
  readonly zones: string;
  readonly percent: number;
}

function split(text: string): string[] {
  return text
    .split(/[,，]/)
    .map((each) => each.trim())
    .filter((each) => each !== '');
}

function typed(of: CanaryRule | undefined): TypedRule {
  const { ips = [], labels = [], zones = [], percent = 0 } = of ?? {};
  return { ips: ips.join(', '), labels: labels.join(', '), zones: zones.join(', '), percent };
}

function ruleOf({ ips, labels, zones, percent }: TypedRule): CanaryRule {
  return { ips: split(ips), labels: split(labels), zones: split(zones), percent };
}

function selectsClients({ ips, labels, percent }: CanaryRule): boolean {
  return ips.length > 0 || labels.length > 0 || percent > 0;
}

/** The fields of a rule. The addresses and labels of the connected clients can be added with a click. */
function RuleFields(props: { value: TypedRule; change: (rule: TypedRule) => void; reports: readonly ConfigReport[] }) {
  const { value, change, reports } = props;
  const known = { ips: reports.map((each) => each.client.ip), labels: reports.flatMap((each) => each.client.labels) };
  const hints = { ips: '10.0.0.7, 10.0.0.8', labels: 'beta, version=2' };
  return (
    <>
      <div class="fields">
        {(['ips', 'labels'] as const).map((field) => {
          const chosen = split(value[field]);
          const offered = [...new Set(known[field])].filter((each) => each && !chosen.includes(each));
          const set = (text: string): void => change({ ...value, [field]: text });
          return (
            <div key={field}>
              <TextField label={t(`canary.${field}`)} hint={hints[field]} value={value[field]} change={set} />
              <div class="offers">
                {offered.slice(0, OFFERED_MAX).map((each) => (
                  <button key={each} type="button" class="mono" onClick={() => set([...chosen, each].join(', '))}>
                    + {visible(each)}
                  </button>
                ))}
              </div>
            </div>
          );
        })}
      </div>
      <div class="fields">
        <NumberField
          label={t('configs.percent')}
          max={100}
          value={value.percent}
          change={(percent) => change({ ...value, percent })}
        />
        <TextField label={t('canary.zones')} value={value.zones} change={(zones) => change({ ...value, zones })} />
      </div>
    </>
  );
}

/**
 * A dialog that releases a file for some of the clients.
 *
 * @param replaced the canary that gets the file, if it is not a new canary
 */
export function StartCanary(props: {
  namespace: ConfigNamespace;
  description: NamespaceDescription;
  current: ConfigFile | undefined;
  file: ConfigFile;
  reason: string;
  replaced: ConfigCanary | undefined;
  done: () => Promise<void>;
  close: () => void;
}) {
  const { namespace, file, description, replaced } = props;
  const [name, setName] = useState(replaced?.name ?? DEFAULT_NAME);
  const [typedRule, setRule] = useState(typed(replaced?.rule));
  const [haltAfterFailures, setFailures] = useState(replaced?.haltAfterFailures ?? 1);
  const [minutes, setMinutes] = useState(0);
  const rule = ruleOf(typedRule);
  const promoteAfterMillis = minutes * MINUTE_MILLIS;
  const send = (reason: string): Promise<void> =>
    api.configs
      .startCanary({ namespace, name, file, rule, haltAfterFailures, promoteAfterMillis, reason })
      .then(props.done);
  return (
    <ConfirmRelease {...props} title={t('canary.title')} isReady={selectsClients(rule)} send={send}>
      <RuleFields value={typedRule} change={setRule} reports={description.reports} />
      <div class="fields">
        <TextField label={t('canary.name')} isRequired value={name} change={setName} />
        <NumberField label={t('canary.halt')} max={FAILURES_MAX} value={haltAfterFailures} change={setFailures} />
        <NumberField label={t('canary.minutes')} max={WEEK_MINUTES} value={minutes} change={setMinutes} />
      </div>
      {description.canaries.some((each) => each.name === name) && <p class="notice">{t('canary.replaces')}</p>}
    </ConfirmRelease>
  );
}

function ChangeRule(props: {
  of: ConfigCanary;
  reports: readonly ConfigReport[];
  send: (rule: CanaryRule) => Promise<void>;
  close: () => void;
}) {
  const [typedRule, setRule] = useState(typed(props.of.rule));
  const action = useAction();
  const rule = ruleOf(typedRule);
  return (
    <Dialog title={t('canary.change')} close={props.close} wide>
      <form class="config-form" onSubmit={submitting(action, () => props.send(rule).then(props.close))}>
        <RuleFields value={typedRule} change={setRule} reports={props.reports} />
        <Buttons action={action} label={t('configs.confirm')} close={props.close} isReady={selectsClients(rule)} />
      </form>
    </Dialog>
  );
}

/** How many clients have the canary, in total and for each address and label of its rule. */
function Progress({ of, reports }: { of: ConfigCanary; reports: readonly ConfigReport[] }) {
  const { ips, labels, zones, percent } = of.rule;
  const hasIt = (report: ConfigReport): boolean => report.release === of.release.release;
  const reached = reports.filter(hasIt);
  const number = (...statuses: string[]): string =>
    count(reached.filter((each) => statuses.includes(each.status)).length);
  const targets = [
    ...ips.map((name) => ({ name, all: reports.filter((each) => name === '*' || each.client.ip === name) })),
    ...labels.map((name) => ({ name, all: reports.filter((each) => each.client.labels.includes(name)) })),
  ];
  return (
    <div data-test="progress">
      <div class="bar">
        <progress aria-label={t('canary.progress')} max={Math.max(1, reports.length)} value={reached.length} />
        <span>{t('canary.reached', { count: count(reached.length), all: count(reports.length) })}</span>
        <small class="quiet">
          {t('canary.statuses', {
            sent: number('SENT'),
            applied: number('APPLIED'),
            failed: number('REFUSED', 'UNHEALTHY'),
          })}
        </small>
      </div>
      <div class="offers">
        {targets.map(({ name, all }, i) => (
          <span key={i} class={`mark ${all.length > 0 && all.every(hasIt) ? 'good' : 'warn'}`}>
            <bdi class="mono">{visible(name)}</bdi>
            {' · '}
            {all.length === 0 ? t('canary.noClient') : `${all.filter(hasIt).length} / ${all.length}`}
          </span>
        ))}
        {percent > 0 && (
          <span class="mark">
            {percent} %{zones.length > 0 && ` (${visible(zones.join(', '))})`}
          </span>
        )}
      </div>
    </div>
  );
}

/** A running or halted canary, with its progress. */
export function CanaryView(props: {
  namespace: ConfigNamespace;
  of: ConfigCanary;
  description: NamespaceDescription;
  edit: (() => void) | undefined;
  reload: () => Promise<void>;
}) {
  const { namespace, of, reload } = props;
  const { release, reports } = props.description;
  const { name } = of;
  const [dialog, setDialog] = useState<'rule' | 'promote' | 'end' | null>(null);
  const close = (): void => setDialog(null);
  const end = (promote: boolean, reason = ''): Promise<void> =>
    api.configs.endCanary({ namespace, name, promote, reason }).then(reload);
  return (
    <div class="card" data-canary={name}>
      <h3>
        {t(name === DEFAULT_NAME ? 'configs.defaultCanaryOf' : 'configs.canaryOf', {
          name: visible(name), release: of.release.release,
        })}{' '}
        <NoteLine of={of.release.note} />
      </h3>
      <Progress of={of} reports={reports} />
      <DiffView before={release?.file.text ?? ''} after={of.release.file.text} />
      {!of.haltReason && of.promoteAtMillis > 0 && (
        <p class="warn">{t('configs.scheduled', { time: dateTime(of.promoteAtMillis) })}</p>
      )}
      {of.haltReason && <p class="bad">{t('configs.halted', { reason: visible(of.haltReason) })}</p>}
      <div class="buttons">
        {!of.haltReason && of.haltAfterFailures > 0 && (
          <small class="quiet">{t('configs.haltsAfter', { count: of.haltAfterFailures })}</small>
        )}
        <button type="button" class="danger" onClick={() => setDialog('end')}>
          {t('configs.end')}
        </button>
        <button type="button" disabled={!props.edit} onClick={props.edit}>
          {t('canary.edit')}
        </button>
        <button type="button" onClick={() => setDialog('rule')}>
          {t('canary.change')}
        </button>
        <button type="button" class="primary" onClick={() => setDialog('promote')}>
          {t('configs.promote')}
        </button>
      </div>
      {dialog === 'rule' && (
        <ChangeRule
          of={of}
          reports={reports}
          send={(rule) => api.configs.changeCanary({ namespace, name, rule }).then(reload)}
          close={close}
        />
      )}
      {dialog === 'promote' && (
        <ConfirmRelease
          title={t('configs.confirmAll')}
          namespace={namespace}
          current={release?.file}
          file={of.release.file}
          reason={of.release.note.reason}
          send={(reason) => end(true, reason)}
          close={close}
        />
      )}
      {dialog === 'end' && (
        <Confirm
          title={t(name === DEFAULT_NAME ? 'canary.endDefaultTitle' : 'canary.endTitle', { name: visible(name) })}
          body={t('canary.endBody')}
          action={t('configs.confirm')}
          run={() => end(false)}
          close={close}
        />
      )}
    </div>
  );
}
