// Builds the site of docs/ into target/docs. Run it in programs/console: npm run docs
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { posix, relative, resolve, sep } from 'node:path';
import {
  CHECKOUT, INDEX, address, exists, filesIn, isFolder, isImage, linkedFile, reachable, read, sitePath,
} from './checkout.mjs';
import { adapt, sections } from './markdown.mjs';

const OUTPUT = 'target/docs';

const WORDS = {
  en: { menu: 'Menu', search: 'Search the docs', console: 'Console', contents: 'On this page', other: '中文' },
  zh: { menu: '目录', search: '搜索文档', console: '控制台', contents: '本页内容', other: 'English' },
};

const isChinese = (file) => file.endsWith('.zh.md');
const translation = (file) => (isChinese(file) ? file.replace(/zh\.md$/, 'md') : file.replace(/\.md$/, '.zh.md'));
const titleOf = (file) => (file.endsWith('.md') && read(file).match(/^# (.*)/m)?.[1].replaceAll('`', '')) || file;
const fileOf = (data) => data.outside ?? relative(CHECKOUT, resolve(data.page.inputPath)).replaceAll(sep, '/');

/** The index has a heading for each group, and a list item that begins with a link for each page. */
function groupsOfIndex() {
  return read(INDEX).split(/^## /m).slice(1).map((group) => ({
    title: group.split('\n')[0],
    pages: [...group.matchAll(/^- \[(.*?)\]\((.*?)\)/gm)]
      .map(([, title, link]) => ({ title: title.replaceAll('`', ''), file: linkedFile(INDEX, link) })),
  }));
}

/** Readers of a Chinese page are led to the other Chinese pages. */
function navigation(groups, from) {
  return groups.map((group) => ({
    title: group.title,
    pages: group.pages.map((page) => {
      const file = isChinese(from) && exists(translation(page.file)) ? translation(page.file) : page.file;
      const title = file === page.file ? page.title : titleOf(file);
      return { title, address: address(from, file), isCurrent: file === from };
    }),
  }));
}

/** Returns a file or a folder of the checkout as Markdown. */
function asMarkdown(file) {
  if (file.endsWith('.md')) {
    return read(file);
  }
  const fence = '`'.repeat(8);
  const text = isFolder(file) ? filesIn(file).join('\n') : read(file).trimEnd();
  const note = isFolder(file) ? 'This folder of the source code has these files.' : 'This is a file of the source code.';
  return `# \`${file}\`\n\n${note}\n\n${fence}${posix.extname(file).slice(1)}\n${text}\n${fence}\n`;
}

function writeSearchIndex() {
  const all = [...sections.keys()].filter((file) => file.endsWith('.md')).sort().flatMap((file) =>
    sections.get(file).map(({ anchor, heading, text }) =>
      ({ address: `${sitePath(file)}#${anchor}`, page: titleOf(file), heading, text })));
  writeFileSync(`${OUTPUT}/search.json`, JSON.stringify(all));
}

function copyFiles(images) {
  images.forEach((file) => cpSync(resolve(CHECKOUT, file), `${OUTPUT}/${sitePath(file)}`));
  cpSync('src/main/site/assets', OUTPUT, { recursive: true });
  const library = readFileSync('node_modules/minisearch/dist/es/index.js', 'utf8');
  writeFileSync(`${OUTPUT}/minisearch.js`, library.replace(/^\/\/# sourceMappingURL.*/m, ''));
  cpSync('node_modules/minisearch/LICENSE.txt', `${OUTPUT}/minisearch-licence.txt`);
}

export default function configure(eleventy) {
  const files = reachable();
  const groups = groupsOfIndex();
  eleventy.amendLibrary('md', adapt);
  eleventy.addGlobalData('layout', 'page.njk');
  eleventy.addGlobalData('permalink', () => (data) => sitePath(fileOf(data)));
  eleventy.addGlobalData('eleventyComputed', { file: fileOf });
  eleventy.addFilter('frame', (file) => ({
    title: titleOf(file),
    language: isChinese(file) ? 'zh' : 'en',
    words: WORDS[isChinese(file) ? 'zh' : 'en'],
    root: address(file, INDEX).replace('index.html', '') || './',
    translation: file.endsWith('.md') && exists(translation(file)) ? address(file, translation(file)) : '',
    groups: navigation(groups, file),
  }));
  eleventy.addFilter('headings', (html) => [...html.matchAll(/<h2 id="(.*?)">(.*?)<\/h2>/g)]
    .map(([, anchor, title]) => ({ anchor, title: title.replace(/<.*?>/g, '') })));
  files.filter((file) => !isImage(file) && !(file.startsWith('docs/') && file.endsWith('.md')))
    .forEach((file, number) => eleventy.addTemplate(`outside-${number}.md`, asMarkdown(file), { outside: file }));

  eleventy.on('eleventy.before', () => rmSync(OUTPUT, { recursive: true, force: true }));
  eleventy.on('eleventy.after', () => {
    copyFiles(files.filter(isImage));
    writeSearchIndex();
    // The build runs again when one of these files has changed.
    writeFileSync('target/docs-sources.txt', `${files.filter((file) => !isFolder(file)).join('\n')}\n`);
    // The member serves the files in this list and no others. It is written last, as the sign of a complete site.
    writeFileSync(`${OUTPUT}/files.txt`, `${filesIn(`programs/console/${OUTPUT}`).join('\n')}\n`);
  });
  return {
    dir: { input: '../../docs', includes: '../programs/console/src/main/site', output: OUTPUT },
    templateFormats: ['md'],
    markdownTemplateEngine: false,
  };
}
