// Adapts markdown-it, so that pages look and link as in a repository browser.
import Slugger from 'github-slugger';
import highlighter from 'highlight.js/lib/common';
import properties from 'highlight.js/lib/languages/properties';
import protobuf from 'highlight.js/lib/languages/protobuf';
import { address, linkedFile } from './checkout.mjs';

highlighter.registerLanguage('properties', properties);
highlighter.registerLanguage('proto', protobuf);

/** For the search: the sections of each rendered page, by its file. */
export const sections = new Map();

export function adapt(markdown) {
  markdown.enable('code');
  markdown.set({
    highlight: (code, language) =>
      (highlighter.getLanguage(language) ? highlighter.highlight(code, { language }).value : ''),
  });
  markdown.core.ruler.push('althing', ({ tokens, env }) => {
    tokens.flatMap((token) => [token, ...(token.children ?? [])]).forEach((token) => adaptToken(token, env.file));
    sections.set(env.file, nameSections(tokens));
  });
}

function adaptToken(token, file) {
  for (const attribute of ['href', 'src']) {
    const link = token.attrGet(attribute);
    const target = link === null ? undefined : linkedFile(file, link);
    if (target !== undefined) {
      token.attrSet(attribute, address(file, target) + link.replace(/^[^#]*/, ''));
    }
  }
  // The content security policy allows no inline styles.
  const alignment = token.attrGet('style');
  if (alignment !== null) {
    token.attrs = [['class', alignment.replace('text-align:', '')]];
  }
}

/** Gives each heading its anchor, and returns the text below each. */
function nameSections(tokens) {
  const slugger = new Slugger();
  const all = [];
  tokens.forEach((token, index) => {
    if (token.type === 'heading_open') {
      const heading = plainText(tokens[index + 1]);
      token.attrSet('id', slugger.slug(heading));
      all.push({ anchor: token.attrGet('id'), heading, text: '' });
    } else if (all.length > 0 && tokens[index - 1].type !== 'heading_open') {
      all.at(-1).text += ` ${plainText(token)}`;
    }
  });
  return all.map((section) => ({ ...section, text: section.text.replace(/\s+/g, ' ').trim() }));
}

function plainText(token) {
  if (token.type === 'inline') {
    return token.children.map(plainText).join('');
  }
  return token.type === 'softbreak' ? ' ' : token.type.startsWith('html') ? '' : token.content;
}
