import { useState } from 'preact/hooks';
import { api, type Topic } from '#api';
import { utf8, visible } from '../api/bytes';
import { FormDialog } from '../parts/FormDialog';
import { t } from '../text';

const FIELDS = ['tag', 'key', 'orderKey'] as const;

/**
 * Sends one message to a topic, as a producer would.
 *
 * @param done gets the text that says where the message is
 */
export function SendDialog(props: { of: Topic; done: (outcome: string) => Promise<void>; close: () => void }) {
  const { name: topic, type } = props.of;
  const [values, setValues] = useState({ body: '', tag: '', key: '', orderKey: '', delay: '' });
  const field = (name: keyof typeof values) => ({
    value: values[name],
    onInput: (event: { currentTarget: { value: string } }) => {
      const { value } = event.currentTarget;
      setValues((was) => ({ ...was, [name]: value }));
    },
  });
  async function send(): Promise<void> {
    const { body, tag, key, orderKey, delay } = values;
    const deliverAtMillis = Number(delay) > 0 ? Date.now() + Number(delay) * 1_000 : 0;
    const message = { body: utf8(body), tag, orderKey, keys: key ? [key] : [] };
    const [position] = (await api.messaging.publish({ topic, messages: [message], deliverAtMillis })).positions;
    await props.done(position ? t('send.stored', { ...position }) : t('send.scheduled'));
  }
  return (
    <FormDialog
      title={t('send.title', { topic: visible(topic) })}
      body={t('send.body')}
      action={t('send.action')}
      run={send}
      close={props.close}
    >
      <label>{t('topics.body')}<textarea class="mono" rows={4} spellcheck={false} {...field('body')} /></label>
      <div class="fields">
        {FIELDS.map((each) => (
          <label key={each}>
            {t(`send.${each}`)}
            <input autocomplete="off" required={each === 'orderKey' && type === 'ORDERED'} {...field(each)} />
          </label>
        ))}
        {(type === 'ANY' || type === 'DELAYED') && (
          <label>
            {t('send.delay')}
            <input type="number" min={1} required={type === 'DELAYED'} {...field('delay')} />
          </label>
        )}
      </div>
    </FormDialog>
  );
}
