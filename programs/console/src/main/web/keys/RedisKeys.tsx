import { useState } from 'preact/hooks';
import { api, type RedisElement, type RedisKeySummary } from '#api';
import { compareBytes, fromBase64, keyBytes, keyText, textOrHex, toBase64, visible } from '../api/bytes';
import { parameters } from '../app/route';
import { scope } from '../app/scope';
import { paged, usePages } from '../coordination/usePages';
import { count, dateTime, size, t } from '../text';
import { FoldedUse } from '../use/Use';

const STEP = 100;
const DATABASES = 16;
const ELEMENT_LENGTH = 2_000;

function sizeOf(key: RedisKeySummary): string {
  return key.type === 'string' ? size(key.size) : t('redis.elements', { count: count(key.size) });
}

function expiryOf(key: RedisKeySummary): string {
  return key.expiresAtMillis === 0 ? '–' : dateTime(key.expiresAtMillis);
}

function Cell(props: { of: Uint8Array }) {
  const text = textOrHex(props.of);
  const shown = visible(text.slice(0, ELEMENT_LENGTH));
  return <td class="mono key-name"><bdi>{shown}{text.length > ELEMENT_LENGTH && ' …'}</bdi></td>;
}

function Elements(props: { type: string; of: readonly RedisElement[] }) {
  const { type } = props;
  return (
    <table>
      <thead>
        <tr>
          <th>{t(type === 'list' ? 'redis.index' : type === 'hash' ? 'redis.field' : 'redis.member')}</th>
          {type !== 'set' && <th>{t(type === 'zset' ? 'redis.score' : 'redis.value')}</th>}
        </tr>
      </thead>
      <tbody>
        {props.of.map((each, i) => (
          <tr key={i}>
            {type === 'list' ? <td>{i}</td> : <Cell of={each.name} />}
            {type !== 'set' && <Cell of={each.value} />}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function Value(props: { database: number; name: Uint8Array }) {
  const { database, name } = props;
  const [key, setKey] = useState<RedisKeySummary | null>(null);
  const found = usePages(async (limit, page) => {
    const response = await api.redisKeys.get({ database, name, limit, page });
    setKey(response.key);
    return { items: response.elements, next: response.nextPage };
  }, '', STEP);
  return (
    <>
      <h2><bdi class="mono key-name">{keyText(name)}</bdi></h2>
      {found.failure && <p class="failure" role="alert">{found.failure}</p>}
      {key && found.items && !found.failure && (
        <>
          <dl class="facts">
            <div><dt>{t('redis.type')}</dt><dd>{key.type}</dd></div>
            <div><dt>{t('topics.size')}</dt><dd>{sizeOf(key)}</dd></div>
            <div><dt>{t('redisLocks.expires')}</dt><dd>{expiryOf(key)}</dd></div>
          </dl>
          {key.type === 'string'
            ? <pre class="value">{found.items.map((each) => textOrHex(each.value))}</pre>
            : <Elements type={key.type} of={found.items} />}
          {found.hasMore && <button type="button" onClick={found.more}>{t('leases.show', { count: STEP })}</button>}
        </>
      )}
      <FoldedUse kind="redis-key" name={name} />
    </>
  );
}

/** The keys that Redis' clients see, and the value of the selected one. */
export function RedisKeys() {
  const [database, setDatabase] = useState(0);
  const [prefix, setPrefix] = useState(
    parameters.peek().get('prefix') ?? (scope.peek().team && `${scope.peek().team}:`),
  );
  const linked = parameters.peek().get('key');
  const [chosen, setChosen] = useState(linked === null ? null : fromBase64(linked));
  // A prefix makes the member scan the whole database, so such a list is not refreshed.
  const found = usePages(
    (limit, page) => paged(api.redisKeys.list({ database, prefix: keyBytes(prefix), limit, page }), 'keys'),
    `${database} ${prefix}`,
    STEP,
    prefix === '',
  );
  const keys = [...(found.items ?? [])].sort((a, b) => compareBytes(a.name, b.name));
  const isChosen = (key: RedisKeySummary): boolean => chosen !== null && compareBytes(chosen, key.name) === 0;
  return (
    <>
      <div class="bar">
        <label>
          {t('redisLocks.database')}
          <select
            value={String(database)}
            onChange={(event) => { setDatabase(Number(event.currentTarget.value)); setChosen(null); }}
          >
            {Array.from({ length: DATABASES }, (_, each) => <option key={each} value={String(each)}>{each}</option>)}
          </select>
        </label>
        <label>
          {t('keys.prefix')}
          <input
            class="mono"
            value={prefix}
            spellcheck={false}
            onInput={(event) => setPrefix(event.currentTarget.value)}
          />
        </label>
        <button type="button" onClick={() => void found.reload()}>{t('reload')}</button>
      </div>
      <div class="columns keys-columns">
        <section class="panel entry" data-test="redis-keys">
          {found.failure && <p class="failure" role="alert">{found.failure}</p>}
          {found.items?.length === 0 && <p class="quiet">{t(prefix ? 'keys.noMatch' : 'redis.none')}</p>}
          {keys.length > 0 && (
            <table>
              <thead>
                <tr><th>{t('consul.key')}</th><th>{t('redis.type')}</th><th class="number">{t('topics.size')}</th></tr>
              </thead>
              <tbody>
                {keys.map((each) => (
                  <tr key={toBase64(each.name)} class={isChosen(each) ? 'chosen' : ''}>
                    <td class="mono">
                      <button
                        type="button"
                        class="link"
                        aria-pressed={isChosen(each)}
                        onClick={() => setChosen(each.name)}
                      >
                        <bdi>{keyText(each.name)}</bdi>
                      </button>
                    </td>
                    <td>{each.type}</td>
                    <td class="number">{sizeOf(each)}</td>
                  </tr>
                ))}
              </tbody>
            </table>
          )}
          {found.hasMore && <button type="button" onClick={found.more}>{t('leases.show', { count: STEP })}</button>}
        </section>
        <section class="panel entry" data-test="redis-value">
          {chosen
            ? <Value key={toBase64(chosen)} database={database} name={chosen} />
            : <p class="quiet">{t('consul.choose')}</p>}
        </section>
      </div>
    </>
  );
}
