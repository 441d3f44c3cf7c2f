import assert from 'node:assert/strict';
import { test } from 'node:test';
import uPlot from 'uplot';

test('the options of a chart cannot change the prototype of all objects', () => {
  const hostile = '{"__proto__": {"polluted": true}}';

  const merged = uPlot.assign({}, JSON.parse(`{"nested": ${hostile}}`), JSON.parse(hostile)) as { nested: object };

  assert.equal('polluted' in {}, false);
  assert.equal('polluted' in merged.nested, false);
});
