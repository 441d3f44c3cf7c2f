import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { Confirm } from '../parts/Dialog';
import { Empty } from '../parts/Empty';
import { t } from '../text';
import { InputDialog, type Field } from '../parts/InputDialog';

/** An action on one name that needs input. */
export interface NameAction {
  readonly label: string;
  readonly title: (name: string) => string;
  readonly body?: string;
  /** The text of the submit button; the label by default. */
  readonly submit?: string;
  readonly fields: readonly Field[];
  readonly run: (name: string, values: Record<string, string>) => Promise<void>;
}

type OpenDialog =
  | { readonly kind: 'add' }
  | { readonly kind: 'delete'; readonly name: string }
  | { readonly kind: 'action'; readonly name: string; readonly action: NameAction };

/** The panel that users and roles share: a table of names, with actions on each. */
export function NamePanel<T>(props: {
  texts: 'users' | 'roles';
  entries: ReadonlyMap<string, T>;
  details: (name: string, entry: T) => ComponentChildren;
  fields: readonly Field[];
  add: (values: Record<string, string>) => Promise<void>;
  remove: (name: string) => Promise<void>;
  actions: readonly NameAction[];
}) {
  const { texts, entries } = props;
  const [open, setOpen] = useState<OpenDialog | null>(null);
  const close = (): void => setOpen(null);
  return (
    <section class="panel">
      <h2>
        {t(`${texts}.title`)}
        <button type="button" class="aside" onClick={() => setOpen({ kind: 'add' })}>{t(`${texts}.add`)}</button>
      </h2>
      {entries.size === 0 && <Empty text={t(`${texts}.none`)} commands={texts} />}
      <table>
        <tbody>
          {[...entries].map(([name, entry]) => (
            <tr key={name}>
              <td><strong>{name}</strong></td>
              <td>{props.details(name, entry)}</td>
              <td class="actions">
                {props.actions.map((action) => (
                  <button key={action.label} type="button" onClick={() => setOpen({ kind: 'action', name, action })}>
                    {action.label}
                  </button>
                ))}
                <button type="button" class="danger" onClick={() => setOpen({ kind: 'delete', name })}>
                  {t('delete')}
                </button>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      {open?.kind === 'add' && (
        <InputDialog
          title={t(`${texts}.add`)}
          fields={props.fields}
          action={t(`${texts}.add`)}
          run={props.add}
          close={close}
        />
      )}
      {open?.kind === 'action' && (
        <InputDialog
          title={open.action.title(open.name)}
          {...(open.action.body ? { body: open.action.body } : {})}
          fields={open.action.fields}
          action={open.action.submit ?? open.action.label}
          run={(values) => open.action.run(open.name, values)}
          close={close}
        />
      )}
      {open?.kind === 'delete' && (
        <Confirm
          title={t(`${texts}.deleteTitle`, { name: open.name })}
          body={t(`${texts}.deleteBody`)}
          action={t('delete')}
          run={() => props.remove(open.name)}
          close={close}
        />
      )}
    </section>
  );
}
