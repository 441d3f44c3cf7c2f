import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SearchIndex } from '../../main/site/assets/search-index.js';

const index = new SearchIndex();
[
  { page: 'Operate', heading: 'Upgrade', text: 'Take a backup before you replace a member.' },
  { page: 'Operate', heading: 'Restore a backup', text: 'Stop the cluster first.' },
  { page: '运维', heading: '恢复', text: '先停止集群。' },
].forEach((section, id) => index.add(id, section));

const find = (query) => index.search(query).sort((a, b) => b.score - a.score).map(({ id }) => id);

test('a section needs all words, and a match in its heading ranks higher', () => {
  assert.deepEqual(find('Backup'), [1, 0]);
  assert.deepEqual(find('backup member'), [0]);
  assert.deepEqual(find('backup nowhere'), []);
  assert.deepEqual(find(''), []);
});

test('the last word may be incomplete', () => {
  assert.deepEqual(find('backup cl'), [1]);
  assert.deepEqual(find('cl backup'), []);
});

test('a word may have one typing error', () => {
  for (const word of ['clustr', 'clusster', 'claster', 'clutser']) {
    assert.deepEqual(find(word), [1], word);
  }
  assert.deepEqual(find('clastir'), []);
});

test('Chinese is found by pairs of characters, also in part', () => {
  assert.deepEqual(find('集群'), [2]);
  assert.deepEqual(find('如何停止集群'), [2]);
});
