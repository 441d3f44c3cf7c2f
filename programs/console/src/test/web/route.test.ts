import assert from 'node:assert/strict';
import { test } from 'node:test';

const location = { hash: '#/keys?key=a' };
const history = { replaceState: (_state: unknown, _title: string, to: string) => (location.hash = to) };
Object.assign(globalThis, { location, history, window: { addEventListener: () => undefined } });

test('a page changes its parameters only until the user has left it', async () => {
  const { replace } = await import('../../main/web/app/route');
  replace('keys', { key: 'b' });
  assert.equal(location.hash, '#/keys?key=b');

  location.hash = '#/leases';
  replace('keys', {});
  assert.equal(location.hash, '#/leases');
});
