// Searches the sections of all pages in the browser; no query leaves it.
import { SearchIndex, terms } from './search-index.js';

const RESULTS_MAX = 30;
const EXCERPT_CHARS = 220;
const SECTIONS_PER_TASK = 100;

const sections = await (await fetch(new URL('search.json', import.meta.url))).json();
const index = new SearchIndex();
for (const [id, section] of sections.entries()) {
  index.add(id, section);
  if (id % SECTIONS_PER_TASK === 0) {
    // Lets the browser handle keystrokes while the index is built.
    await new Promise((resolve) => setTimeout(resolve));
  }
}

/** Returns the elements that show the results. Pages in the reader's language come first. */
export function find(query, isChinese) {
  const phrase = query.toLowerCase();
  const found = index.search(query);
  const languageWeight = ({ id }) => (sections[id].address.includes('.zh.html') === isChinese ? 1 : 0.3);
  // The name of a flag or a metric consists of common words: sections with the whole name are better.
  const hasPhrase = ({ id }) => `${sections[id].heading} ${sections[id].text}`.toLowerCase().includes(phrase);
  const hasManyTerms = terms(query).length > 1;
  const score = (result) => result.score * languageWeight(result) * (hasManyTerms && hasPhrase(result) ? 4 : 1);
  const best = found.map((result) => ({ ...result, score: score(result) })).sort((a, b) => b.score - a.score);
  const summary = isChinese ? `找到 ${found.length} 个章节` : `Sections found: ${found.length}`;
  return [element('p', summary), ...best.slice(0, RESULTS_MAX).map((result) => show(result, phrase))];
}

function show({ id, terms: matched }, phrase) {
  const { address, page, heading, text } = sections[id];
  const words = new RegExp(`(${matched.toSorted((a, b) => b.length - a.length).join('|')})`, 'gi');
  const at = text.toLowerCase().indexOf(phrase);
  const start = Math.max(0, (at < 0 ? text.search(words) : at) - EXCERPT_CHARS / 4);
  const excerpt = (start > 0 ? '… ' : '') + text.slice(start, start + EXCERPT_CHARS)
    + (start + EXCERPT_CHARS < text.length ? ' …' : '');
  const marked = (plain) => plain.split(words).map((part, number) => (number % 2 === 0 ? part : element('mark', part)));
  const link = element(
    'a',
    element('strong', ...marked(page === heading ? page : `${page} › ${heading}`)),
    element('span', ...marked(excerpt)),
  );
  link.href = new URL(address, import.meta.url).href;
  return link;
}

function element(name, ...children) {
  const created = document.createElement(name);
  created.append(...children);
  return created;
}
