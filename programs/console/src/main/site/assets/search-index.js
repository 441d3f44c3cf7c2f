// An inverted index of the sections of the docs, ranked with BM25.

const CHINESE = /\p{Script=Han}/u;
const FIELD_WEIGHTS = { page: 2, heading: 3, text: 1 };

/** The usual parameters of BM25: how soon repetitions of a term stop counting, and how much a long text is penalized. */
const SATURATION = 1.2;
const LENGTH_PENALTY = 0.7;

/** A term that only begins with a word of the query, or that differs from it by a typing error, counts less. */
const INEXACT_WEIGHT = 0.3;

/** Splits a text into terms. Chinese has no spaces between words, so each pair of characters is a term. */
export function terms(text) {
  return (text.toLowerCase().match(/\p{Script=Han}+|[\p{Script=Latin}\d]+/gu) ?? []).flatMap((word) =>
    (CHINESE.test(word) && word.length > 1 ? [...word.slice(1)].map((_, at) => word.slice(at, at + 2)) : [word]));
}

/** Returns whether two words differ by one letter that is added, missing, replaced or swapped with the next. */
function isTypingError(a, b) {
  let at = 0;
  while (at < a.length && a[at] === b[at]) at++;
  const agreeAfter = (inA, inB) => a.slice(at + inA) === b.slice(at + inB);
  const isSwapped = a[at] === b[at + 1] && a[at + 1] === b[at] && agreeAfter(2, 2);
  return agreeAfter(1, 0) || agreeAfter(0, 1) || agreeAfter(1, 1) || isSwapped;
}

export class SearchIndex {
  #sectionCount = 0;

  #fields = Object.entries(FIELD_WEIGHTS)
    .map(([name, weight]) => ({ name, weight, lengths: [], totalLength: 0, countsByTerm: new Map() }));

  /** Adds a section with the fields `page`, `heading` and `text`. Ids are small integers. */
  add(id, section) {
    this.#sectionCount++;
    for (const field of this.#fields) {
      const all = terms(section[field.name]);
      field.lengths[id] = all.length;
      field.totalLength += all.length;
      for (const term of all) {
        const counts = field.countsByTerm.get(term) ?? field.countsByTerm.set(term, new Map()).get(term);
        counts.set(id, (counts.get(id) ?? 0) + 1);
      }
    }
  }

  /**
   * Returns the sections that contain all words of the query, unsorted, as `{ id, score, terms }`. If there are none,
   * the search is repeated: a Chinese query may then match in part, and other queries may have typing errors.
   */
  search(query) {
    const words = [...new Set(terms(query))];
    const isPrefix = (word, term) => (word === words.at(-1) || word.length > 3) && term.startsWith(word);
    const isSimilar = (word, term) => isPrefix(word, term) || (word.length > 3 && isTypingError(word, term));
    const withAllWords = (results) => results.filter((result) => result.words.size === words.length);
    const partial = this.#match(words, isPrefix);
    const complete = withAllWords(partial);
    if (complete.length > 0) return complete;
    return CHINESE.test(query) ? partial : withAllWords(this.#match(words, isSimilar));
  }

  #match(words, matches) {
    const results = new Map();
    for (const field of this.#fields) {
      for (const [term, counts] of field.countsByTerm) {
        for (const word of words.filter((each) => each === term || matches(each, term))) {
          for (const id of counts.keys()) {
            const result = results.get(id) ?? { id, score: 0, terms: [], words: new Set() };
            result.score += this.#score(field, counts, id) * (word === term ? 1 : INEXACT_WEIGHT);
            result.terms.push(term);
            result.words.add(word);
            results.set(id, result);
          }
        }
      }
    }
    return [...results.values()];
  }

  #score(field, counts, id) {
    const rarity = Math.log(1 + (this.#sectionCount - counts.size + 0.5) / (counts.size + 0.5));
    const relativeLength = field.lengths[id] / (field.totalLength / this.#sectionCount);
    const count = counts.get(id);
    const halfSaturation = SATURATION * (1 - LENGTH_PENALTY + LENGTH_PENALTY * relativeLength);
    return (field.weight * rarity * count * (SATURATION + 1)) / (count + halfSaturation);
  }
}
