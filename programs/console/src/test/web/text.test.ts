import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { clockTime, dateTime, t } from '../../main/web/text';
import { en } from '../../main/web/text/en';
import { zh } from '../../main/web/text/zh';

const SOURCES = 'src/main/web';

test('a word follows its number', () => {
  assert.equal(t('leases.revokeBody', { count: 1 }), '1 key is deleted at once.');
  assert.equal(t('leases.revokeBody', { count: '1,000' }), '1,000 keys are deleted at once.');
  assert.equal(t('summary.mayLose', { count: 0 }), 'tolerates 0 more failures');
});

test('no text leaves the choice of the plural to its reader', () => {
  assert.deepEqual(Object.values(en).filter((text) => /\w\(e?s\)/.test(text)), []);
});

test('a Chinese text has each value of its English text', () => {
  const names = (text: string): string[] => text.match(/(?<=\{)\w+/g) ?? [];
  const keys = Object.keys(en) as (keyof typeof en)[];
  assert.deepEqual(keys.filter((key) => names(en[key]).some((name) => !names(zh[key]).includes(name))), []);
});

test('dates have one format, and no page formats its own', () => {
  const millis = new Date(2027, 0, 4, 9, 5, 7).getTime();
  assert.deepEqual([dateTime(millis), clockTime(millis)], ['2027-01-04 09:05:07', '09:05:07']);
  const own = readdirSync(SOURCES, { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.tsx?$/.test(file))
    .filter((file) => /\.to(Locale\w*|ISO|UTC|Date)String\(/.test(readFileSync(`${SOURCES}/${file}`, 'utf8')));
  assert.deepEqual(own.sort(), ['parts/Age.tsx', 'text/index.ts']);
});
