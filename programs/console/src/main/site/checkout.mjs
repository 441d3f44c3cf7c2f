// Where the files of the checkout are on the site. Pages link to each other and to sources as in a repository browser.
// The site has no address of a repository to send readers to, so what is linked outside of docs/ becomes a page too.
import { existsSync, readFileSync, readdirSync, statSync } from 'node:fs';
import { posix, resolve } from 'node:path';

export const CHECKOUT = resolve('../..');
export const INDEX = 'docs/README.md';

const LINK = /\]\(([^)\s]+)\)/g;
const IMAGE = /\.(png|svg)$/;

export const read = (file) => readFileSync(resolve(CHECKOUT, file), 'utf8');
export const exists = (file) => existsSync(resolve(CHECKOUT, file));
export const isFolder = (file) => exists(file) && statSync(resolve(CHECKOUT, file)).isDirectory();
export const isImage = (file) => IMAGE.test(file);

/** Returns the file that a link in the file `from` leads to; undefined for other hosts and for the same page. */
export function linkedFile(from, link) {
  const path = link.split('#')[0];
  if (path === '' || /^[a-z]+:/.test(path)) {
    return undefined;
  }
  const file = posix.join(posix.dirname(from), decodeURI(path)).replace(/\/$/, '');
  if (isFolder(file) && file.startsWith('docs/')) {
    return INDEX;
  }
  return isFolder(file) && exists(`${file}/README.md`) ? `${file}/README.md` : file;
}

/** Returns the path of a file of the checkout on the site. */
export function sitePath(file) {
  if (file === INDEX) {
    return 'index.html';
  }
  const path = file.startsWith('docs/') ? file.slice('docs/'.length) : `repository/${file.replace(/(^|\/)\./g, '$1_')}`;
  return isImage(file) ? path : `${path.replace(/\.md$/, '')}.html`;
}

/** Returns the address of the file `to` for the page of the file `from`. The site works below any path. */
export const address = (from, to) => posix.relative(posix.dirname(sitePath(from)), sitePath(to));

/** Returns all files that can be reached from the index. */
export function reachable() {
  const found = new Set([INDEX]);
  for (const file of found) {
    for (const [, link] of file.endsWith('.md') ? read(file).matchAll(LINK) : []) {
      const target = linkedFile(file, link);
      if (target !== undefined && !target.startsWith('..') && exists(target)) {
        found.add(target);
      }
    }
  }
  return [...found];
}

/** Returns the paths of the files in a folder, without those of builds. */
export function filesIn(folder) {
  return readdirSync(resolve(CHECKOUT, folder), { withFileTypes: true })
    .filter((entry) => !['target', 'node_modules'].includes(entry.name))
    .flatMap((entry) => (entry.isDirectory()
      ? filesIn(`${folder}/${entry.name}`).map((name) => `${entry.name}/${name}`)
      : [entry.name]))
    .sort();
}
