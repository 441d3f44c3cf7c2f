// Runs before the page is drawn, so that the theme chosen in the console applies at once.
document.documentElement.dataset.theme = localStorage.getItem('althing.theme') ?? 'system';

addEventListener('DOMContentLoaded', () => {
  const [menu, query, results, pages] = ['menu', 'query', 'results', 'pages'].map((id) => document.getElementById(id));
  const current = pages.querySelector('[aria-current]');
  pages.scrollTop = current === null ? 0 : current.offsetTop - pages.clientHeight / 2;
  menu.addEventListener('click', () => menu.setAttribute('aria-expanded', document.body.classList.toggle('menu')));

  // The index is large, so it is loaded only for readers who search.
  async function search() {
    const text = query.value.trim();
    document.body.classList.toggle('searching', text !== '');
    results.hidden = text === '';
    const isChinese = document.documentElement.lang === 'zh';
    if (!results.hasChildNodes()) {
      results.textContent = isChinese ? '正在搜索…' : 'Searching …';
    }
    try {
      const found = await (await import('./search.js')).find(text, isChinese);
      if (text !== '' && text === query.value.trim()) {
        results.replaceChildren(...found);
        scrollTo(0, 0);
      }
    } catch {
      results.textContent = isChinese ? '无法加载搜索索引，请刷新页面。' : 'The search index did not load. Reload the page.';
    }
  }

  function close() {
    query.value = '';
    void search();
  }

  query.addEventListener('focus', search, { once: true });
  query.addEventListener('input', search);
  results.addEventListener('click', (event) => event.target.closest('a')?.pathname === location.pathname && close());
  addEventListener('keydown', (event) => {
    const links = [query, ...(results.hidden ? [] : results.querySelectorAll('a'))];
    const at = links.indexOf(document.activeElement);
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (event.isComposing) {
      return;
    }
    if (event.key === '/' && at !== 0) {
      event.preventDefault();
      query.focus();
    } else if (event.key === 'Escape' && at >= 0) {
      close();
    } else if (event.key === 'Enter' && at === 0) {
      links[1]?.click();
    } else if (step !== undefined && at >= 0) {
      event.preventDefault();
      links[at + step]?.focus();
    }
  });

  query.value = new URLSearchParams(location.search).get('q') ?? '';
  if (query.value !== '') {
    void search();
  }
});
